using RaftAkka.Backups;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Targets;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Workloads;

/// <summary>A known bug in the choice of a restore's objects.</summary>
internal interface IWrongRestore
{
    RestorePlan PlanFor(BackupCatalogue catalogue, DateTimeOffset moment);
}

/// <summary>
/// While the faults last, takes moments that the list or a status calls restorable, and compares the log that
/// a restore would write with the true times of the entries. It also judges the age of what is deleted.
/// </summary>
/// <param name="world">A world whose clocks run at the true rate.</param>
/// <param name="target">Its target.</param>
/// <param name="calendar">Its wrong calendar, which may never begin.</param>
/// <param name="dice">Chooses the moments.</param>
internal sealed class MomentChecks(World world, MemoryTarget target, WrongCalendar calendar, Dice dice)
{
    public const string Exact = "a restorable moment has exactly the writes before it";
    public const string Restorable = "a moment that is called restorable is restored";
    public const string Retained = "a full backup stays for the retention";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(400);

    private readonly List<(LogEntry Entry, TimeSpan At)> _committed = [];
    private readonly Dictionary<EntryId, TimeSpan> _created = [];
    private readonly Dictionary<BackupName, TimeSpan> _stored = [];
    private readonly List<DateTimeOffset> _ofStatus = [];
    private PieceName? _lastPiece;
    private bool _isMasked;
    private bool _isOver;

    public int Compared { get; private set; }

    private TimeSpan Now => world.Loop.Now;

    public void Begin()
    {
        world.Protocol.Created += entry => _created[entry.Id] = Now;
        world.Protocol.Committed += (_, entry, _) => _committed.Add((entry, Now));
        PlanNext();
    }

    /// <summary>Takes more moments, from the target as the faults have left it.</summary>
    public void End()
    {
        _isOver = true;
        Compare(moments: 20);
    }

    public void OnStored(string path)
    {
        if (BackupName.Parse(path) is not { } name || !_stored.TryAdd(name, Now)) return;
        if (name is not PieceName piece) return;

        // An outage that is about as long as the error leaves no step back in the log.
        var isSlow = calendar.Offset < TimeSpan.Zero;
        _isMasked |= _lastPiece is { } last && IsMisdated(last) != isSlow && IsMisdated(piece) == isSlow
            && last.Time - piece.Time <= ClockTrail.UploadMax;
        _lastPiece = piece;
    }

    public void OnDeleting(string path)
    {
        // A jump of less than a day within a term shows to no other process than the one that has jumped.
        if (BackupName.Parse(path) is not VerifiedName name || !_stored.TryGetValue(name, out var at)
            || (calendar.TimesWrong > 0 && calendar.Offset.Duration() <= ClockReadings.GapMax))
            return;

        var (age, node) = (Now - calendar.TrueTimeOf(name.Time, at), world.Settings.Node);
        world.Violations.Require(
            age >= node.BackupRetention - (2 * node.BackupInterval), Retained, $"{name} goes after {age}");
    }

    private void PlanNext() => world.Loop.Agenda.Plan(Now + dice.Exponential(Pause), null, () =>
    {
        if (_isOver || world.Violations.Any) return;

        Compare(moments: 2);
        if (dice.Pick([.. world.Servers]) is { IsUp: true } server)
            server.Ask(new AskStatus(world.Cluster, world.Group), answer =>
            {
                if (answer is ServerStatus { LastRestorable: { } moment }) _ofStatus.Add(moment);
            });
        PlanNext();
    });

    private void Compare(int moments)
    {
        var catalogue = new BackupCatalogue(world.Group, target.Names.Select(name => new TargetObject(name)));
        if (_isMasked || !IsAnchored(catalogue)) return;

        // A later step back may put a moment in doubt, and a short retention may let it expire.
        foreach (var moment in _ofStatus)
            Compare(catalogue, moment, mayBeGone: calendar.TimesWrong > 0 || moment < Oldest(catalogue));
        _ofStatus.Clear();

        // The range of a fast clock reaches into the future.
        var present = SimulatedClock.Epoch + Now;
        var ranges = catalogue.Ranges.Where(range => range.From <= present).ToList();
        for (var i = 0; i < moments && ranges.Count > 0; i++)
        {
            var range = dice.Pick(ranges);
            var length = (range.Until < present ? range.Until : present) - range.From;
            var percent = Math.Clamp(dice.Between(-5, 105), 0, 100);
            Compare(catalogue, range.From + (length * percent / 100), mayBeGone: false);
        }
    }

    private static DateTimeOffset Oldest(BackupCatalogue catalogue) =>
        catalogue.Ranges.Min(range => (DateTimeOffset?)range.From) ?? DateTimeOffset.MaxValue;

    // Once the readings before a fast clock have expired, nothing tells it from a right one.
    private bool IsAnchored(BackupCatalogue catalogue) => calendar.Offset < TimeSpan.Zero
        || !catalogue.Histories.SelectMany(history => history.FullBackups).Take(1).Any(IsMisdated);

    private bool IsMisdated(BackupName name) =>
        calendar.HasMisdated(name.Time, _stored.GetValueOrDefault(name, Now));

    private void Compare(BackupCatalogue catalogue, DateTimeOffset moment, bool mayBeGone)
    {
        RestorePlan? plan = null;
        try
        {
            plan = world.Settings.Break is IWrongRestore wrong
                ? wrong.PlanFor(catalogue, moment)
                : catalogue.PlansFor(moment)[0];
            var entries = BackupLog.Read(target, plan, CancellationToken.None);
            Judge(plan, entries.LastOrDefault()?.Index ?? plan.Full.Last.Index);
        }
        catch (UnusableBackupException refusal)
        {
            world.Violations.Require(mayBeGone && plan is null, Restorable, $"{refusal.Message}");
        }
    }

    private void Judge(RestorePlan plan, LogIndex last)
    {
        // Until its step back, a fast clock's jump looks like an outage.
        if (calendar.Offset > TimeSpan.Zero && plan.Cut!.Readings.Any(IsMisdated) && !_isOver) return;

        Compared++;
        var moment = plan.Moment - SimulatedClock.Epoch;
        var due = new LogIndex(_committed.FindLastIndex(one => one.At < moment) + 1);
        var tooLate = _committed.Take((int)last.Value).Select(one => one.Entry).FirstOrDefault(
            entry => entry.Time is { } time && calendar.TrueTimeOf(time, _created[entry.Id]) > moment);
        world.Violations.Require(
            last >= due && tooLate is null, Exact,
            $"{BackupCatalogue.Text(plan.Moment)} ends at {last}; committed {due}, too late {tooLate}; the "
            + $"target has {string.Join(' ', target.Names)}");
    }
}
