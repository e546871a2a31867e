using Akka.Util;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Overload;

/// <summary>
/// Refuses calls at their caller while their aggregate refuses others as overload. Otherwise the instance of
/// a busy aggregate spends its time on the refusals for all instances. Each answer from that aggregate shows
/// a free place, and lets a further call pass. Thread-safe.
/// </summary>
internal sealed class FullAggregates(WorkScheduler scheduler)
{
    // A call costs four credits, and an answer earns five. So a caller finds out when there is more room.
    private const int CallCredits = 4;
    private const int AnswerCredits = 5;

    // No longer than a caller's pause before its retry.
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(1);

    // Few aggregates are full at once. One that loses its slot to another only refuses its calls itself.
    private readonly Mark?[] _slots = new Mark?[64];

    /// <returns>The aggregate's last refusal of such a call; null if this call may be sent.</returns>
    public Failed? FindRefusal(string id, Type input)
    {
        if (Find(id, input) is not { } mark) return null;

        lock (mark)
        {
            if (mark.Credits < CallCredits) return mark.Refusal;

            mark.Credits -= CallCredits;
            return null;
        }
    }

    /// <summary>Call it with each outcome that an aggregate has sent.</summary>
    public void OnOutcome(string id, Type input, Outcome outcome)
    {
        var mark = Find(id, input);
        if (outcome is Failed { Failure: AggregateFailure.Overloaded } refusal)
        {
            if (mark is null) SlotOf(id, input) = new Mark(id, input, refusal) { Time = scheduler.Now };
            else mark.Time = scheduler.Now;
        }
        else if (mark is not null)
        {
            lock (mark) mark.Credits += AnswerCredits;
        }
    }

    // The hashes of .NET differ between processes, and the simulator must repeat its runs.
    private ref Mark? SlotOf(string id, Type input) =>
        ref _slots[(uint)(MurmurHash.StringHash(id) + MurmurHash.StringHash(input.Name)) % _slots.Length];

    private Mark? Find(string id, Type input) =>
        SlotOf(id, input) is { } mark && scheduler.Now - mark.Time < Memory
        && (mark.Id, mark.Input) == (id, input)
            ? mark
            : null;

    // It has the input's type, because queries and asynchronous commands have limits of their own.
    private sealed record Mark(string Id, Type Input, Failed Refusal)
    {
        public required TimeSpan Time { get; set; }

        public int Credits { get; set; }
    }
}
