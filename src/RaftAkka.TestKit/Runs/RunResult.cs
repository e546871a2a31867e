using RaftAkka.TestKit.Checks;

namespace RaftAkka.TestKit.Runs;

/// <summary>The result of one seed.</summary>
internal sealed record RunResult(ulong Seed, string Plan)
{
    public required int Servers { get; init; }

    public required long Steps { get; init; }

    public required TimeSpan Simulated { get; init; }

    /// <summary>How long after the faults every client had been served.</summary>
    public required TimeSpan ServedAfter { get; init; }

    public required int Elections { get; init; }

    public required WorkloadResult Clients { get; init; }

    /// <summary>How often a log was compacted.</summary>
    public required int Compactions { get; init; }

    /// <summary>How often a server got a snapshot of another one.</summary>
    public required int Installations { get; init; }

    /// <summary>The number of committed configurations. A voter change counts twice.</summary>
    public required int MemberChanges { get; init; }

    /// <summary>How often each fault was injected.</summary>
    public required IReadOnlyDictionary<string, long> Faults { get; init; }

    public required IReadOnlyList<Violation> Violations { get; init; }

    /// <summary>Tells two runs apart: the same for every run of a seed.</summary>
    public required ulong Fingerprint { get; init; }

    /// <summary>The last events, if a promise was broken.</summary>
    public required IReadOnlyList<string> LastEvents { get; init; }

    /// <summary>The name of the violation for an exception outside of all actors.</summary>
    public const string SimulatorFails = "the simulation runs to its end";

    /// <summary>The result of a seed at which the simulator itself failed.</summary>
    public static RunResult Failed(ulong seed, Exception failure) => new(seed, "unknown")
    {
        Servers = 0,
        Steps = 0,
        Simulated = TimeSpan.Zero,
        ServedAfter = TimeSpan.Zero,
        Elections = 0,
        Clients = new WorkloadResult(0, 0),
        Compactions = 0,
        Installations = 0,
        MemberChanges = 0,
        Faults = new Dictionary<string, long>(),
        Violations = [new Violation(SimulatorFails, $"{failure}")],
        Fingerprint = 0,
        LastEvents = [],
    };
}
