namespace RaftAkka.Cluster.Aggregates.Overload;

/// <summary>Limits the commands, and the queries, that wait at one aggregate.</summary>
internal static class QueueLimits
{
    public const int WaitingMax = 1_000;

    /// <summary>Each command whose handler awaits needs a write of its own, so fewer may wait.</summary>
    public const int AwaitingMax = 100;
}
