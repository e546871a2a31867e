using RaftAkka.KeyValue;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Runs;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Operating;

/// <summary>
/// An operator founds a cluster, has some incidents with its volumes, and follows the advice after each
/// until the cluster is at full strength. It checks the <see cref="OperatorPromises"/>.
/// </summary>
internal sealed class OperatorWorkload : IWorkload
{
    /// <summary>How the names of the first site's machines begin.</summary>
    public const string Production = "prod";

    private const int IncidentsOfSeed = 2;

    private DataCenter? _center;
    private int _size;

    public MachineKind Machine { get; } =
        new((_, _) => new KeyValueMachine(), machine => ((KeyValueMachine)machine).Digest());

    // Other faults would excuse what an incident must not cause, such as an election.
    public FaultKinds Tolerated => FaultKinds.None;

    public TimeSpan CatchUpTimeout => TimeSpan.Zero;

    public WorldSettings Adjust(WorldSettings drawn)
    {
        _size = drawn.Servers >= 3 ? drawn.Servers | 1 : 3;
        var dice = new Dice(drawn.Seed).Fork("operator");
        return drawn with
        {
            Servers = 0,
            Node = new WorldSettings().Node with
            {
                Heals = true,
                ReplacesEmpty = dice.Chance(0.5),
                HeartbeatInterval = TimeSpan.FromMilliseconds(100),
                SegmentBytes = dice.Pick([4 * 1024, 16 * 1024]),
                CacheBytesMax = dice.Pick([1, 1024]),
                SnapshotEveryEntries = dice.Pick([12, 40, 10_000, 10_000]),
                SnapshotKeepEntries = drawn.Node.SnapshotKeepEntries,
            },
        };
    }

    public void Start(World world, Dice dice, FaultPlan plan)
    {
        _center = new DataCenter(world);
        var links = world.Network.Faults;
        links.DelayMax = TimeSpan.FromMilliseconds(dice.Pick([1, 3, 20]));
        (links.DuplicateRate, links.ReorderRate) = (dice.Pick([0, 0.05]), dice.Pick([0, 0.1]));
    }

    public void Run(World world, FaultPlan plan, int steps)
    {
        var site = new ClusterSite(
            _center!, Production, _size, discovers: _center!.Dice.Chance(0.5), world.Settings.Node);
        var admin = new SiteOperator(site);
        try
        {
            Found(site, admin);
            for (var count = 0; count < IncidentsOfSeed; count++) Suffer(site, admin);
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

    private static void Found(ClusterSite site, SiteOperator admin)
    {
        var center = site.Center;
        var grows = site.Discovers && center.Dice.Chance(0.4);
        for (var count = grows ? 1 : site.Size; count > 0; count--) site.Add(new Volume(center));
        if (grows) site.OnlyListed = site.Machines[0];
        site.StartAll();
        admin.Restore();
        if (site.OnlyListed is not { } first) return;

        // Only the heartbeats of another leader tell the empty server of its cluster.
        center.Note("loses the first volume of a grown cluster");
        first.Stop();
        center.Await(() => site.Leader is not null, seconds: 10);
        first.RestartOn(new Volume(center));
        admin.Restore();

        site.OnlyListed = null;
        first.RestartOn(first.Volume);
        admin.Restore();
    }

    private static void Suffer(ClusterSite site, SiteOperator admin)
    {
        var (copies, minority) = (new CopyIncidents(site, admin), new MinorityIncidents(site, admin));
        var majority = new MajorityIncidents(site, admin);
        var (name, strike, isUnderLoad) = site.Center.Dice.Pick<(string, Action, bool)>(
        [
            ("copies volumes to staging", copies.CopyToStaging, true),
            ("mounts a foreign volume", copies.MountForeignVolume, true),
            ("loses a volume", minority.LoseVolume, true),
            ("mounts a volume late", minority.MountLate, true),
            ("swaps volumes", minority.SwapVolumes, true),
            ("rolls a follower back", minority.RollBack, true),
            ("has a damaged follower", minority.Repair, false),
            ("loses a machine", minority.LoseMachine, true),
            ("has weak servers", minority.Weaken, true),
            ("has torn and damaged logs", minority.TearAndDamage, true),
            ("rolls a majority back", majority.RollBack, false),
            ("loses a majority", majority.Lose, false),
        ]);

        var application = isUnderLoad ? new SiteClient(site, "app") : null;
        application?.KeepWriting();
        site.Center.WaitUpTo(0.6);
        site.Center.Note(name);
        strike();
        admin.Restore();
        application?.End();
    }
}
