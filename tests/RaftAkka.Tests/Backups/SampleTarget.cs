using RaftAkka.Backups;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Backups;

/// <summary>A target with pieces of one log, in which entry N was written at second N.</summary>
internal sealed class SampleTarget
{
    public static readonly GroupName Group = new("raft");
    public static readonly HistoryId First = new(1, new FoundingId(0x7_0000_0001), new Term(1));
    public static readonly HistoryId Restored = new(2, First.Founding.Successor(9), new Term(5));

    public MemoryTarget Target { get; } = new();

    /// <summary>The history to which the next objects belong.</summary>
    public HistoryId History { get; set; } = First;

    /// <summary>The term of the next objects' entries.</summary>
    public long Term { get; set; } = 1;

    /// <summary>The payload of the next objects' entries.</summary>
    public byte Payload { get; set; }

    public BackupCatalogue Catalogue => BackupCatalogue.Read(Target, Group, CancellationToken.None);

    public static DateTimeOffset At(int second) =>
        new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero).AddSeconds(second);

    public PieceName Piece(int after, int last, int? second = null)
    {
        var name = new PieceName(Group, History, new LogIndex(after), Entry(last).Id, At(second ?? last));
        var entries = LogSlice.Of([.. Enumerable.Range(after + 1, last - after).Select(Entry)]);
        Target[name.Path] = new LogPiece(name, LogPosition.Of(Entry(after)), ["h:1"], entries).Encode();
        return name;
    }

    public FullBackupName Full(int last, int? second = null, bool isVerified = true)
    {
        var name = new FullBackupName(Group, History, Entry(last).Id, At(second ?? last));
        Target[name.Path] = [];
        if (isVerified) Target[name.Verified.Path] = [];
        return name;
    }

    public long[] Read(RestorePlan plan) =>
        [.. BackupLog.Read(Target, plan, CancellationToken.None).Select(entry => entry.Index.Value)];

    private LogEntry Entry(int index) =>
        LogEntry.Create(new EntryId(new(Term), new(index)), EntryKind.Commands, [Payload], At(index));
}
