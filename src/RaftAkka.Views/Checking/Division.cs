using RaftAkka.Persistence.Handling;

namespace RaftAkka.Views.Checking;

/// <summary>One way to divide events into batches.</summary>
/// <param name="First">The number of events in the first batch.</param>
/// <param name="Size">The number of events in each further batch.</param>
internal sealed record Division(int First, int Size)
{
    public static readonly Division Singly = new(1, 1);

    /// <summary>
    /// Any two or three neighbours get a batch of their own, and so do both halves and all events. Small
    /// batches come first, because a difference in them is the easiest to understand.
    /// </summary>
    public static IEnumerable<Division> Of(int events)
    {
        var half = (events + 1) / 2;
        Division[] parts = [new(2, 2), new(1, 2), new(3, 3), new(1, 3), new(2, 3), new(half, half)];
        return parts.Where(one => one != Singly && one.Size < events).Distinct().Append(new(events, events));
    }

    public IEnumerable<PendingEvent[]> Split(PendingEvent[] events) =>
        events.Skip(First).Chunk(Size).Prepend([.. events.Take(First)]);

    public override string ToString() =>
        this == Singly ? "one event at a time"
        : First == Size ? $"in batches of {Size} events"
        : $"in batches of {Size} events, after a first batch of {First}";
}
