using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Views.Following;

/// <summary>
/// Chooses the events for one call of an <c>IBatchViewHandler</c>. After a call has failed, its events come
/// one at a time, which finds the one to name. The calls then grow again for as long as they are quick.
/// </summary>
/// <param name="limits">The view's limits.</param>
/// <param name="timeMax">The time limit of a call, unless the handler's is shorter.</param>
internal sealed class BatchSize(HandlerLimits limits, TimeSpan timeMax)
{
    private const int EventsMax = 1000;

    private int _events = EventsMax;
    private long _singlyThrough;

    /// <summary>After this time, a call with several events counts as failed.</summary>
    public TimeSpan TimeLimit { get; } =
        limits.HandlerTimeout < timeMax ? limits.HandlerTimeout.Value : timeMax;

    /// <summary>The first of some events, and those that belong into the same transaction.</summary>
    public (ArraySegment<PendingEvent> Events, bool IsOneCall) Choose(ArraySegment<PendingEvent> events)
    {
        if (events[0].Offset <= _singlyThrough)
            return (events[..events.TakeWhile(next => next.Offset <= _singlyThrough).Count()], false);

        var count = events.Take(_events).TakeWhile(next => !EraseNotices.IsNotice(next.Record.Span)).Count();
        return (events[..Math.Max(count, 1)], count > 1);
    }

    public void OnHandled(TimeSpan time)
    {
        if (time < TimeLimit / 4) _events = Math.Min(2 * _events, EventsMax);
    }

    /// <summary>No event has failed, so the next calls keep their size.</summary>
    public void OnOutOfOrder(PendingEvent last) => _singlyThrough = last.Offset;

    public void OnFailed(PendingEvent last) => (_singlyThrough, _events) = (last.Offset, 2);
}
