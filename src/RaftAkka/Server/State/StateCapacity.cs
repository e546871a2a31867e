using RaftAkka.Machine;
using RaftAkka.Memory;
using RaftAkka.Protocol;

namespace RaftAkka.Server.State;

/// <summary>
/// Knows how much memory this server and the other voters have for a managed state, and warns before it
/// is full. A capacity of 0 means no limit.
/// </summary>
internal sealed class StateCapacity(ServerParts parts, GroupMemory memory, ServerEvents events)
{
    /// <summary>What a leader tells until it knows the smallest capacity. No server has so little.</summary>
    public const long Unknown = 1;

    // Two shares, so that a state near one of them does not fill the log with warnings.
    private const double WarnFrom = 0.8;
    private const double CalmBelow = 0.7;

    private bool _hasWarned;

    public GroupMemory Memory => memory;

    /// <summary>The capacity of this server, in bytes.</summary>
    public long Own => Math.Min(memory.Capacity, parts.Managed?.Shares[0].Bytes ?? long.MaxValue);

    /// <summary>The smallest capacity according to the latest leader; null before a leader tells.</summary>
    public long? Smallest { get; private set; }

    /// <summary>What the operator should know about the state's size; null while it has room.</summary>
    public string? Problem => ProblemFrom(WarnFrom);

    public void Learn(long smallest)
    {
        if (smallest == Unknown) return;

        Smallest = smallest;
        if (parts.Managed is { } managed) managed.PlannedMemoryLimit = smallest;
    }

    /// <summary>Call when the machine has applied entries.</summary>
    public void OnApplied()
    {
        if (parts.Managed is not { } managed) return;

        var usage = managed.Usage;
        memory.Plan?.Report((StateShare)managed.Shares[0], usage.Memory, usage.Memory + usage.HistoryBytes);
        var isHigh = ShareOf(managed) >= (_hasWarned ? CalmBelow : WarnFrom);
        if (isHigh && !_hasWarned) events.StateIsFilling(ProblemFrom(0)!);
        _hasWarned = isHigh;
    }

    private double ShareOf(IManagedState managed)
    {
        var usage = managed.Usage;
        return Math.Max(ShareOf(usage.Quota(managed.PlannedMemoryLimit)), ShareOfOwn(usage));
    }

    private double ShareOfOwn(StateUsage usage) => Own > 0 ? (double)usage.Memory / Own : 0;

    private static double ShareOf((long Used, long? Limit) quota) =>
        quota.Limit is { } limit ? (quota.Used + 1.0) / (limit + 1.0) : 0;

    private string? ProblemFrom(double share)
    {
        if (parts.Managed is not { } managed || ShareOf(managed) < share) return null;

        var usage = managed.Usage;
        var ofLimit = ShareOf(usage.Quota(managed.PlannedMemoryLimit));
        return managed.DescribeFilling(ofLimit < Math.Min(WarnFrom, ShareOfOwn(usage)) ? Own : null);
    }
}
