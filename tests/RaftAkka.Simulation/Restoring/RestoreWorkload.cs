using RaftAkka.KeyValue;
using RaftAkka.Simulation.Operating;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Runs;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Restoring;

/// <summary>
/// A cluster has <c>backup.restore = latest</c> from its first start. It loses all its volumes, or gets a
/// second cluster at its target, several times. The workload checks the <see cref="RestorePromises"/>.
/// </summary>
internal sealed class RestoreWorkload : IWorkload
{
    private const int IncidentsOfSeed = 3;

    private DataCenter? _center;

    public MachineKind Machine { get; } =
        new((_, _) => new KeyValueMachine(), machine => ((KeyValueMachine)machine).Digest());

    // Other faults would excuse a loss beyond backup.loss-max.
    public FaultKinds Tolerated => FaultKinds.None;

    public TimeSpan CatchUpTimeout => TimeSpan.Zero;

    public WorldSettings Adjust(WorldSettings drawn) => drawn with
    {
        Servers = 0,
        Node = new WorldSettings().Node with
        {
            Heals = true,
            HeartbeatInterval = TimeSpan.FromMilliseconds(100),
            SnapshotEveryEntries = new Dice(drawn.Seed).Fork("restores").Pick([12, 10_000]),
            BackupTarget = "memory",
            BackupLossMax = TimeSpan.FromSeconds(1),
            BackupRestore = "latest",
        },
    };

    public void Start(World world, Dice dice, FaultPlan plan)
    {
        _center = new DataCenter(world);
        var links = world.Network.Faults;
        links.DelayMax = TimeSpan.FromMilliseconds(dice.Pick([1, 3, 20]));
        (links.DuplicateRate, links.ReorderRate) = (dice.Pick([0, 0.05]), dice.Pick([0, 0.1]));
    }

    public void Run(World world, FaultPlan plan, int steps)
    {
        var dice = _center!.Dice;
        var prod = new BackedUpSite(_center, size: dice.Pick([1, 3, 3]), discovers: dice.Chance(0.5));
        try
        {
            prod.Found();
            for (var count = 0; count < IncidentsOfSeed; count++) Suffer(prod);
        }
        catch (PromiseBrokenException)
        {
            // The world has the violation.
        }
    }

    public void Stop()
    {
    }

    public void Drain()
    {
    }

    public void Check()
    {
    }

    public WorkloadResult Result() =>
        new(_center?.AcknowledgedWrites ?? 0, Unknown: 0) { Faults = _center?.Counts ?? [] };

    private static void Suffer(BackedUpSite prod)
    {
        var (losses, others) = (new TotalLosses(prod), new SecondClusters(prod));
        var (name, strike) = prod.Center.Dice.Pick<(string, Action)>(
        [
            ("restores the latest moment", losses.RestoreLatest),
            ("restores a time", () => losses.Undo(isByCommand: prod.Center.Dice.Chance(0.3))),
            ("restores with the checklist's settings", losses.UndoWithChecklist),
            ("loses all volumes twice", losses.LoseTwice),
            ("fills the target late", losses.FillTargetLate),
            ("restores from a read-only target", losses.RestoreFromReadOnlyTarget),
            ("undoes writes while the target is down", losses.UndoWhileTargetIsDown),
            ("copies the settings to another cluster", others.CopySettings),
            ("starts a twin out of reach", others.StartTwin),
            ("rehearses a restore", others.Rehearse),
        ]);

        prod.Center.Note(name);
        strike();
        prod.AwaitBackup();
    }
}
