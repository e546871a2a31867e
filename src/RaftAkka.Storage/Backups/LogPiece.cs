using System.Buffers.Binary;
using System.Text;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Backups;

/// <summary>
/// An entry with its record's checksum. After a recovery or a rollback, two different entries can have the
/// same term and index.
/// </summary>
/// <param name="Id">The entry.</param>
/// <param name="Checksum">The checksum; 0 if the entry was only known from a snapshot.</param>
internal readonly record struct LogPosition(EntryId Id, uint Checksum)
{
    public static LogPosition Of(LogEntry entry) =>
        new(entry.Id, BinaryPrimitives.ReadUInt32LittleEndian(entry.Record.Span[sizeof(uint)..]));

    /// <summary>Whether both are the same entry, as far as that is known.</summary>
    public bool Matches(LogPosition other) =>
        Id == other.Id && (Checksum == other.Checksum || Checksum == 0 || other.Checksum == 0);
}

/// <summary>
/// Committed entries in a backup target. Numbers are little-endian, and a text is UTF-8 after its length in
/// bytes (7 bits a byte):
/// <code>
/// "RaftPlog"
/// u32   version of this format: 1
/// text  the object's name
/// i64   term of the entry before the first
/// u32   checksum of that entry's record, or 0
/// i64   the cluster's <see cref="TokenOffset"/>
/// u8    number of addresses, then a text for each
///       the records, as in <see cref="RecordCodec"/>
/// u32   CRC-32C of all before
/// </code>
/// </summary>
/// <param name="Name">The object's name.</param>
/// <param name="After">The entry before the first one.</param>
/// <param name="Addresses">
/// Where the cluster's members were. A copy at other addresses is no successor.
/// </param>
/// <param name="Entries">The entries; may be empty.</param>
internal sealed record LogPiece(
    PieceName Name, LogPosition After, IReadOnlyList<string> Addresses, LogSlice Entries)
{
    private const uint Version = 1;

    /// <summary>Each recovery raises it. Only after a later one may the log lack these entries.</summary>
    public TokenOffset Tokens { get; init; }

    public LogPosition End => Entries.IsEmpty ? After : LogPosition.Of(Entries.Last);

    /// <summary>
    /// Whether servers at these addresses may succeed the piece's cluster. An embedded server has no address,
    /// and may become the first server of a cluster.
    /// </summary>
    public bool AdmitsSuccessorAt(IEnumerable<string> addresses) =>
        Addresses is [Protocol.Membership.Addresses.Placeholder] || Addresses.Intersect(addresses).Any();

    private static ReadOnlySpan<byte> Magic => "RaftPlog"u8;

    /// <exception cref="UnusableBackupException">The bytes are not this piece.</exception>
    public static LogPiece Decode(PieceName name, byte[] bytes)
    {
        var end = bytes.Length - sizeof(uint);
        if (end < Magic.Length + sizeof(uint) || !bytes.AsSpan().StartsWith(Magic))
            throw Damaged(name, "it does not begin as a piece of a log");

        var stated = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(end));
        if (Crc32C.Compute(bytes.AsSpan(0, end)) != stated) throw Damaged(name, "its checksum is wrong");

        using var reader = new BinaryReader(new MemoryStream(bytes, 0, end) { Position = Magic.Length });
        if (reader.ReadUInt32() is not Version and var version)
            throw new UnusableBackupException(
                $"The object {name} has format version {version}, and this program reads {Version}. Use the "
                + "version that wrote it, or a later one.");

        try
        {
            return ReadContent(name, reader, bytes.AsMemory(0, end));
        }
        catch (Exception e) when (e is IOException or FormatException or ArgumentException)
        {
            throw Damaged(name, "its header is invalid");
        }
    }

    public byte[] Encode()
    {
        using var header = new MemoryStream();
        using (var writer = new BinaryWriter(header, Encoding.UTF8, leaveOpen: true))
        {
            writer.Write(Magic);
            writer.Write(Version);
            writer.Write(Name.Path);
            writer.Write(After.Id.Term.Value);
            writer.Write(After.Checksum);
            writer.Write(Tokens.Value);
            writer.Write(checked((byte)Addresses.Count));
            foreach (var address in Addresses) writer.Write(address);
        }

        var end = (int)header.Length + Entries.RecordBytes;
        var bytes = new byte[end + sizeof(uint)];
        header.ToArray().CopyTo(bytes, 0);
        Entries.CopyRecordsTo(bytes.AsSpan((int)header.Length));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(end), Crc32C.Compute(bytes.AsSpan(0, end)));
        return bytes;
    }

    private static LogPiece ReadContent(PieceName name, BinaryReader reader, ReadOnlyMemory<byte> bytes)
    {
        if (reader.ReadString() is var written && written != name.Path)
            throw Damaged(name, $"it was written as {written}");

        var after =
            new LogPosition(new EntryId(new Term(reader.ReadInt64()), name.After), reader.ReadUInt32());
        var tokens = new TokenOffset(reader.ReadInt64());
        var addresses = new string[reader.ReadByte()];
        for (var i = 0; i < addresses.Length; i++) addresses[i] = reader.ReadString();
        if (!LogSlice.TryDecode(bytes[(int)reader.BaseStream.Position..], out var entries))
            throw Damaged(name, "it has an invalid record, or one of a later release");

        var piece = new LogPiece(name, after, addresses, entries) { Tokens = tokens };
        return piece.End.Id == name.Last && entries.Count == name.Last.Index.Value - name.After.Value
            ? piece
            : throw Damaged(name, $"it has the entries {entries}");
    }

    private static UnusableBackupException Damaged(PieceName name, string facts) =>
        new($"The object {name} is damaged: {facts}.");
}
