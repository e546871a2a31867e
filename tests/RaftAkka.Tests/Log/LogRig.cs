using RaftAkka.Log;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests.Log;

/// <summary>A journal on a <see cref="MemoryDisk"/>, with a model of its expected contents.</summary>
/// <param name="segmentBytes">The length of a segment.</param>
/// <param name="keepsHistory">Whether the model remembers every state.</param>
/// <param name="markKey">Every segment's mark key; 0 writes segments of version 1, which have none.</param>
internal sealed class LogRig(int segmentBytes, bool keepsHistory = false, long markKey = LogRig.MarkKey)
{
    public const long MarkKey = 0x1122_3344_5566_7788;

    public static readonly LogIdentity Ann =
        new(new ClusterId("cluster"), new GroupName("raft"), new ServerId("ann"));

    private readonly LogSettings _settings = new() { SegmentBytes = segmentBytes, DrawMarkKey = () => markKey };
    private WriteQueue _queue = new();
    private WriteTicket _ticket;
    private SegmentedLog? _journal;

    public MemoryDisk Disk { get; set; } = new();

    public LogModel Model { get; } = new(keepsHistory);

    public SegmentedLog SegmentedLog => _journal ?? throw new InvalidOperationException("not open");

    /// <summary>Opens the log: it must hold everything that was acknowledged.</summary>
    public void Open()
    {
        _queue = new WriteQueue();
        _journal = SegmentedLog.Open(Disk, Ann, _settings);
        Model.ShouldHaveRecoveredTo(_journal);
    }

    public void Submit(HardState? state, params LogEntry[] entries)
    {
        _ticket = _ticket.Next;
        var write = new WriteLog(_ticket, state, LogSlice.Of(entries));
        Model.Submit(write);
        _queue.Add(write);
    }

    public void SubmitBase(long index, long term)
    {
        _ticket = _ticket.Next;
        var compact = new CompactLog(_ticket, new EntryId(new Term(term), new LogIndex(index)));
        Model.Submit(compact);
        _queue.Add(compact, SegmentedLog.Contents);
    }

    public void Compact(long index, long term)
    {
        SubmitBase(index, term);
        if (!Flush()) throw new InvalidOperationException("no space");
    }

    /// <summary>Deletes all segments that are not needed.</summary>
    public void DeleteUnneeded()
    {
        while (SegmentedLog.HasObsoleteSegments) SegmentedLog.DeleteOldest(isSpaceNeeded: false);
    }

    /// <summary>Reacts to a full disk as the log does.</summary>
    public void FreeSpace()
    {
        try
        {
            _queue.CompactAhead(SegmentedLog);
            Model.SubmitAhead(SegmentedLog.Contents.Base);
            SegmentedLog.Sync();
            Model.ShouldBeDurable(SegmentedLog);
            DeleteUnneeded();
        }
        catch (DiskException e) when (e.IsTemporary)
        {
            // The next attempt continues where this one stopped.
        }
    }

    /// <summary>Writes all that was submitted, and acknowledges it unless there is no space.</summary>
    public bool Flush()
    {
        try
        {
            _queue.WriteTo(SegmentedLog);
        }
        catch (DiskException e) when (e.IsTemporary)
        {
            return false;
        }

        Model.Acknowledge();
        return true;
    }

    public void Write(HardState? state, params LogEntry[] entries)
    {
        Submit(state, entries);
        if (!Flush()) throw new InvalidOperationException("no space");
    }

    /// <summary>Writes entries one at a time.</summary>
    public void WriteEach(IEnumerable<LogEntry> entries)
    {
        foreach (var entry in entries) Write(null, entry);
    }

    public void Reopen()
    {
        SegmentedLog.Finish();
        Disk = Disk.AfterKill();
        Open();
    }

    public void LosePower(Random random)
    {
        Disk = Disk.AfterPowerLoss(random);
        Open();
    }

    public static LogEntry Entry(long index, long term, int payloadBytes = 10, byte fill = 7)
    {
        var payload = new byte[payloadBytes];
        payload.AsSpan().Fill(fill);
        var kind = index % 5 == 0 ? EntryKind.Configuration : EntryKind.Commands;   // Recovery distinguishes this case.
        return LogEntry.Create(new EntryId(new Term(term), new LogIndex(index)), kind, payload);
    }

    public static HardState State(long term, string? vote = null) =>
        new(new Term(term), vote is null ? null : new ServerId(vote));
}
