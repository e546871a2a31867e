using RaftAkka.Protocol;

namespace RaftAkka.Server.State;

/// <summary>
/// Knows how much memory this server and the other voters have for a store, and warns before the store is
/// full. A capacity of 0 stands for a server whose release has no memory limit.
/// </summary>
internal sealed class StoreCapacity(ServerParts parts, ServerEvents events)
{
    /// <summary>What a leader tells until it knows the smallest capacity. No server has so little.</summary>
    public const long Unknown = 1;

    private const long MiB = 1024 * 1024;

    // For the log's cache, the queues and the history.
    private const long ReservedBytes = 128 * MiB;

    // Two shares, so that a store near one of them does not fill the log with warnings.
    private const double WarnFrom = 0.8;
    private const double CalmBelow = 0.7;

    private bool _hasWarned;

    /// <summary>The capacity of this server, in bytes.</summary>
    public long Own => parts.Capacity;

    /// <summary>The smallest capacity according to the latest leader; null before a leader tells.</summary>
    public long? Smallest { get; private set; }

    /// <summary>What the operator should know about the store's size; null while it has room.</summary>
    public string? Problem => ProblemFrom(WarnFrom);

    /// <summary>
    /// The capacity of a process with a heap of so many bytes. A snapshot keeps the values that are replaced
    /// while it is written, which can be all. The last third is for garbage, lists and watches.
    /// </summary>
    public static long OfHeap(long bytes) => Math.Max((bytes - ReservedBytes) / 3, bytes / 8) / MiB * MiB;

    public void Learn(long smallest)
    {
        if (smallest == Unknown) return;

        Smallest = smallest;
        if (parts.Store is { } store) store.PlannedMemoryLimit = smallest;
    }

    /// <summary>Call when the machine has applied entries.</summary>
    public void OnApplied()
    {
        if (parts.Store is not { } store) return;

        var isHigh = ShareOf(store) >= (_hasWarned ? CalmBelow : WarnFrom);
        if (isHigh && !_hasWarned) events.StoreIsFilling(ProblemFrom(0)!);
        _hasWarned = isHigh;
    }

    private double ShareOf(IManagedStore store)
    {
        var usage = store.Usage;
        return Math.Max(ShareOf(usage.Quota(store.PlannedMemoryLimit)), ShareOfOwn(usage));
    }

    private double ShareOfOwn(StoreUsage usage) => Own > 0 ? (double)usage.Memory / Own : 0;

    private static double ShareOf((long Used, long? Limit) quota) =>
        quota.Limit is { } limit ? (quota.Used + 1.0) / (limit + 1.0) : 0;

    private string? ProblemFrom(double share)
    {
        if (parts.Store is not { } store || ShareOf(store) < share) return null;

        var usage = store.Usage;
        var quota = usage.Quota(store.PlannedMemoryLimit);
        if (ShareOf(quota) < Math.Min(WarnFrom, ShareOfOwn(usage)))
        {
            return $"the store takes {Size(usage.Memory)} of memory, this server has room for {Size(Own)}, "
                + "and no limit stops it there. Delete keys, give the server more memory, or set a lower "
                + "limit with 'raftakka store set'";
        }

        return $"the store has {Size(quota.Used)}, and refuses new data at {Size(quota.Limit ?? 0)}. "
            + (usage.BytesMax is null
                ? "Delete keys, or give every voter more memory"
                : "Delete keys, or raise the limit with 'raftakka store set'");
    }

    private static string Size(long bytes) => bytes < 10 * MiB ? $"{bytes} bytes" : $"{bytes / MiB} MiB";
}
