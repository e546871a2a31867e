using Akka.Actor;
using RaftAkka.Backups;
using RaftAkka.KeyValue;
using RaftAkka.Machine;
using RaftAkka.Operations;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.Targets;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Workloads;

/// <summary>Compares the objects in a backup target with what the cluster has committed, and when.</summary>
internal sealed class BackupChecks
{
    public const string OnlyCommitted = "a backup has only committed entries";
    public const string NothingMissing = "a backup has every write from before its time";
    public const string SameState = "a restore equals the state that the cluster had then";
    public const string CatchesUp = "backups catch up";
    public const string LastGoodStays = "the last good backup stays";
    public const string Expires = "expired objects are deleted";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly World _world;
    private readonly MemoryTarget _target;
    private readonly List<(LogEntry Entry, TimeSpan At)> _committed = [];
    private readonly SortedList<LogIndex, string> _states =
        new() { [LogIndex.Zero] = new KeyValueMachine().Digest() };
    private readonly List<LogPiece> _pieces = [];
    private bool _hasSkew;

    public BackupChecks(World world, MemoryTarget target)
    {
        (_world, _target) = (world, target);
        world.Protocol.Committed += (_, entry, _) => _committed.Add((entry, world.Loop.Now));
        world.Machines.FirstApplied +=
            (server, step, _) => _states[step.Command.Index] = world[server].Digest;
    }

    public Catalogue Catalogue => CatalogueOf(_target.Names);

    /// <summary>Call when a server has stored an object.</summary>
    public void OnStored(string path, Host host)
    {
        _hasSkew |= host.ClockRate != 1;
        if (BackupName.Parse(path) is not PieceName name) return;

        // The checks learn of a commit when the entry goes to a machine, so the entries are compared later.
        var piece = LogPiece.Decode(name, _target[path]);
        _pieces.Add(piece);
        var due = CommittedBefore((name.Time - SimulatedClock.Epoch) / host.ClockRate);
        _world.Violations.Require(name.Last.Index >= due, NothingMissing, $"{name} lacks entry {due}");
    }

    /// <summary>Call before a server deletes an object.</summary>
    public void OnDeleting(string path)
    {
        if (BackupName.Parse(path) is null || !HasGoodBackup(Catalogue)) return;

        _world.Violations.Require(
            HasGoodBackup(CatalogueOf(_target.Names.Where(name => name != path))), LastGoodStays,
            $"{path} is deleted");
    }

    /// <summary>
    /// Runs the world until the latest moment has all that is committed now, and restores it.
    /// </summary>
    public void AwaitLatest()
    {
        var committed = _world.Protocol.CommittedIndex;
        Await(
            () => Catalogue is { Head: { Runs: [.., { FullBackups: [.., var full] } run] } head }
                && head.IsVerified(full) && run.Last.Index >= committed
                && Catalogue.Ranges.Last().Run.Last == run.Last,
            CatchesUp);
        foreach (var entry in _pieces.SelectMany(piece => piece.Entries))
            _world.Violations.Require(
                entry.Index <= _world.Protocol.CommittedIndex
                    && LogPosition.Of(entry) == LogPosition.Of(At(entry.Index)),
                OnlyCommitted, $"a piece has {entry}");
        if (_world.Violations.Any) return;

        var restored = Restore(Catalogue.PlansForLatest());
        _world.Violations.Require(
            restored >= committed, NothingMissing, $"the latest moment ends at {restored}");
    }

    public void RestoreRandomMoment(Dice dice)
    {
        var range = dice.Pick([.. Catalogue.Ranges]);
        var moment = range.From + ((range.Until - range.From) * (dice.Below(1001) / 1000.0));
        if (Restore(Catalogue.PlansFor(moment)) is not { } restored || _hasSkew) return;

        var due = CommittedBefore(moment - SimulatedClock.Epoch);
        var tooLate =
            _committed.Take((int)restored.Value).FirstOrDefault(one => one.Entry.Time > moment).Entry;
        _world.Violations.Require(
            restored >= due && tooLate is null, SameState,
            $"{Catalogue.Text(moment)} ends at {restored}; committed {due}, too late {tooLate}");
    }

    /// <summary>
    /// Runs the world until no entry or state is left of the present, unless that takes long.
    /// </summary>
    public void AwaitExpiry()
    {
        if (_world.Settings.Node.BackupRetention > Patience || _hasSkew) return;

        var present =
            Catalogue.Histories.SelectMany(history => history.Objects).Select(name => name.Path).ToArray();
        Await(() => !_target.Names.Intersect(present).Any(), Expires);
    }

    private static bool HasGoodBackup(Catalogue catalogue) => catalogue.Histories.Any(
        history => history.Runs.Any(run => run.FullBackups.Any(history.IsVerified)));

    private Catalogue CatalogueOf(IEnumerable<string> names) =>
        new(_world.Group, names.Select(name => new TargetObject(name, 0)));

    private LogEntry At(LogIndex index) => _committed[(int)index.Value - 1].Entry;

    private LogIndex CommittedBefore(TimeSpan time) =>
        new(_committed.FindLastIndex(one => one.At < time) + 1);

    // A catalogue after every event would take most of the run's time.
    private void Await(Func<bool> condition, string promise)
    {
        var end = _world.Loop.Now + Patience;
        while (!condition() && _world.Loop.Now < end && !_world.Violations.Any)
            _world.Run(TimeSpan.FromMilliseconds(200));
        _world.Violations.Require(
            _world.Violations.Any || condition(), promise,
            $"the target has {string.Join(' ', _target.Names)}");
    }

    /// <returns>
    /// The last restored entry; null if the only full backups were damaged, and never verified.
    /// </returns>
    private LogIndex? Restore(IEnumerable<RestorePlan> plans)
    {
        foreach (var plan in plans)
        {
            try
            {
                return Restore(plan);
            }
            catch (Exception e) when (e is DamagedSnapshotException or Log.UnusableLogException
                && !Catalogue.Find(plan.Full.History)!.IsVerified(plan.Full))
            {
                // An earlier full backup has the same moment.
            }
        }

        return null;
    }

    private LogIndex Restore(RestorePlan plan)
    {
        var (disk, store) = (new MemoryDisk(), new KeyValueMachine());
        disk.Put("full", _target[plan.Full.Path]);
        var backup = Backup.Open(disk, "full");

        // These checks also compare each command and result with the cluster's.
        var machine =
            new CheckedMachine(_world.Machines, new("restored"), new CorruptibleMachine(store), _ => { });
        var applier = new EntryApplier(new MachineFeatures(machine), ActorRefs.Nobody);
        using (var reader = backup.Read())
        {
            var sessions = SessionTable.Restore(reader.Open(SnapshotSection.Sessions));
            machine.Restore(reader.Open(SnapshotSection.Machine));
            applier.ResumeFrom(backup.Snapshot.Head, sessions);
        }

        var entries = LogSlice.Of([.. BackupLog.Read(_target, plan, CancellationToken.None)]);
        applier.Apply(new ApplyEntries(entries, []), ActorRefs.Nobody);
        var last = applier.Last.Index;
        _world.Violations.Require(
            store.Digest() == _states.Last(state => state.Key <= last).Value, SameState,
            $"{plan.Full} and the log up to {last} give another state");
        return last;
    }
}
