using System.Globalization;
using System.Text.RegularExpressions;
using Akka.Actor;
using RaftAkka.KeyValue;
using RaftAkka.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Simulation.Operating;
using RaftAkka.Simulation.Restoring;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Releasing;

/// <summary>A cluster of the library with backups, and what its operator can do with it.</summary>
internal sealed class LibrarySite
{
    private const string Acceptance = "accept-replay-through = ";

    private readonly BackedUpSite _backedUp;

    public LibrarySite(ulong seed, int servers)
    {
        var node = new WorldSettings().Node with
        {
            Heals = true,
            SnapshotEveryEntries = 10_000,
            SnapshotKeepEntries = 10_000,
            VerifyInterval = TimeSpan.FromSeconds(1),
            BackupTarget = "memory",
            BackupLossMax = TimeSpan.FromSeconds(1),
            BackupRestore = "latest",
        };
        var unused = new MachineKind((_, _) => new KeyValueMachine(), _ => "");
        var world = new World(unused, new WorldSettings { Seed = seed, Servers = 0, Node = node });
        _backedUp = new BackedUpSite(new DataCenter(world), servers, discovers: false);
    }

    public ClusterSite Site => _backedUp.Site;

    public DataCenter Center => Site.Center;

    public IReadOnlyList<SiteMachine> Machines => Site.Machines;

    public static void Start(SiteMachine machine, LibraryRelease release)
    {
        machine.Program = release.Create;
        machine.Start();
    }

    public void StartAll(LibraryRelease release)
    {
        foreach (var machine in Machines) Start(machine, release);
    }

    /// <summary>Stops these servers as their hosts would, each up to 100 ms after the signal.</summary>
    public void StopInOrder(params IReadOnlyList<SiteMachine> machines)
    {
        foreach (var machine in machines)
            Center.World.Loop.Agenda.Plan(
                Center.Now + TimeSpan.FromMilliseconds(Center.Dice.Below(100)), null,
                () => Stop(machine, [PrepareToStop.Instance, new FinishBackups(), new SaveState()]));
        Assert.True(Center.Await(() => machines.All(machine => machine.Host is null), seconds: 15));
    }

    public void Crash()
    {
        foreach (var machine in Machines) machine.LosePower();
    }

    /// <summary>Waits until the backups have the whole log, and then loses all volumes.</summary>
    public void LoseAllVolumes()
    {
        _backedUp.AwaitBackup();
        Site.LoseAllVolumes();
    }

    public void AwaitBackup() => _backedUp.AwaitBackup();

    /// <summary>Waits for a comparison that begins after this call, and for its entry in the log.</summary>
    public void AwaitDigest() => Center.Wait(1.5 * Site.Node.VerifyInterval.TotalSeconds);

    /// <summary>For each server that refuses its replay, the value of the setting in its advice.</summary>
    public List<long> Refusals() =>
    [
        .. Problems().Select(problem => Regex.Match(problem, $@"{Acceptance}(\d+)"))
            .Where(advice => advice.Success)
            .Select(advice => long.Parse(advice.Groups[1].Value, CultureInfo.InvariantCulture)),
    ];

    public List<string> Problems()
    {
        var tool = new SiteClient(Site, "tool");
        List<string> problems = [.. tool.Status(Site.Seeds).Servers.SelectMany(server => server.Problems)];
        tool.End();
        return problems;
    }

    private static void Stop(SiteMachine machine, object[] steps)
    {
        if (steps is not [var step, .. var later])
        {
            machine.Stop();
            return;
        }

        var (host, server) = machine.Receiver(MemberAddresses.ServerName)!.Value;
        var node = ((IInternalActorRef)server).Parent;
        var isOver = false;
        host.Run(() => node.Tell(step, new Asker(host, _ => GoOn())));

        // If the successor stops, too, only the host's limit ends the transfer of the leadership.
        if (step is PrepareToStop) host.Loop.Agenda.Plan(host.Loop.Now + TimeSpan.FromSeconds(1), null, GoOn);

        void GoOn()
        {
            if (isOver) return;

            isOver = true;
            Stop(machine, later);
        }
    }
}
