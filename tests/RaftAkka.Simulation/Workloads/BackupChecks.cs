using RaftAkka.Backups;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Operations;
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
    private int _restores;

    public BackupChecks(World world, MemoryTarget target)
    {
        (_world, _target) = (world, target);
        world.Protocol.Committed += (_, entry, _) => _committed.Add((entry, world.Loop.Now));
        world.Machines.FirstApplied +=
            (server, step, _) => _states[step.Command.Index] = world[server].Digest;
    }

    public BackupCatalogue Catalogue => CatalogueOf(_target.Names);

    /// <summary>The calendar that the run sets wrong; null if there is none.</summary>
    public WrongCalendar? Calendar { get; init; }

    public bool HadWrongClock => _hasSkew || Calendar?.TimesWrong > 0;

    /// <summary>Call when a server has stored an object.</summary>
    public void OnStored(string path, Host host)
    {
        _hasSkew |= host.ClockRate != 1;
        if (BackupName.Parse(path) is not PieceName name) return;

        // The checks learn of a commit when the entry goes to a machine, so the entries are compared later.
        var piece = LogPiece.Decode(name, _target[path]);
        _pieces.Add(piece);
        var time = Calendar?.TrueTimeOf(name.Time, EndOf(name.Last.Term))
            ?? name.Time - SimulatedClock.Epoch - host.CalendarOffset;
        var due = CommittedBefore(time / host.ClockRate);
        _world.Violations.Require(
            name.Last.Index >= due || IsDatedByEntry(name), NothingMissing,
            $"{name} lacks entry {due}");
    }

    // A leader that was paused may store a piece much later, but it has dated the piece within its term.
    private TimeSpan EndOf(Term term) =>
        _committed.Where(one => one.Entry.Term > term).Select(one => one.At).FirstOrDefault(_world.Loop.Now);

    // Then the time is of another clock or from long ago, so the writer's clock does not convert it. The
    // piece is whole all the same: each write from before the entry's creation has a lower index.
    private bool IsDatedByEntry(PieceName name) =>
        HadWrongClock && _pieces.SelectMany(piece => piece.Entries).Any(entry =>
            entry.Index <= name.Last.Index && entry.Time == name.Time.AddMilliseconds(1));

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
        var hasCaughtUp = RunUntil(
            () => Catalogue is { LatestRun: { } run, Head: { } head }
                && head.IsVerified(run.FullBackups[^1]) && run.Last.Index >= committed);
        HasOnlyCommitted();
        Require(hasCaughtUp, CatchesUp);
        if (_world.Violations.Any) return;

        var restored = Restore(new RestoreGoal.Latest());
        _world.Violations.Require(
            restored >= committed, NothingMissing, $"the latest moment ends at {restored}");
    }

    /// <returns>Whether the pieces so far have only committed entries, and all else holds.</returns>
    public bool HasOnlyCommitted()
    {
        foreach (var entry in _pieces.SelectMany(piece => piece.Entries))
            _world.Violations.Require(
                entry.Index <= _world.Protocol.CommittedIndex
                    && LogPosition.Of(entry) == LogPosition.Of(At(entry.Index)),
                OnlyCommitted, $"a piece has {entry}");
        return !_world.Violations.Any;
    }

    public void RestoreRandomMoment(Dice dice)
    {
        if (!Catalogue.Ranges.Any())
        {
            Require(HadWrongClock, CatchesUp);
            return;
        }

        var range = dice.Pick([.. Catalogue.Ranges]);
        RestoreMoment(range.From + ((range.Until - range.From) * (dice.Below(1001) / 1000.0)));
    }

    public void RestoreRandomPosition(Dice dice)
    {
        var catalogue = Catalogue;
        var (full, end) = dice.Pick(
        [
            .. from run in catalogue.RestorableRuns
               from verified in run.FullBackups.Where(catalogue.Find(run.History)!.IsVerified)
               select (verified, run.Last.Index),
        ]);
        var index = full.Last.Index + dice.Below((int)(end.Value - full.Last.Index.Value) + 1);
        var restored = Restore(new RestoreGoal.Position([full.Position with { Index = index }]));
        _world.Violations.Require(restored == index, SameState, $"position {index} ends at {restored}");
    }

    public void RestoreMoment(DateTimeOffset moment)
    {
        if (Restore(new RestoreGoal.Time(moment)) is not { } restored || HadWrongClock) return;

        var due = CommittedBefore(moment - SimulatedClock.Epoch);
        var tooLate =
            _committed.Take((int)restored.Value).FirstOrDefault(one => one.Entry.Time > moment).Entry;
        _world.Violations.Require(
            restored >= due && tooLate is null, SameState,
            $"{BackupCatalogue.Text(moment)} ends at {restored}; committed {due}, too late {tooLate}");
    }

    /// <summary>
    /// Runs the world until no entry or state is left of the present, unless that takes long.
    /// </summary>
    public void AwaitExpiry()
    {
        if (_world.Settings.Node.BackupRetention > Patience || HadWrongClock) return;

        var present =
            Catalogue.Histories.SelectMany(history => history.Objects).Select(name => name.Path).ToArray();
        Require(RunUntil(() => !_target.Names.Intersect(present).Any()), Expires);
    }

    private static bool HasGoodBackup(BackupCatalogue catalogue) => catalogue.Histories.Any(
        history => history.Runs.Any(run => run.FullBackups.Any(history.IsVerified)));

    private BackupCatalogue CatalogueOf(IEnumerable<string> names) =>
        new(_world.Group, names.Select(name => new TargetObject(name)));

    private LogEntry At(LogIndex index) => _committed[(int)index.Value - 1].Entry;

    private LogIndex CommittedBefore(TimeSpan time) =>
        new(_committed.FindLastIndex(one => one.At < time) + 1);

    // A catalogue after every event would take most of the run's time.
    private bool RunUntil(Func<bool> condition)
    {
        var end = _world.Loop.Now + Patience;
        while (!condition() && _world.Loop.Now < end && !_world.Violations.Any)
            _world.Run(TimeSpan.FromMilliseconds(200));
        return condition();
    }

    private void Require(bool holds, string promise) => _world.Violations.Require(
        _world.Violations.Any || holds, promise, $"the target has {string.Join(' ', _target.Names)}");

    /// <summary>Restores a goal, and starts a server that replays the log.</summary>
    /// <returns>The last restored entry; null if a wrong clock or damage is rightly named.</returns>
    public LogIndex? Restore(RestoreGoal goal)
    {
        var (catalogue, server) = (Catalogue, _world[1]);
        var (host, dice) =
            (new Host(_world.Loop, $"restored{++_restores}"), _world.Loop.Dice.Fork("restore"));
        var (log, snapshots) = (new SimulatedDisk("log", dice), new SimulatedDisk("snapshots", dice));
        RestoredGroup restored;
        try
        {
            var restore = new TargetRestore(_target, catalogue, goal)
            {
                Settings = new() { SegmentBytes = _world.Settings.Node.SegmentBytes },
            };
            using var logDisk = log.Mount(host);
            using var snapshotDisk = snapshots.Mount(host);
            restored = restore.WriteTo(logDisk, snapshotDisk, server.Id, CancellationToken.None);
        }
        catch (UnusableBackupException refusal)
            when (goal is RestoreGoal.Time(var moment)
                && refusal.Message.Contains("more than once", StringComparison.Ordinal))
        {
            _world.Violations.Require(
                HadWrongClock && LogTimes.HasTwice(moment, _committed.Select(one => one.Entry), catalogue),
                MomentChecks.Restorable, $"{refusal.Message}");
            host.Kill();
            return null;
        }
        catch (Exception e) when (e is UnusableBackupException or UnusableLogException
            && goal is RestoreGoal.Time(var time) && !catalogue.PlansFor(time).Any(
                plan => catalogue.Find(plan.Full.History)!.IsVerified(plan.Full)))
        {
            host.Kill();
            return null;
        }

        var store = new StateAtLoss(new KeyValueMachine());
        var unwatched = new MachineChecks(new Violations(new EventLog(_world.Loop, Describe.Message)));
        var parts = _world.TwinParts(server, host, log, snapshots, dice) with
        {
            Machine = () => new CheckedMachine(unwatched, server.Id, new CorruptibleMachine(store), _ => { }),
        };
        MemberAddress[] alone = [new(server.Id, World.AddressAt(host.Name))];
        var settings = _world.SettingsOf(server.Id) with { Members = alone, Joins = false };
        host.Run(() => host.System.ActorOf(RaftNode.Props(settings, parts), _world.Group.Value));
        _world.RunUntil(() => store.Digest is not null, Patience);
        host.Kill();

        _world.Violations.Require(
            _world.Violations.Any
                || store.Digest == _states.Last(one => one.Key <= restored.Last.Index).Value,
            SameState, $"the restored {restored} has the state '{store.Digest}'");
        return restored.Last.Index;
    }

    /// <summary>Notes the state before the mark of the loss changes the revision.</summary>
    private sealed class StateAtLoss(KeyValueMachine store) : MachineDecorator(store)
    {
        public string? Digest { get; private set; }

        public override ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            if (command.LossTime is not null) Digest ??= store.Digest();
            return base.Apply(command);
        }
    }
}
