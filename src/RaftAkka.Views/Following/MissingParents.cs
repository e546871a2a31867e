using RaftAkka.Persistence.Formats;

namespace RaftAkka.Views.Following;

/// <summary>
/// Tells a foreign key that may have lost its parent to an erase from a mistake of the handler. The journal
/// does not keep the names of erased ids, so it only shows whether there has been any.
/// </summary>
internal static class MissingParents
{
    /// <summary>Whether the view may lack events that the journal once had.</summary>
    public static async Task<bool> AreExpectedAsync(ViewPlan plan, CancellationToken stop)
    {
        if (plan.AcceptsGaps) return true;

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
