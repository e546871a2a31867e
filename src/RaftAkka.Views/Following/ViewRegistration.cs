using System.Text;
using Akka.Event;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;
using RaftAkka.Telemetry;

namespace RaftAkka.Views.Following;

/// <summary>The journal has answered, and cannot serve the view until an operator acts.</summary>
internal sealed class ViewRefusedException(string message) : InvalidOperationException(message);

/// <summary>Prepares the journal for a new file.</summary>
internal static class ViewRegistration
{
    private const int ShownIdBytesMax = 200;

    /// <exception cref="InvalidOperationException">The journal refuses; the message says why.</exception>
    public static async Task<ViewHold> RegisterAsync(ViewPlan plan, CancellationToken stop)
    {
        // A hold of a view that is refused would keep deleted events for ever.
        var holds = (await plan.Journal().ListViewsAsync(stop).ConfigureAwait(false)).Holds;
        if (!IsWhole(plan, holds) && !plan.AcceptsGaps
            && await FindGapAsync(plan, stop).ConfigureAwait(false) is { } id)
            throw Incomplete(id);

        foreach (var other in holds.Where(one => one.Name.SequenceEqual(plan.Key)))
            if (!other.Selection.Encode().SequenceEqual(plan.Selection.Encode()))
                plan.Log.Warning(
                    LogId.ViewKeepsEvents,
                    "For another release of the view {0}, the journal keeps deleted events of '{1}'. Once "
                    + "you will not go back to it, free them with 'raftakka-journal views remove'.",
                    plan.Name, other.Selection);

        await plan.Journal().MarkCopiesWithoutHoldAsync(stop).ConfigureAwait(false);
        var register = new RegisterView(plan.Key, plan.Selection.Encode(), Random.Shared.NextInt64());
        return await plan.Journal().ExecuteAsync(register, stop).ConfigureAwait(false) switch
        {
            ViewRegistered registered => registered.Hold,
            TooManyViews => throw new ViewRefusedException(
                $"The journal has its limit of {JournalLimits.ViewsMax} views. Remove one with "
                + "'raftakka-journal views remove'."),
            _ => throw new InvalidOperationException("An import into the journal is unfinished."),
        };
    }

    /// <returns>The position before the first event.</returns>
    /// <exception cref="ViewRefusedException">The view would lack deleted events.</exception>
    public static async Task<ViewPosition> BeginAsync(ViewPlan plan, ViewHold hold, CancellationToken stop)
    {
        var journal = plan.Journal();

        // The file ignores the erases up to this offset, so their events must be gone before it reads.
        var begunAt = (await journal.GapsAsync(stop).ConfigureAwait(false)).LastOffset;
        await journal.FinishErasesAsync([], stop).ConfigureAwait(false);
        if (!hold.IsWhole) await CheckForGapsAsync(plan, hold, stop).ConfigureAwait(false);
        return new ViewPosition(hold.Token, begunAt);
    }

    private static bool IsWhole(ViewPlan plan, List<NamedHold> holds) =>
        holds.Exists(one => one.Hold.IsWhole && one.Selection.Covers(plan.Selection));

    // The hold keeps all events of the view's ids until the search ends, so no delete makes a gap meanwhile.
    private static async Task CheckForGapsAsync(ViewPlan plan, ViewHold hold, CancellationToken stop)
    {
        var id = await FindGapAsync(plan, stop).ConfigureAwait(false);
        var end = new EndSearch(plan.Key, plan.Selection.Encode(), hold.Token, HasGaps: id is not null);
        await plan.Journal().ExecuteAsync(end, stop).ConfigureAwait(false);
        if (id is not null && !plan.AcceptsGaps) throw Incomplete(id);

        // Frees the events with other tags that were kept for the search.
        if (plan.Selection.Tag.Length > 0)
            await plan.Journal().ReleaseEventsAsync(stop).ConfigureAwait(false);
    }

    // Returns an id with events that are deleted and not kept.
    private static async Task<string?> FindGapAsync(ViewPlan plan, CancellationToken stop)
    {
        var search = new DeletedSearch(SearchOutcome.Continues);
        while (search.Outcome == SearchOutcome.Continues)
            search = await plan.Journal()
                .QueryAsync(new FindDeleted(plan.Selection.Encode(), search.Place), stop)
                .ConfigureAwait(false);
        if (search.Outcome != SearchOutcome.Found) return null;

        // Another copy may have ended its search, and then events with other tags look like a gap.
        var holds = (await plan.Journal().ListViewsAsync(stop).ConfigureAwait(false)).Holds;
        return IsWhole(plan, holds) ? null : Encoding.UTF8.GetString(search.Place.Id.Span);
    }

    private static ViewRefusedException Incomplete(string id) => new(
        $"Events of \"{ProjectionText.Line(id, ShownIdBytesMax)}\" were deleted while no view kept them, so "
        + "this view may lack rows. Nothing was built. Set IdPrefixes if it does not read such ids, or "
        + "AcceptsGaps to build it from the events that are left.");
}
