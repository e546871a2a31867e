using RaftAkka.KeyValue;
using RaftAkka.Simulation.Operating;
using RaftAkka.Simulation.Restoring;
using RaftAkka.TestKit;
using RaftAkka.TestKit.Runs;
using RaftAkka.TestKit.Users;

namespace RaftAkka.Simulation.Workloads;

/// <summary>The workloads, by their names on the command line.</summary>
internal static class AllWorkloads
{
    public const string Default = "registers";

    private static readonly SortedDictionary<string, Func<IWorkload>> ByName = new(StringComparer.Ordinal)
    {
        ["backups"] = () => new BackupWorkload(),
        ["counters"] = Simulator.WorkloadOf(() => new KeyValueMachine(), SharedCounter.SetUp),
        ["disk"] = Simulator.WorkloadOf(() => new DiskLedger { CatchesFailures = true }, DiskLedger.SetUp),
        ["healing"] = () => new HealingWorkload(),
        ["operator"] = () => new OperatorWorkload(),
        [Default] = () => new RegisterWorkload(),
        ["restores"] = () => new RestoreWorkload(),
        ["slow"] = () => new SlowWorkload(),
        ["store"] = () => new UserWorkload(() => new KeyValueMachine(), ModeledStore.SetUp)
        {
            Capacity = SmallHeaps.CapacityOf,
        },
    };

    public static IReadOnlyCollection<string> Names => ByName.Keys;

    /// <summary>The default workload with default settings.</summary>
    public static RunSettings Registers { get; } = new(Named(Default));

    public static Func<IWorkload> Named(string name) => ByName[name];
}
