using RaftAkka.Machine;
using RaftAkka.Memory;
using RaftAkka.Settings;

namespace RaftAkka.Server.State;

/// <summary>What one server draws on the heap, from the start of its actors to their stop.</summary>
/// <param name="settings">The server's settings.</param>
/// <param name="plan">The plan of the process; null in tests and simulations, which limit nothing.</param>
internal sealed class GroupMemory(RaftNodeSettings settings, MemoryPlan? plan = null)
{
    /// <summary>Only the default size gives way when memory is short.</summary>
    public MemoryShare Cache { get; } = new(
        "the log's cache", settings.CacheBytesMax,
        weight: settings.CacheBytesMax == RaftNodeSettings.DefaultCacheBytesMax ? 2 : 0);

    /// <summary>For about 100,000 polls. They wait for long, so they have a limit of their own.</summary>
    public MemoryShare Polls { get; } = new("queries that wait for a change", 64 * 1024 * 1024, weight: 2);

    /// <summary>The most memory that this server can have for a managed state, in bytes.</summary>
    public long Capacity { get; init; }

    public MemoryPlan? Plan => plan;

    /// <summary>Claims the server's shares and those of its new state machine, which it returns.</summary>
    public MachineFeatures ClaimWith(MachineFeatures machine)
    {
        plan?.Claim(this, [.. machine.Managed?.Shares ?? [], Cache, Polls]);
        if (plan is not null && settings.ScheduleCollections) ScheduledCollector.Start(this);
        return machine;
    }

    /// <summary>Gives everything back. It may be repeated.</summary>
    public void Release()
    {
        ScheduledCollector.Stop(this);
        plan?.Release(this);
    }
}
