using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Runs;

namespace RaftAkka.TestKit;

/// <summary>Which seeds the <see cref="Simulator"/> runs, and how.</summary>
public sealed record SimulationOptions
{
    /// <summary>The number of seeds, at least 1. Default 1,000.</summary>
    public int Seeds { get; init; } = 1000;

    /// <summary>The first of the consecutive seeds, not negative. Default 1.</summary>
    public long FirstSeed { get; init; } = 1;

    /// <summary>The number of servers at the start, from 1 to 9. Default null: each seed chooses 3 or 5.</summary>
    public int? Servers { get; init; }

    /// <summary>
    /// How long the faults of a seed last, in messages and timers, at least 1. Default 20,000: some simulated seconds, with
    /// some hundred calls.
    /// </summary>
    public int Steps { get; init; } = RunSettings.DefaultSteps;

    /// <summary>The faults from which each seed chooses. Default all.</summary>
    public SimulatedFaults Faults { get; init; } = SimulatedFaults.All;

    /// <summary>The number of seeds that run at the same time, at least 1. Default: one per processor.</summary>
    public int Workers { get; init; } = Environment.ProcessorCount;

    /// <summary>A file to overwrite with every call, message, fault and disk operation. Needs exactly one seed. Default none.</summary>
    public string? TraceFile { get; init; }

    internal Campaign CreateCampaign(Func<IWorkload> workload)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Seeds);
        ArgumentOutOfRangeException.ThrowIfNegative(FirstSeed);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(FirstSeed, long.MaxValue - (Seeds - 1));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Steps);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Workers);
        if (Servers is < 1 or > 9) throw new ArgumentException($"Invalid value {Servers} for Servers: expected 1 to 9.");
        if (TraceFile is not null && Seeds != 1)
            throw new ArgumentException($"TraceFile takes the events of one seed, but Seeds is {Seeds}. Set FirstSeed, and Seeds = 1.");

        var faults = If(SimulatedFaults.Network, FaultKinds.Network)
            | If(SimulatedFaults.Disks, FaultKinds.Disk | FaultKinds.Hang | FaultKinds.Wipe)
            | If(SimulatedFaults.Processes, FaultKinds.Crash | FaultKinds.Clock)
            | If(SimulatedFaults.Membership, FaultKinds.Members);
        var settings = new RunSettings(workload) { Servers = Servers, Steps = Steps, Faults = faults };
        return new Campaign(settings, (ulong)FirstSeed, (ulong)(FirstSeed + (Seeds - 1)))
        {
            Workers = Math.Min(Workers, Seeds), TraceFile = TraceFile,
        };

        FaultKinds If(SimulatedFaults wanted, FaultKinds kinds) => Faults.HasFlag(wanted) ? kinds : FaultKinds.None;
    }
}

/// <summary>What may go wrong in a simulation.</summary>
[Flags]
public enum SimulatedFaults
{
    /// <summary>Nothing fails. Seeds still differ in their settings and in the order of events.</summary>
    None = 0,

    /// <summary>Messages are lost, delayed, duplicated and reordered, and the network is partitioned.</summary>
    Network = 1,

    /// <summary>Disks are slow, hang, fill up, fail, flip bits, and are replaced by empty ones.</summary>
    Disks = 2,

    /// <summary>Servers are killed, paused and lose their power, and their clocks run up to 20 % fast or slow.</summary>
    Processes = 4,

    /// <summary>Servers join, leave and move.</summary>
    Membership = 8,

    /// <summary>All of these.</summary>
    All = Network | Disks | Processes | Membership,
}
