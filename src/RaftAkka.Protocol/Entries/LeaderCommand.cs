using System.Buffers.Binary;

namespace RaftAkka.Protocol.Entries;

/// <summary>The kind of a <see cref="LeaderCommand"/>. The numbers are part of the format.</summary>
internal enum LeaderCommandKind : byte
{
    /// <summary>Limits the state's memory. The number is the limit in bytes.</summary>
    LimitMemory = 1,

    /// <summary>
    /// The cluster was recovered or restored, so clients may have seen revisions that the log has lost. The
    /// number is the leader's time in microseconds since 1970, or a value that a managed state derives from
    /// it.
    /// </summary>
    SkipRevisions = 2,

    /// <summary>
    /// A journal pauses its deliveries and projections, because the restore requested it. A restore appends
    /// this kind and the following ones to the restored log. Their number is 1.
    /// </summary>
    PauseRestored = 3,

    /// <summary>The same, because the journal was restored under another cluster id.</summary>
    PauseCopy = 4,

    /// <summary>A journal repeats an erasure that was made after the restore point.</summary>
    RepeatErase = 5,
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
    /// An optional second i64, written after a journal's forced recovery: the last offset that is known to
    /// have been committed.
    /// </summary>
    public long? CommittedOffset { get; init; }

    /// <summary>The rest of a <see cref="LeaderCommandKind.RepeatErase"/>, in the journal's format.</summary>
    public ReadOnlyMemory<byte> Data { get; init; }

    /// <summary>Whether a restore has written it. Only a journal has such commands.</summary>
    public bool IsFromRestore => Kind >= LeaderCommandKind.PauseRestored;

    /// <summary>What the state machine gets for the entry with this command.</summary>
    public CommittedCommand AsCommitted(LogEntry entry) => new(entry.Index, default, default, entry.Payload)
    {
        IsFromLeader = true,
        LossTime = Kind == LeaderCommandKind.SkipRevisions ? Number : null,
    };

    public byte[] Encode()
    {
        var bytes = new byte[Bytes + (CommittedOffset is null ? Data.Length : sizeof(long))];
        Data.Span.CopyTo(bytes.AsSpan(Bytes));
        bytes[0] = (byte)Kind;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), Math.Clamp(Number, 1, NumberMax));
        if (CommittedOffset is { } end) BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(Bytes), end);
        return bytes;
    }

    /// <returns>Null unless the bytes are exactly one valid command.</returns>
    public static LeaderCommand? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < Bytes || !Enum.IsDefined((LeaderCommandKind)bytes[0])) return null;

        var number = BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]);
        if (number is <= 0 or > NumberMax) return null;

        var command = new LeaderCommand((LeaderCommandKind)bytes[0], number);
        var rest = bytes[Bytes..];
        if (command.Kind == LeaderCommandKind.RepeatErase) return command with { Data = rest.ToArray() };

        return rest.Length switch
        {
            0 => command,
            sizeof(long) => command with { CommittedOffset = BinaryPrimitives.ReadInt64LittleEndian(rest) },
            _ => null,
        };
    }
}
