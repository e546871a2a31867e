using RaftAkka.Client.Connections;
using RaftAkka.Protocol;

namespace RaftAkka.Client;

/// <summary>
/// Calls that are sent together. Every try has the same bytes and a number of its own, so that an answer identifies its
/// try.
/// </summary>
/// <param name="session">The session that numbers the commands; null for queries.</param>
internal sealed class OutgoingBatch(OpenSession? session) : PendingRequest
{
    private readonly List<long> _openTries = [];
    private bool _wasLeftUnknown;

    /// <summary>The session that numbers the commands; null for queries.</summary>
    public OpenSession? Session => session;

    public ClientCallKind Kind => session is null ? ClientCallKind.Query : ClientCallKind.Command;

    /// <summary>Whether its commands are urgent.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>The consistency level of the queries.</summary>
    public ReadConsistency Consistency { get; init; }

    /// <summary>
    /// The server that got the latest try, if any server may answer; null for a batch that goes to the leader.
    /// </summary>
    public ServerId? Reader { get; set; }

    /// <summary>
    /// The first try of a query batch, while witnesses may still confirm it; otherwise null.
    /// </summary>
    public WitnessedTry? Witnessed { get; set; }

    /// <summary>The calls in the order of their numbers, including those that have ended since.</summary>
    public List<ClientCall> Calls { get; } = [];

    /// <summary>The commands that are sent only after this batch has ended, the oldest first.</summary>
    public List<ClientCall> Successors { get; } = [];

    /// <summary>The number of calls without an outcome.</summary>
    public int OpenCalls { get; set; }

    /// <summary>The encoded calls; empty if the next try has to encode them.</summary>
    public ReadOnlyMemory<byte> Payload { get; set; }

    /// <summary>The tries that have no answer.</summary>
    public IReadOnlyList<long> OpenTries => _openTries;

    /// <summary>
    /// Whether a try may have put the batch into the log, or may still do so. If false, every try was
    /// definitely refused, and none of the commands was applied.
    /// </summary>
    public bool MayBeInLog => _wasLeftUnknown || _openTries.Count > 0;

    public override void OnSent(long number, TimeSpan now)
    {
        _openTries.Add(number);
        base.OnSent(number, now);
    }

    /// <summary>Call when a try was answered.</summary>
    /// <returns>True if it was the latest try, so the batch must be resent if calls are still open.</returns>
    public bool OnAnswered(long number)
    {
        _openTries.Remove(number);
        if (number != LatestTry) return false;

        OnAnswered();
        return true;
    }

    /// <summary>Call when an answer does not say whether the batch is in the log.</summary>
    public void LeaveUnknown() => _wasLeftUnknown = true;
}
