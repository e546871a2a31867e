using System.Text.RegularExpressions;
using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Targets;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Workloads;

/// <summary>A known bug in what a restore makes of a listing.</summary>
internal interface IWrongRestore
{
    bool Overlooks(BackupName? name);
}

/// <summary>
/// While the faults last, restores positions and times that the list or a status offers, and compares the
/// results with the committed log. It also judges what retention deletes.
/// </summary>
/// <param name="world">A world whose clocks run at the true rate.</param>
/// <param name="target">Its target.</param>
/// <param name="calendar">Its wrong calendar, which may never begin.</param>
/// <param name="dice">Chooses the moments.</param>
internal sealed partial class MomentChecks(
    World world, MemoryTarget target, WrongCalendar calendar, Dice dice)
{
    public const string ExactPosition = "a position that is stored or advised restores exactly";
    public const string Exact = "a time ends before the first write that is dated later";
    public const string Warns = "beside a step, a time is refused or has a warning";
    public const string Restorable = "a time that the log has once is restored";
    public const string Retained = "a full backup stays for the retention";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan Tolerance = LogTimes.Tolerance;

    private readonly List<(LogEntry Entry, TimeSpan At)> _committed = [];
    private readonly Dictionary<BackupName, TimeSpan> _stored = [];
    private readonly List<VerifiedName> _deleted = [];
    private readonly List<ServerStatus> _statuses = [];
    private bool _isOver;

    /// <summary>How often each outcome was checked.</summary>
    public SortedDictionary<string, long> Counts { get; } = new(StringComparer.Ordinal);

    private TimeSpan Now => world.Loop.Now;

    private BackupCatalogue Catalogue => new(
        world.Group,
        from name in target.Names
        where (world.Settings.Break as IWrongRestore)?.Overlooks(BackupName.Parse(name)) != true
        select new TargetObject(name));

    public void Begin()
    {
        world.Protocol.Committed += (_, entry, _) => _committed.Add((entry, Now));
        PlanNext();
    }

    /// <summary>Takes all positions and more times, from the target as the faults have left it.</summary>
    public void End()
    {
        _isOver = true;
        Compare(moments: 20);
        var catalogue = Catalogue;
        foreach (var run in catalogue.RestorableRuns)
            for (var index = run.FullBackups[0].Last.Index; index <= run.Last.Index; index = index.Next)
                CheckPosition(catalogue, new BackupPosition(world.Group, run.History, index), "stored");
    }

    public void OnStored(string path)
    {
        if (BackupName.Parse(path) is { } name) _stored.TryAdd(name, Now);
    }

    public void OnDeleting(string path)
    {
        if (BackupName.Parse(path) is not VerifiedName name || !target.Names.Contains(path)) return;

        _deleted.Add(name);
        var (age, node) = (SimulatedClock.Epoch + Now - name.Time, world.Settings.Node);
        var left = target.Names.Count(other => other != path && BackupName.Parse(other) is VerifiedName);
        var isOld = calendar.TimesWrong > 0 || age >= node.BackupRetention - (2 * node.BackupInterval);
        Require(
            isOld && left > node.BackupRetention / node.BackupInterval, Retained,
            $"{name} goes after {age}, and leaves {left}");
    }

    [GeneratedRegex(@"(?<=--to )\S+@[0-9]+")]
    private static partial Regex Advised();

    private static bool Falls(IEnumerable<DateTimeOffset> times) =>
        times.Zip(times.Skip(1)).Any(pair => pair.First - pair.Second > Tolerance);

    private void PlanNext() => world.Loop.Agenda.Plan(Now + dice.Exponential(Pause), null, () =>
    {
        if (_isOver || world.Violations.Any) return;

        Compare(moments: 2);
        if (dice.Pick([.. world.Servers]) is { IsUp: true } server)
            server.Ask(new AskStatus(world.Cluster, world.Group), answer =>
            {
                if (answer is ServerStatus { LastRestorable: not null } status) _statuses.Add(status);
            });
        PlanNext();
    });

    private void Compare(int moments)
    {
        var catalogue = Catalogue;
        var ranges = catalogue.Ranges.ToList();
        if (ranges.Count == 0) return;

        // A short retention may have passed what a server knows.
        foreach (var status in _statuses)
        {
            var position = BackupPosition.Parse(status.BackupPosition)!;
            var time = status.LastRestorable!.Value;
            if (!HasExpired(position)) CheckPosition(catalogue, position, "status");
            if (calendar.TimesWrong == 0 && time >= ranges[0].From) CheckTime(catalogue, time);
        }

        _statuses.Clear();
        for (var i = 0; i < moments; i++)
        {
            // Most of a range with a wrong clock's jump is far from any write.
            var range = dice.Pick(ranges);
            var percent = Math.Clamp(dice.Between(-5, 105), 0, 100);
            var anywhere = range.From + ((range.Until - range.From) * percent / 100);
            var atWrite = dice.Pick(_committed).Entry.Time?.AddMilliseconds(dice.Between(-1, 1));
            CheckTime(catalogue, range.From <= atWrite && atWrite <= range.Until ? atWrite.Value : anywhere);
        }
    }

    // Retention has deleted the position's backups, and has kept a later one. An older history does not
    // count: it can outlast the position, if a wrong clock has dated it later.
    private bool HasExpired(BackupPosition position)
    {
        var kept = target.Names.Select(BackupName.Parse).OfType<VerifiedName>().ToList();
        return _deleted.Exists(Precedes) && !kept.Exists(Precedes)
            && kept.Exists(name => name.History.Number >= position.History.Number);

        bool Precedes(VerifiedName name) =>
            name.History == position.History && name.Last.Index <= position.Index;
    }

    private void CheckPosition(BackupCatalogue catalogue, BackupPosition position, string source)
    {
        // The checks learn of a commit when the entry goes to a machine.
        var end = (int)position.Index!.Value.Value;
        if (end > _committed.Count) return;

        Count($"{source} positions");
        try
        {
            var plan = catalogue.PlansFor(position)[0];
            var expected = _committed[(int)plan.Full.Last.Index.Value..end].Select(one => one.Entry);
            var read = new PlanReader(target, plan).Read(CancellationToken.None);
            Require(
                read.Select(LogPosition.Of).SequenceEqual(expected.Select(LogPosition.Of)), ExactPosition,
                $"{position} has other entries");
        }
        catch (UnusableBackupException refusal)
        {
            Require(holds: false, ExactPosition, refusal.Message);
        }
    }

    private void CheckTime(BackupCatalogue catalogue, DateTimeOffset time)
    {
        try
        {
            using MemoryDisk log = new(), snapshots = new();
            var restore = new TargetRestore(target, catalogue, new RestoreGoal.Time(time))
            {
                Settings = new() { SegmentBytes = world.Settings.Node.SegmentBytes },
            };
            var restored = restore.WriteTo(log, snapshots, new ServerId("check"), CancellationToken.None);
            Count(restored.Warnings.Count > 0 ? "times with a warning" : "times without a warning");
            foreach (var warning in restored.Warnings) CheckAdvice(catalogue, warning);
            Judge(restored, time);
        }
        catch (UnusableBackupException refusal) when (Says(refusal, "more than once"))
        {
            Count("times that the log has twice");
            var log = _committed.Select(one => one.Entry);
            Require(LogTimes.HasTwice(time, log, catalogue), Restorable, refusal.Message);
            CheckAdvice(catalogue, refusal.Message);
        }
        catch (Exception e) when (e is UnusableBackupException or UnusableLogException)
        {
            // The target damages uploads, which shows when they are read back.
            var mayBeDamaged = catalogue.Histories.Any(one => !one.FullBackups.All(one.IsVerified));
            Require(
                mayBeDamaged && (e is UnusableLogException || Says(e, "is damaged")), Restorable, e.Message);
        }

        static bool Says(Exception e, string text) => e.Message.Contains(text, StringComparison.Ordinal);
    }

    private void CheckAdvice(BackupCatalogue catalogue, string message)
    {
        Require(calendar.TimesWrong > 0, Restorable, $"all clocks are right, but: {message}");
        Require(Advised().IsMatch(message), ExactPosition, $"no position is named in: {message}");
        foreach (Match advised in Advised().Matches(message))
            CheckPosition(catalogue, BackupPosition.Parse(advised.Value)!, "advised");
    }

    // The truth is the committed log, and all pieces that were ever stored, also those that are merged now.
    private void Judge(RestoredGroup restored, DateTimeOffset time)
    {
        var (run, last) = (restored.Plan.Cut!.Run, restored.Last.Index);
        var (first, warns) = (run.FullBackups[0].Last.Index, restored.Warnings.Count > 0);
        var writes = _committed.Take((int)run.Last.Index.Value).Skip((int)first.Value)
            .Where(one => one.Entry.Time is not null)
            .Select(one => (one.Entry.Index, Time: one.Entry.Time!.Value, one.At)).ToList();
        var pieces = _stored.Keys.OfType<PieceName>()
            .Where(piece => piece.History == run.History && piece.Last.Index > first)
            .OrderBy(piece => piece.Last.Index).ThenBy(piece => piece.Time).ToList();
        var lost = writes.Where(write => write.Index > last).Select(write => write.Time).ToList();
        var facts = $"{BackupCatalogue.Text(time)} ends at {last}";

        var hasStep = Falls(writes.Select(write => write.Time)) || Falls(pieces.Select(piece => piece.Time));
        Require(warns || !hasStep, Warns, $"{facts} without a warning");
        Require(lost.TrueForAll(later => time - later <= Tolerance), Warns, $"{facts}, but comes again");
        Require(!writes.Exists(write => write.Index <= last && write.Time > time), Exact, $"{facts}: late");
        Require(lost is [] || lost[0] > time, Exact, $"{facts}: early");

        var isMisdated = writes.Exists(write => calendar.HasMisdated(write.Time, write.At))
            || _stored.Any(one => calendar.HasMisdated(one.Key.Time, one.Value));
        var due = new LogIndex(_committed.FindLastIndex(one => SimulatedClock.Epoch + one.At < time) + 1);
        Require(isMisdated || warns || last >= due, Exact, $"{facts}, but {due} was committed");
    }

    private void Count(string outcome) => Counts[outcome] = Counts.GetValueOrDefault(outcome) + 1;

    private void Require(bool holds, string promise, string facts)
    {
        if (holds) return;

        world.Violations.Require(holds, promise, $"{facts}; the target has {string.Join(' ', target.Names)}");
    }
}
