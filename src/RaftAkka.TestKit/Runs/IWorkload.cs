using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Runs;

/// <summary>The state machine, the clients and their promises in the run of one seed. The run calls the methods in this order.</summary>
internal interface IWorkload
{
    MachineKind Machine { get; }

    /// <summary>The faults under which the promises have to hold.</summary>
    FaultKinds Tolerated { get; }

    /// <summary>How long servers may take to catch up after the faults.</summary>
    TimeSpan CatchUpTimeout { get; }

    /// <summary>The settings of the world, given those that the seed has drawn.</summary>
    WorldSettings Adjust(WorldSettings drawn) => drawn;

    /// <summary>Adds the clients to a world whose servers have just started.</summary>
    void Start(World world, Dice dice, FaultPlan plan);

    /// <summary>Runs the world while the faults last.</summary>
    void Run(World world, FaultPlan plan, int steps)
    {
        plan.Slowness?.Begin(world);
        world.Run(TimeSpan.MaxValue / 4, steps);
    }

    /// <summary>The faults have ended: clients begin no more work.</summary>
    void Stop();

    /// <summary>Runs the healed world until all clients are served, and reports a violation if they are not.</summary>
    void Drain();

    /// <summary>Judges what the clients saw. All members have the same state by now.</summary>
    void Check();

    /// <summary>Also called after a violation, at any stage.</summary>
    WorkloadResult Result();
}

/// <summary>What the clients of one seed did.</summary>
/// <param name="Answered">The number of commands and queries that were answered.</param>
/// <param name="Unknown">The number of commands with an unknown outcome.</param>
internal sealed record WorkloadResult(int Answered, int Unknown)
{
    /// <summary>Whether the judge used up its budget without an answer.</summary>
    public bool IsUndecided { get; init; }

    /// <summary>How often the workload itself has caused each fault, or done something about one.</summary>
    public IReadOnlyDictionary<string, long> Faults { get; init; } = new Dictionary<string, long>();

    /// <summary>The last commands of the log, for the report of a violation.</summary>
    public IReadOnlyList<string> LastCommands { get; init; } = [];
}
