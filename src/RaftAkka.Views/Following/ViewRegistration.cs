using System.Text;
using Akka.Event;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Views.Following;

/// <summary>Prepares the journal for a new file.</summary>
internal static class ViewRegistration
{
    private const int ShownIdBytesMax = 200;

    /// <exception cref="InvalidOperationException">The journal refuses; the message says why.</exception>
    public static async Task<ViewHold> RegisterAsync(ViewPlan plan, CancellationToken stop)
    {
        // A hold of a view that is refused would keep deleted events for ever.
        var holds = (await plan.Journal().ListViewsAsync(stop).ConfigureAwait(false)).Holds;
        var isWhole = holds.Exists(one => one.Hold.IsWhole && one.Selection.Covers(plan.Selection));
        if (!isWhole && !plan.AcceptsGaps && await FindGapAsync(plan, stop).ConfigureAwait(false) is { } id)
            throw Incomplete(id);

        foreach (var other in holds.Where(one => one.Name.SequenceEqual(plan.Key)))
            if (!other.Selection.Encode().SequenceEqual(plan.Selection.Encode()))
                plan.Log.Warning(
                    "For another release of the view {0}, the journal keeps deleted events of '{1}'. Once "
                    + "you will not go back to it, free them with 'raftakka-journal views remove'.",
                    plan.Name, other.Selection);

        var register = new RegisterView(plan.Key, plan.Selection.Encode(), Random.Shared.NextInt64());
        return await plan.Journal().ExecuteAsync(register, stop).ConfigureAwait(false) switch
        {
            ViewRegistered registered => registered.Hold,
            TooManyViews => throw new InvalidOperationException(
                $"The journal has its limit of {JournalLimits.ViewsMax} views. Remove one with "
                + "'raftakka-journal views remove'."),
            _ => throw new InvalidOperationException("An import into the journal is unfinished."),
        };
    }

    /// <returns>The position before the first event.</returns>
    /// <exception cref="InvalidOperationException">The view would lack deleted events.</exception>
    public static async Task<ViewPosition> BeginAsync(ViewPlan plan, ViewHold hold, CancellationToken stop)
    {
        var journal = plan.Journal();

        // The file ignores the erases up to this offset, so their events must be gone before it reads.
        var begunAt = (await journal.GapsAsync(stop).ConfigureAwait(false)).LastOffset;
        await journal.FinishErasesAsync([], stop).ConfigureAwait(false);
        if (!hold.IsWhole) await CheckForGapsAsync(plan, hold, stop).ConfigureAwait(false);
        return new ViewPosition(hold.Token, begunAt);
    }

    // The hold is in force, so none of the view's events is deleted behind the search.
    private static async Task CheckForGapsAsync(ViewPlan plan, ViewHold hold, CancellationToken stop)
    {
        var id = await FindGapAsync(plan, stop).ConfigureAwait(false);
        if (id is not null && !plan.AcceptsGaps) throw Incomplete(id);
        if (id is not null) return;

        var confirm = new ConfirmWhole(plan.Key, plan.Selection.Encode(), hold.Token);
        await plan.Journal().ExecuteAsync(confirm, stop).ConfigureAwait(false);
    }

    // Returns an id with events that are deleted and not kept.
    private static async Task<string?> FindGapAsync(ViewPlan plan, CancellationToken stop)
    {
        var search = new DeletedSearch(SearchOutcome.Continues);
        while (search.Outcome == SearchOutcome.Continues)
            search = await plan.Journal()
                .QueryAsync(new FindDeleted(plan.Selection.Encode(), search.Place), stop)
                .ConfigureAwait(false);
        return search.Outcome == SearchOutcome.Found ? Encoding.UTF8.GetString(search.Place.Id.Span) : null;
    }

    private static InvalidOperationException Incomplete(string id) => new(
        $"Events of \"{ProjectionText.Line(id, ShownIdBytesMax)}\" were deleted while no view kept them, so "
        + "this view may lack rows. Nothing was built. Set IdPrefixes if it does not read such ids, or "
        + "AcceptsGaps to build it from the events that are left.");
}
