using System.Buffers.Binary;

namespace RaftAkka.Protocol.Entries;

/// <summary>The kind of a <see cref="LeaderCommand"/>. The numbers are part of the format.</summary>
internal enum LeaderCommandKind : byte
{
    /// <summary>The state may take so many bytes of memory.</summary>
    LimitMemory = 1,

    /// <summary>
    /// The cluster was recovered or restored, so clients may have seen revisions that the log has lost. The
    /// number is the leader's time in microseconds since 1970, or what a managed state makes of it.
    /// </summary>
    SkipRevisions = 2,
}

/// <summary>
/// The payload of an entry of kind <see cref="EntryKind.LeaderCommand"/>: u8 kind, and a little-endian i64.
/// It carries a fact that only the leader knows, so that all servers act on the same one.
/// </summary>
internal readonly record struct LeaderCommand(LeaderCommandKind Kind, long Number)
{
    /// <summary>Small enough that sums do not overflow.</summary>
    public const long NumberMax = 1L << 60;

    private const int Bytes = 1 + sizeof(long);

    /// <summary>
    /// After the recovery of a journal, another i64: its last offset that is known to have been committed.
    /// </summary>
    public long? CommittedOffset { get; init; }

    public byte[] Encode()
    {
        var bytes = new byte[Bytes + (CommittedOffset is null ? 0 : sizeof(long))];
        bytes[0] = (byte)Kind;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), Math.Clamp(Number, 1, NumberMax));
        if (CommittedOffset is { } end) BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(Bytes), end);
        return bytes;
    }

    /// <returns>Null unless the bytes are exactly one valid command.</returns>
    public static LeaderCommand? Decode(ReadOnlySpan<byte> bytes) =>
        (bytes.Length is Bytes or Bytes + sizeof(long)) && Enum.IsDefined((LeaderCommandKind)bytes[0])
        && BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]) is > 0 and <= NumberMax and var number
            ? new LeaderCommand((LeaderCommandKind)bytes[0], number)
            {
                CommittedOffset =
                    bytes.Length > Bytes ? BinaryPrimitives.ReadInt64LittleEndian(bytes[Bytes..]) : null,
            }
            : null;
}
