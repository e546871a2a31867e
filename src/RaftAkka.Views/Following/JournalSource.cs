using RaftAkka.Persistence.Formats;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>Asks the journal about the events of a file.</summary>
internal sealed class JournalSource(ViewPlan plan, ViewFile file, ViewSkips skips) : IEventSource
{
    public ViewSkips Skips => skips;

    public async Task<bool> HasEventAsync(long offset, CancellationToken stop)
    {
        var page = await plan.ReadAsync(file.Position, offset - 1, stop).ConfigureAwait(false);
        return page.SkipRevision == skips.Revision
            && Page.ReadItems(page.Items).FirstOrDefault().Position == offset;
    }

    public async Task<bool> HasErasedAsync(CancellationToken stop)
    {
        // Ids are numbered without gaps, and only an erase removes one.
        for (var after = 0L; ;)
        {
            var page = await plan.Journal().ReadAsync(Source.Ids, [], after, long.MaxValue, stop)
                .ConfigureAwait(false);
            if (Page.ReadItems(page.Items).Count() < page.Reached - after) return true;
            if (page.Reached >= page.Head) return false;

            after = page.Reached;
        }
    }
}
