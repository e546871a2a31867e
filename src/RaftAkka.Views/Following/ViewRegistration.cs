using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Views.Following;

/// <summary>Prepares the journal for a new file.</summary>
internal static class ViewRegistration
{
    private const int ShownIdBytesMax = 200;

    /// <returns>The position before the first event.</returns>
    /// <exception cref="InvalidOperationException">The view must not be built; the message says why.</exception>
    public static async Task<ViewPosition> BeginAsync(ViewPlan plan, CopyReporter reporter, CancellationToken stop)
    {
        var journal = plan.Journal();
        var register = new RegisterView(plan.Key, plan.Selection.Encode(), Random.Shared.NextInt64());
        var hold = await journal.ExecuteAsync(register, stop).ConfigureAwait(false) switch
        {
            ViewRegistered registered => registered.Hold,
            TooManyViews => throw new InvalidOperationException(
                $"The journal has its limit of {JournalLimits.ViewsMax} views. Remove one with "
                + "'raftakka-journal views remove'."),
            _ => throw new InvalidOperationException("An import into the journal is unfinished."),
        };

        // A purge must know of the copy before it has any rows.
        await reporter.SendAsync(stop).ConfigureAwait(false);

        // The file ignores the erases up to this offset, so their events must be gone before it reads.
        var begunAt = (await journal.GapsAsync(stop).ConfigureAwait(false)).LastOffset;
        await journal.FinishErasesAsync([], stop).ConfigureAwait(false);
        if (!hold.IsWhole) await CheckForGapsAsync(plan, hold, stop).ConfigureAwait(false);
        return new ViewPosition(hold.Token, begunAt);
    }

    // The hold is in force, so none of the view's events is deleted behind the search.
    private static async Task CheckForGapsAsync(ViewPlan plan, ViewHold hold, CancellationToken stop)
    {
        var selection = plan.Selection.Encode();
        var search = new DeletedSearch(SearchOutcome.Continues);
        while (search.Outcome == SearchOutcome.Continues)
            search = await plan.Journal().QueryAsync(new FindDeleted(selection, search.Id), stop)
                .ConfigureAwait(false);

        if (search.Outcome == SearchOutcome.FoundNone)
            await plan.Journal().ExecuteAsync(new ConfirmWhole(plan.Key, selection, hold.Token), stop)
                .ConfigureAwait(false);
        else if (!plan.AcceptsGaps)
            throw new InvalidOperationException(
                $"Events of \"{ProjectionText.Line(Encoding.UTF8.GetString(search.Id.Span), ShownIdBytesMax)}\" "
                + "were deleted while no view kept them, so this view may lack rows. Nothing was built. Set "
                + "IdPrefixes if it does not read such ids, or AcceptsGaps to build it from the events that "
                + "are left.");
    }
}
