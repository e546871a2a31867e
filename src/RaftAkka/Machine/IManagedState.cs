using RaftAkka.Memory;
using RaftAkka.Protocol;

namespace RaftAkka.Machine;

/// <summary>
/// A state machine that reports its size, and applies the leader's own commands (<see
/// cref="CommittedCommand.IsFromLeader"/>). Any thread may use these members, also while commands run.
/// </summary>
internal interface IManagedState : ILossAware
{
    /// <summary>The current size. The numbers may be of different moments.</summary>
    StateUsage Usage { get; }

    /// <summary>
    /// The memory limit that the leader is going to log, in bytes; 0 if none. Only reports may depend on it,
    /// because it differs between servers.
    /// </summary>
    long PlannedMemoryLimit { get; set; }

    /// <summary>The heap shares that its node claims. The first is a <see cref="StateShare"/>.</summary>
    IReadOnlyList<MemoryShare> Shares { get; }

    /// <summary>The number for the notice of a loss. The state may be loading: do not use it.</summary>
    /// <param name="now">The leader's time, in microseconds since 1970.</param>
    /// <param name="stateStart">The first 16 bytes of the state in the snapshot, little-endian; or 0.</param>
    /// <param name="lastLoss">The highest number of such a notice in the log; or 0.</param>
    long NumberAfterLoss(long now, UInt128 stateStart, long lastLoss);

    /// <summary>Tells the operator that the state is nearly full, and what to do.</summary>
    /// <param name="capacity">This server's memory for it, if that ends before its limit; else null.</param>
    string DescribeFilling(long? capacity);
}
