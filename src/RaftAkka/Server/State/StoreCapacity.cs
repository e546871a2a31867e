using RaftAkka.Machine;
using RaftAkka.Memory;
using RaftAkka.Protocol;

namespace RaftAkka.Server.State;

/// <summary>
/// Knows how much memory this server and the other voters have for a managed state, and warns before it
/// is full. A capacity of 0 stands for a server whose release has no memory limit.
/// </summary>
internal sealed class StoreCapacity(ServerParts parts, ServerEvents events)
{
    /// <summary>What a leader tells until it knows the smallest capacity. No server has so little.</summary>
    public const long Unknown = 1;

    // Two shares, so that a state near one of them does not fill the log with warnings.
    private const double WarnFrom = 0.8;
    private const double CalmBelow = 0.7;

    private bool _hasWarned;

    /// <summary>The capacity of this server, in bytes.</summary>
    public long Own => Math.Min(parts.Capacity, parts.Store?.Shares[0].Bytes ?? long.MaxValue);

    /// <summary>The smallest capacity according to the latest leader; null before a leader tells.</summary>
    public long? Smallest { get; private set; }

    /// <summary>What the operator should know about the state's size; null while it has room.</summary>
    public string? Problem => ProblemFrom(WarnFrom);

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

        var usage = store.Usage;
        parts.Memory?.Plan?.Report((StateShare)store.Shares[0], usage.Memory, usage.Memory + usage.HistoryBytes);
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
        var isUnlimited = ShareOf(usage.Quota(store.PlannedMemoryLimit)) < Math.Min(WarnFrom, ShareOfOwn(usage));
        return store.DescribeFilling(isUnlimited ? Own : null);
    }
}
