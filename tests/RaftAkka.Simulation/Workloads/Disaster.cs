using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Workloads;

/// <summary>
/// Copies one server's disks at a random moment. At the end of the seed, only that copy is left: it is
/// recovered or restored, twice, and the new server loses its power during its first start.
/// </summary>
internal sealed class Disaster(World world)
{
    public const string TokensNeverRepeat = "tokens never repeat";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    private readonly Dice _dice = new Dice(world.Settings.Seed).Fork("disaster");
    private readonly LogSettings _logSettings = new() { SegmentBytes = world.Settings.Node.SegmentBytes };
    private (SimulatedServer Server, DiskCopy Log, DiskCopy Snapshots) _copy;
    private int _moments;
    private int _hosts;

    /// <summary>Call when a server has applied a command. Each such moment has the same chance.</summary>
    public void OnApplied(SimulatedServer server)
    {
        var isSound = !server.IsDamaged && server.Disk.Counts.Flips + server.SnapshotDisk.Counts.Flips == 0;
        if (isSound && _dice.Below(++_moments) == 0)
            _copy = (server, new DiskCopy(server.Disk), new DiskCopy(server.SnapshotDisk));
    }

    /// <param name="seen">The highest revision that a client has seen.</param>
    /// <returns>Whether the promise holds.</returns>
    public bool Strike(long seen)
    {
        if (_moments > 0) Rebuild(Rebuild(seen));
        return !world.Violations.Any;
    }

    private long Rebuild(long seen)
    {
        var (log, snapshots) = (NewDisk("log"), NewDisk("snapshots"));
        var restored = _dice.Chance(0.5) ? Restore(log, snapshots) : null;
        if ((restored ?? Recover(log, snapshots)) is not { } settings) return seen;

        var host = Start(settings, log, snapshots, new KeyValueMachine());
        world.Run(StartTimeout, stepsMax: _dice.Below(60));
        host.Kill();
        log.LosePower();
        snapshots.LosePower();

        var store = new KeyValueMachine();
        host = Start(settings, log, snapshots, store);
        world.RunUntil(() => TellsWatcher(store, seen), StartTimeout);
        host.Kill();
        world.Violations.Require(
            world.Violations.Any || (store.Revision > seen && TellsWatcher(store, seen)), TokensNeverRepeat,
            $"the new cluster is at revision {store.Revision}, and keeps a watch that has seen {seen}");
        return store.Revision;
    }

    private static bool TellsWatcher(KeyValueMachine store, long seen)
    {
        var watch = new WatchRequest(new WatchQuery(KeyRange.All), new WatchCursor(seen), IsCurrent: false);
        return ReplyReader.Status(store.Query(Request.Watching(watch))) == ReplyStatus.Compacted;
    }

    // Null if no operator would choose this server.
    private RaftNodeSettings? Recover(SimulatedDisk log, SimulatedDisk snapshots)
    {
        var (server, tool) = (_copy.Server, NewHost());
        _copy.Log.PutBack(log);
        _copy.Snapshots.PutBack(snapshots);
        var report = DataDirectory.Inspect(log.Mount(tool), snapshots.Mount(tool));
        if (report.Members?.Find(server.Id) is null) return null;

        var plan = LostQuorum.Plan(report, address: null, SimulatedClock.Epoch + world.Loop.Now);
        LostQuorum.Run(log.Mount(tool), plan, _logSettings);
        return world.SettingsOf(server.Id);
    }

    // Null if the copy has no snapshot.
    private RaftNodeSettings? Restore(SimulatedDisk log, SimulatedDisk snapshots)
    {
        var (id, cluster, backups) = (_copy.Server.Id, new ClusterId("restored"), NewDisk("backups"));
        _copy.Snapshots.PutBack(backups);
        var name = backups.Files.Keys.LastOrDefault(file => SnapshotFileNames.FinishedIn(file) is not null);
        if (name is null) return null;

        var tool = NewHost();
        var backup = Backup.Open(backups.Mount(tool), name);
        Restoration.Run(backup, log.Mount(tool), () => snapshots.Mount(tool), cluster, id, _logSettings);
        MemberAddress[] members = [new(id, World.AddressAt("restored"))];
        return world.SettingsOf(id) with { Cluster = cluster, Members = members, Joins = false };
    }

    private Host Start(
        RaftNodeSettings settings, SimulatedDisk log, SimulatedDisk snapshots, KeyValueMachine store)
    {
        var host = NewHost();
        var unwatched = new MachineChecks(new Violations(new EventLog(world.Loop, Describe.Message)));
        var machine = new CorruptibleMachine(new KeptKeys(world.Break.Application(store), world.Violations));
        var parts = world.TwinParts(_copy.Server, host, log, snapshots, _dice) with
        {
            Machine = () => new CheckedMachine(unwatched, settings.Server, machine, _ => { }),
        };
        host.Handling = (owner, envelope) => world.OnHandling(host.Name, owner, envelope);
        host.Listen(news => world.Violations.Report("a survivor starts", $"{news}"), typeof(RaftNodeFailed));
        host.Run(() => host.System.ActorOf(RaftNode.Props(settings, parts), world.Group.Value));
        return host;
    }

    private Host NewHost() => new(world.Loop, $"survivor{++_hosts}");

    private SimulatedDisk NewDisk(string name) => new(name, _dice.Fork($"{name} {_hosts}"));

    private sealed class KeptKeys(IStateMachine store, Violations violations) : MachineDecorator(store)
    {
        public override ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            if (!command.IsFromLeader) return base.Apply(command);

            var (before, result, after) = (Keys(), base.Apply(command), Keys());
            violations.Require(before == after, "keys keep their revisions", $"{before} became {after}");
            return result;
        }

        private string Keys() => string.Join(
            ' ', ReplyReader.List(Query(Request.List([], [], KeyValueLimits.PageEntriesMax)))!.Entries
                .Select(entry => (entry.KeyText, entry.ValueText, entry.KeyVersion)));
    }
}
