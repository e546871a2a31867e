using System.Buffers.Binary;
using System.Text;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Snapshots;

/// <summary>
/// The header of a snapshot file. In version 2, the state machine's section is a
/// <see cref="CheckpointManifest"/>, and the file is only sent to another server together with the
/// checkpoint's files. The size of the fixed header (192 bytes) and the offsets of magic, version and
/// checksum are the same in every version, so that an unknown version can be distinguished from damage. The
/// file contains no server id, because it is sent to other servers.
/// All numbers are little-endian:
/// <code>
/// header
/// offset  0  8    "RaftSnap"
///         8  u32  version of the file format: 2 with a checkpoint, otherwise 1
///        12  u32  CRC-32C of everything else in the first 192 bytes: 0..11 and 16..191
///        16  i64  term of the last entry in the snapshot
///        24  i64  index of that entry
///        32  u32  length of the configuration
///        36  u32  CRC-32C of the configuration
///        40  u8   length of the cluster's name, then the name (64 bytes, filled with zeros)
///       105  u8   the same for the group
///       170  i64  size of the checkpoint
///       178  u8   the <see cref="StateKind"/>; releases before 0.5.0 write 0, and ignore it
///       179  i64  a journal's last offset plus 1; 0 if there is none
///       187  u32  cancels the bytes 178..186 out of every CRC-32C that covers them
///       191       zero
///       192       the configuration
///
/// blocks, first those of the sessions, then those of the state machine; each
/// offset  0  u32  CRC-32C of everything else in the block
///         4  u32  number of the block in the file, from 0
///         8  u32  section: 1 sessions, 2 machine, 3 totals
///        12  u32  length of the content, 1 to 65520
///        16       content
///
/// end
///        one block of section 3, with the number of bytes in the sections 1 and 2: i64, i64
///        u32  CRC-32C of all before
/// </code>
/// </summary>
internal sealed record SnapshotFileHeader(ClusterId Cluster, GroupName Group, SnapshotHead Head)
{
    public const uint Version = 1;
    public const uint CheckpointVersion = 2;
    public const int FixedBytes = 192;

    private const int NameBytes = 65;
    private const int CheckpointOffset = 170;
    private const int LabelOffset = 178;
    private const int LabelBytes = 9;

    private static ReadOnlySpan<byte> Magic => "RaftSnap"u8;

    /// <summary>The offset of the first block.</summary>
    public int Bytes => FixedBytes + Head.Configuration.Length;

    public byte[] Encode()
    {
        var bytes = new byte[Bytes];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(8), Head.CheckpointBytes is null ? Version : CheckpointVersion);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(CheckpointOffset), Head.CheckpointBytes ?? 0);
        WriteLabel(bytes.AsSpan(LabelOffset), Head.Label);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(16), Head.Last.Term.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(24), Head.Last.Index.Value);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(32), Head.Configuration.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(36), Crc32C.Compute(Head.Configuration.Span));
        WriteName(bytes.AsSpan(40), Cluster.Value);
        WriteName(bytes.AsSpan(40 + NameBytes), Group.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(12), Checksum(bytes));
        Head.Configuration.Span.CopyTo(bytes.AsSpan(FixedBytes));
        return bytes;
    }

    /// <summary>Reads the header of a file. Every length is compared with the file's before it is used.</summary>
    /// <exception cref="DamagedSnapshotException">The header is damaged.</exception>
    /// <exception cref="UnusableLogException">The file has another version.</exception>
    public static SnapshotFileHeader Read(IDiskFile file, SnapshotFileErrors errors)
    {
        var bytes = new byte[FixedBytes];
        if (file.Read(0, bytes) < FixedBytes) throw errors.Damaged(0, "it ends within its header");
        if (!bytes.AsSpan().StartsWith(Magic)) throw errors.Damaged(0, "it does not start like a snapshot");
        Compare(BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(12)), Checksum(bytes), 0, "header");

        var version = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(8));
        if (version is not (Version or CheckpointVersion)) throw errors.UnknownVersion(version);

        var length = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(32));
        if (length > RecordCodec.PayloadBytesMax || length > file.Length - FixedBytes)
            throw errors.Damaged(32, $"its configuration has {length} bytes");
        var configuration = new byte[length];
        if (file.Read(FixedBytes, configuration) < length) throw errors.Damaged(32, "it ends within its configuration");
        Compare(BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(36)), Crc32C.Compute(configuration), FixedBytes,
            "configuration");

        try
        {
            return new SnapshotFileHeader(
                new ClusterId(ReadName(bytes.AsSpan(40))),
                new GroupName(ReadName(bytes.AsSpan(40 + NameBytes))),
                new SnapshotHead(
                    new EntryId(
                        new Term(BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(16))),
                        new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(24)))),
                    configuration)
                {
                    CheckpointBytes = version == CheckpointVersion
                        ? BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(CheckpointOffset))
                        : null,
                    Label = ReadLabel(bytes.AsSpan(LabelOffset)),
                });
        }
        catch (ArgumentException e)
        {
            throw errors.Damaged(40, e.Message);   // The checksum is correct, but a name is invalid.
        }

        void Compare(uint stated, uint actual, long at, string what)
        {
            if (stated != actual) throw errors.Damaged(at, $"its {what} has checksum {actual:x8}, expected {stated:x8}");
        }
    }

    /// <summary>The cluster in the first <see cref="FixedBytes"/> of a file; null if they are damaged.</summary>
    public static ClusterId? ClusterIn(ReadOnlySpan<byte> start) =>
        start.StartsWith(Magic) && BinaryPrimitives.ReadUInt32LittleEndian(start[12..]) == Checksum(start)
        && start[40] < NameBytes && ReadName(start[40..]) is var name && Names.IsValid(name)
            ? new ClusterId(name)
            : null;

    /// <summary>The kind in the first <see cref="FixedBytes"/> of a file; unknown after damage.</summary>
    public static StateKind KindIn(ReadOnlySpan<byte> start) =>
        ClusterIn(start) is null ? StateKind.Unknown : ReadLabel(start[LabelOffset..]).Kind;

    // Earlier releases verify a file by encoding its header again, without the label, so the label must not
    // change the file's checksum. A CRC is linear: if the label is followed by its own contribution to the
    // CRC, the two together have the same effect as zeros. Damage to those bytes still changes the CRC.
    private static void WriteLabel(Span<byte> place, StateLabel label)
    {
        var ofZeros = Crc32C.Compute(place[..LabelBytes]);
        place[0] = label.Kind.Number;
        BinaryPrimitives.WriteInt64LittleEndian(place[1..], (label.LastOffset + 1) ?? 0);
        var share = Crc32C.Compute(place[..LabelBytes]) ^ ofZeros;
        BinaryPrimitives.WriteUInt32LittleEndian(place[LabelBytes..], share);
    }

    private static StateLabel ReadLabel(ReadOnlySpan<byte> place) => new(
        new StateKind(place[0]),
        BinaryPrimitives.ReadInt64LittleEndian(place[1..]) is > 0 and var stored ? stored - 1 : null);

    private static void WriteName(Span<byte> place, string name) =>
        place[0] = (byte)Encoding.ASCII.GetBytes(name, place[1..]);

    private static string ReadName(ReadOnlySpan<byte> place) => Encoding.ASCII.GetString(place.Slice(1, place[0]));

    private static uint Checksum(ReadOnlySpan<byte> header) => Crc32C.Compute(header[..12], header[16..FixedBytes]);
}
