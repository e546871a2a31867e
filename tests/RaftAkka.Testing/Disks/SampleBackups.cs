#pragma warning disable IDE0005 // The tool's tests compile this file, too, and have global using lines.
using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Snapshots;
using RaftAkka.Targets;

namespace RaftAkka.Testing.Disks;

/// <summary>
/// Writes one history of the cluster "shop" into a target. Entry N has the time <see cref="At"/>(N). Entry 25
/// begins term 2 with a configuration.
/// </summary>
internal sealed class SampleBackups(IBackupTarget target, string group = "raft")
{
    public const int ConfigurationIndex = 25;

    public static readonly ClusterId Cluster = new("shop");

    public HistoryId History { get; init; } = new(1, new FoundingId(0x1234_0000_0001), new Term(1));

    /// <summary>The machine's state in the full backups.</summary>
    public byte[] State { get; init; } = new byte[100_000];

    /// <summary>Where the pieces say that the only member is.</summary>
    public string Address { get; init; } = "127.0.0.1:1";

    public static DateTimeOffset At(int second) =>
        new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero).AddSeconds(second);

    public static EntryId Id(int index) =>
        new(new Term(index < ConfigurationIndex ? 1 : 2), new LogIndex(index));

    public static LogEntry Entry(int index) => index == ConfigurationIndex
        ? LogEntry.Create(Id(index), EntryKind.Configuration, OldMembers())
        : LogEntry.Create(Id(index), EntryKind.Commands, [(byte)index], At(index));

    /// <summary>Full backups at 10 and 20, and the log up to 40 in pieces of ten.</summary>
    public SampleBackups WriteAll()
    {
        foreach (var index in (int[])[10, 20]) WriteFull(index);
        foreach (var after in (int[])[0, 10, 20, 30])
        {
            var entries = LogSlice.Of([.. Enumerable.Range(after + 1, 10).Select(Entry)]);
            var piece = new LogPiece(PieceAfter(after), new LogPosition(Id(after), 0), [Address], entries);
            target.Put(piece.Name.Path, piece.Encode(), default);
        }

        return this;
    }

    public void WriteFull(int index) => target.Put(Full(index), SnapshotAt(Id(index)), default);

    public string Full(int index) =>
        new FullBackupName(new GroupName(group), History, Id(index), At(index)).Path;

    public string Piece(int after) => PieceAfter(after).Path;

    /// <summary>Flips a bit in the middle of an object.</summary>
    public void Damage(string name)
    {
        var bytes = target.Get(name, default);
        bytes[bytes.Length / 2] ^= 1;
        target.Put(name, bytes, default);
    }

    private static byte[] OldMembers() =>
        ConfigurationCodec.Encode(Configuration.Of([new Member(new ServerId("old"), "127.0.0.1:1")]));

    private PieceName PieceAfter(int after) =>
        new(new GroupName(group), History, new LogIndex(after), Id(after + 10), At(after + 10));

    /// <summary>The bytes of a full backup.</summary>
    public byte[] SnapshotAt(EntryId last)
    {
        using var bytes = new MemoryStream();
        var head = new SnapshotHead(last, OldMembers());
        var encoder =
            new SnapshotEncoder(new SnapshotFileHeader(Cluster, new GroupName(group), head), bytes.Write);
        using (var sessions = encoder.Begin(SnapshotSection.Sessions)) sessions.Write([1, 2, 3]);
        using (var machine = encoder.Begin(SnapshotSection.Machine)) machine.Write(State);
        encoder.Finish();
        return bytes.ToArray();
    }
}
