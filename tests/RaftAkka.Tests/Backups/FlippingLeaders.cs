using RaftAkka.Backups;
using RaftAkka.Server.Archiving;
using RaftAkka.Testing.Disks;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

/// <summary>
/// Leaders that back up their log as the shipper does, while one server's clock is set wrong and right again
/// at any step. Entries are committed a while after they were dated.
/// </summary>
internal sealed class FlippingLeaders
{
    private static readonly TimeSpan[] Errors =
        [TimeSpan.FromSeconds(20), TimeSpan.FromHours(1), TimeSpan.FromDays(30)];

    private readonly Random _random;
    private readonly TimeSpan _error;
    private readonly List<LogEntry> _log = [];
    private readonly List<(DateTimeOffset? Created, DateTimeOffset? Committed)> _truth = [];
    private readonly List<int> _mergeableAfter = [];
    private PieceTimes _times;
    private DateTimeOffset _shippedAt;
    private long _term = 1;
    private int _committed;
    private int _stored = 1;
    private bool _isWrong;
    private bool _doesThatServerLead = true;

    public FlippingLeaders(int seed)
    {
        _random = new Random(seed);
        _error = Errors[_random.Next(Errors.Length)] * (_random.Next(2) == 0 ? -1 : 1);
        _times = new PieceTimes(new Term(_term), Now, entries: []);
        Create();
        CommitAll();
        TakeFullBackup();
    }

    public MemoryTarget Target { get; } = new();

    public BackupCatalogue Catalogue => BackupCatalogue.Read(Target, Group, CancellationToken.None);

    /// <summary>The true time.</summary>
    public DateTimeOffset Now { get; private set; } = At(0);

    private EntryId NextId => new(new Term(_term), new LogIndex(_log.Count + 1));

    private DateTimeOffset Reading => _isWrong && _doesThatServerLead ? Now + _error : Now;

    /// <summary>The last entries that a right restore to a moment must have, and may have.</summary>
    public (int Least, int Most) RightEnds(DateTimeOffset moment) => (
        _truth.Count(entry => entry.Committed < moment),
        _truth.TakeWhile(entry => !(entry.Created > moment)).Count());

    public void Step()
    {
        Now += TimeSpan.FromMilliseconds(_random.Next(1, 100));
        switch (_random.Next(100))
        {
            case < 25: Create(); break;
            case < 50: CommitOne(); break;
            case < 75: Ship(whileWriting: _random.Next(3) == 0); break;
            case < 85: _isWrong = !_isWrong; break;
            case < 90: TakeFullBackup(); break;
            case < 97: Prune(); break;
            case < 99: Elect(); break;
            default: Outage(); break;
        }
    }

    public void SetClockRight()
    {
        _isWrong = false;
        for (var round = 0; round < 2; round++)
        {
            Now += TimeSpan.FromSeconds(1);
            Create();
            CommitAll();
            Ship();
        }
    }

    private void Create()
    {
        _log.Add(LogEntry.Create(NextId, EntryKind.Commands, [0], Reading));
        _truth.Add((Now, Committed: null));
    }

    // It has no time, and changes no state, so a restore may end on either side of it.
    private void CreateEmpty()
    {
        _log.Add(LogEntry.Create(NextId, EntryKind.NoOp, []));
        _truth.Add((Created: null, Committed: null));
    }

    private void CommitOne()
    {
        if (_committed == _log.Count) return;

        _truth[_committed] = (_truth[_committed].Created, Now);
        _committed++;
    }

    private void CommitAll()
    {
        while (_committed < _log.Count) CommitOne();
    }

    private void Elect()
    {
        (_term, _doesThatServerLead) = (_term + 1, _random.Next(2) == 0);
        CreateEmpty();
        CommitAll();
        var last = BackupLog.ReadPiece(Target, Catalogue.Head!.LastPiece!, CancellationToken.None);
        _times = new PieceTimes(last.End.Id.Term, last.Name.Time, last.Entries);
        _mergeableAfter.Clear();
    }

    // It is as long as the error, like that of a clock which stood still. If that clock dated the pieces on
    // one side of the outage, no time would step back, and nothing could tell.
    private void Outage()
    {
        SetClockRight();
        Now += _error.Duration();
        Elect();
        Ship();
    }

    private void TakeFullBackup()
    {
        var name = new FullBackupName(Group, First, _log[_committed - 1].Id, Reading);
        var isDatedBack = _shippedAt - name.Time > ClockReadings.Tolerance;
        _mergeableAfter.Clear();
        Now += TimeSpan.FromMilliseconds(_random.Next(20));
        if (_random.Next(2) == 0) CommitAll();
        Ship();
        if (isDatedBack) return;

        Target[name.Path] = [];
        Target[name.Verified.Path] = [];
    }

    private void Ship(bool whileWriting = false)
    {
        var began = Reading;
        if (whileWriting) WriteWhileConfirming();
        if (_stored == _committed && _times.NeedsEntry(began))
        {
            CreateEmpty();
            CommitOne();
        }

        do
        {
            var waiting = _log[_stored.._committed];
            (var count, _shippedAt) = _times.Next(waiting, began);
            Store(count, _shippedAt);
            _times.OnStored(_log[_stored - 1].Term, _shippedAt, waiting[..count]);
        }
        while (_stored < _committed || _shippedAt != began);
    }

    // The shipper begins again if its clock differs afterwards, but it cannot see one that has returned.
    private void WriteWhileConfirming()
    {
        var wasWrong = _isWrong;
        Now += TimeSpan.FromMilliseconds(_random.Next(1, 20));
        _isWrong = _random.Next(2) == 0;
        Create();
        CommitAll();
        _isWrong = wasWrong;
    }

    private void Store(int count, DateTimeOffset time)
    {
        if (count > 0) _mergeableAfter.Add(_stored);
        var after = _stored;
        if (count > 0 && _mergeableAfter.Count == 4)
        {
            after = _mergeableAfter[0];
            _mergeableAfter.RemoveRange(1, 3);
        }

        _stored += count;
        var name = new PieceName(Group, First, new LogIndex(after), _log[_stored - 1].Id, time);
        var entries = LogSlice.Of([.. _log[after.._stored]]);
        Target[name.Path] = new LogPiece(name, LogPosition.Of(_log[after - 1]), ["h:1"], entries).Encode();
    }

    private void Prune()
    {
        foreach (var piece in Retention.Covered(Catalogue)) Target.Delete(piece.Path, CancellationToken.None);
    }
}
