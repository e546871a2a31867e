using Akka.Actor;
using Akka.Event;
using RaftAkka.Backups;
using RaftAkka.Server.Archiving;
using RaftAkka.Settings;

namespace RaftAkka.Tests.Backups;

/// <summary>A log that the real writers of pieces copy to a target, one leader after another.</summary>
internal sealed class ShippedLog
{
    private static readonly RaftNodeSettings Settings = new()
    {
        Cluster = new("shop"),
        Server = new("n1"),
        Members = [new(new("n1"), "h:1")],
        DataDirectory = "data",
    };

    private readonly ArchivingContext _context;
    private readonly List<LogEntry> _entries = [];
    private PieceWriter _writer;
    private long _term = 1;
    private int _stored = 1;

    public ShippedLog()
    {
        _context = new(Settings, Sample.Target, Health: null!, ActorRefs.Nobody, NoLogger.Instance, default);
        AddNoOp();
        _writer = new PieceWriter(_context, SampleTarget.First, LogPosition.Of(_entries[0]), Now);
        Ship();
        Sample.Full(last: 1, second: 0);
    }

    public SampleTarget Sample { get; } = new();

    /// <summary>What the leader's clock shows.</summary>
    public int Second { get; set; }

    public IEnumerable<LogEntry> Writes => _entries.Where(entry => entry.Time is not null);

    private DateTimeOffset Now => SampleTarget.At(Second);

    private EntryId NextId => new(new Term(_term), new LogIndex(_entries.Count + 1));

    /// <summary>Writes, pieces, full backups and elections, while the clock jumps by such seconds.</summary>
    public static ShippedLog OfSeed(int seed, int[] jumps)
    {
        var (log, random) = (new ShippedLog(), new Random(seed));
        Action[] events =
        [
            log.Write,
            log.Write,
            () => log.Ship(),
            log.ShipNothing,
            () => log.BackUp(),
            () => log.Second += jumps[random.Next(jumps.Length)],
            () =>
            {
                // A leader stores nothing before it has committed an entry of its term.
                log.ChangeLeader();
                log.Ship();
            },
        ];
        for (var i = 0; i < 40; i++)
        {
            log.Second += random.Next(2);
            events[random.Next(events.Length)]();
        }

        log.Ship();
        return log;
    }

    public void Write() => _entries.Add(LogEntry.Create(NextId, EntryKind.Commands, [0], Now));

    /// <summary>Commits and stores all entries.</summary>
    public PieceName Ship()
    {
        if (_stored == _entries.Count && _writer.NeedsEntry(Now)) AddNoOp();
        return ShipThrough(_entries.Count);
    }

    /// <summary>Stores a piece while the new entries still wait for their commit.</summary>
    public void ShipNothing()
    {
        if (!_writer.NeedsEntry(Now)) ShipThrough(_stored);
    }

    /// <summary>Stores all entries, and a full backup with the time of their piece.</summary>
    public FullBackupName BackUp()
    {
        Ship();
        Sample.Term = _term;
        return Sample.Full(_stored, Second);
    }

    /// <summary>The next leader knows only the log and the target.</summary>
    public void ChangeLeader()
    {
        _term++;
        AddNoOp();
        var end = new TargetSuccession(_context).Read(StateAt(_entries.Count));
        Assert.True(end.IsWhole);
        _writer = new PieceWriter(_context, end.Head!, end.Piece!);
    }

    private void AddNoOp() => _entries.Add(LogEntry.Create(NextId, EntryKind.NoOp, []));

    private PieceName ShipThrough(int commit)
    {
        var piece = _writer.Append(_entries[_stored..commit], Now, StateAt(commit));
        _stored = commit;
        return piece;
    }

    private CommitState StateAt(int commit) =>
        new(new Term(_term), SampleTarget.First.Founding, EntryId.Zero, _entries[commit - 1].Id)
        {
            Addresses = ["h:1"],
            Last = _entries[^1].Id,
            Clock = Now,
        };
}
