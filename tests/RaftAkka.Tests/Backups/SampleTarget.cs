using System.Text.RegularExpressions;
using RaftAkka.Backups;
using RaftAkka.Operations;
using RaftAkka.TestKit.Disks;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Backups;

/// <summary>A target with pieces of one log, in which entry N was written at second N.</summary>
internal sealed partial class SampleTarget
{
    public static readonly GroupName Group = new("raft");
    public static readonly HistoryId First = new(1, new FoundingId(0x7_0000_0001), new Term(1));
    public static readonly HistoryId Restored = new(2, First.Founding.Successor(9), new Term(5));

    private readonly Dictionary<int, LogEntry> _entries = [];

    public MemoryTarget Target { get; } = new();

    /// <summary>The history to which the next objects belong.</summary>
    public HistoryId History { get; set; } = First;

    /// <summary>The term of the next objects' entries.</summary>
    public long Term { get; set; } = 1;

    /// <summary>The payload of the next objects' entries.</summary>
    public byte Payload { get; set; }

    /// <summary>By how many seconds the clock is wrong that dates the next objects and entries.</summary>
    public int Offset { get; set; }

    /// <summary>What the next pieces say of forced recoveries.</summary>
    public TokenOffset Tokens { get; set; }

    public BackupCatalogue Catalogue => BackupCatalogue.Read(Target, Group, CancellationToken.None);

    public static DateTimeOffset At(int second) =>
        new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero).AddSeconds(second);

    public PieceName Piece(int after, int last, int? second = null)
    {
        var time = At((second ?? last) + Offset);
        var name = new PieceName(Group, History, new LogIndex(after), Entry(last).Id, time);
        var entries = LogSlice.Of([.. Enumerable.Range(after + 1, last - after).Select(Entry)]);
        var piece = new LogPiece(name, LogPosition.Of(Entry(after)), ["h:1"], entries) { Tokens = Tokens };
        Target[name.Path] = piece.Encode();
        return name;
    }

    public FullBackupName Full(int last, int? second = null, bool isVerified = true)
    {
        var name = new FullBackupName(Group, History, Entry(last).Id, At((second ?? last) + Offset));
        Target[name.Path] = new SampleBackups(Target) { State = [] }.SnapshotAt(name.Last);
        if (isVerified) Target[name.Verified.Path] = [];
        return name;
    }

    public long[] Read(RestorePlan plan) =>
        [.. new PlanReader(Target, plan).Read(CancellationToken.None).Select(entry => entry.Index.Value)];

    public RestoredGroup Restore(DateTimeOffset time) => Restore(new RestoreGoal.Time(time));

    public RestoredGroup Restore(RestoreGoal goal) =>
        new TargetRestore(Target, Catalogue, goal) { Settings = new() { SegmentBytes = 4096 } }
            .WriteTo(new MemoryDisk(), new MemoryDisk(), new("n1"), default);

    /// <summary>Restores each position in a message.</summary>
    /// <returns>The last index of each restore.</returns>
    public long[] FollowAdvice(string message) =>
    [
        .. Advised().Matches(message)
            .Select(advised => Restore(RestoreGoal.Position.Parse(advised.Value)!).Last.Index.Value),
    ];

    /// <summary>Fixes the term and time of entries, so that a later leader's pieces have the same.</summary>
    public void Commit(int after, int last)
    {
        for (var index = after + 1; index <= last; index++) _entries[index] = Entry(index);
    }

    /// <summary>A new leader writes for some seconds, with a piece of each second.</summary>
    public void Leads(int after, int last, int offset = 0)
    {
        Term++;
        Continues(after, last, offset);
    }

    /// <summary>The same for the present leader, whose clock may have been set.</summary>
    public void Continues(int after, int last, int offset = 0)
    {
        Offset = offset;
        Commit(after, last);
        for (var index = after; index < last; index++) Piece(index, index + 1);
    }

    [GeneratedRegex(@"(?<=--to )\S+@[0-9]+")]
    private static partial Regex Advised();

    private LogEntry Entry(int index) => _entries.GetValueOrDefault(index) ?? LogEntry.Create(
        new EntryId(new(Term), new(index)), EntryKind.Commands, [Payload], At(index + Offset));
}
