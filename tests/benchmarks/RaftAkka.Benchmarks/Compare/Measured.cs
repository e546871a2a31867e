using RaftAkka.Campaigns.Watch;
using RaftAkka.Tool.Bench;

namespace RaftAkka.Benchmarks.Compare;

/// <summary>One thing to measure.</summary>
/// <param name="Reads">Linearizable reads, or writes.</param>
/// <param name="InFlight">The number of operations in flight.</param>
/// <param name="IsFresh">Whether it counts from the first second of new servers, without a warm-up.</param>
internal readonly record struct Case(bool Reads, int InFlight, bool IsFresh = false)
{
    /// <summary>In the order of a turn: the load of many writers warms the servers for the single one.</summary>
    public static readonly IReadOnlyList<Case> All =
    [
        new(Reads: false, 1, IsFresh: true),
        .. from reads in (bool[])[false, true] from inFlight in (int[])[1000, 100, 1] select new Case(reads, inFlight),
    ];

    public string Operation => Reads ? "reads" : IsFresh ? "first writes" : "writes";

    /// <summary>Its name on the command line.</summary>
    public string Name => IsFresh ? "first" : $"{Operation}{InFlight}";
}

/// <summary>The results of all runs of a case on one system.</summary>
internal sealed class Measured(string system, Case @case)
{
    private readonly List<BenchResult> _runs = [];

    public string System { get; } = system;

    public Case Case { get; } = @case;

    public bool IsIntact => _runs.All(run => run.IsIntact);

    public long Failed => _runs.Sum(run => run.Errors + run.Unknown);

    public void Add(BenchResult run) => _runs.Add(run);

    public Spread PerSecond => Spread.Of(_runs.Select(run => run.OperationsPerSecond));

    public Spread P50Ms => Spread.Of(_runs.Select(run => run.Milliseconds(50)));

    public Spread P99Ms => Spread.Of(_runs.Select(run => run.Milliseconds(99)));

    public Spread CpuMicros => Spread.Of(_runs.Select(run => run.MicrosecondsEach(run.CpuOfAll) ?? double.NaN));

    public Spread ServerCpuMicros =>
        Spread.Of(_runs.Select(run => run.MicrosecondsEach(run.CpuOfAll - run.Cpu.Client) ?? double.NaN));
}
