using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Protocol.Entries;

/// <summary>
/// One entry of the replicated log, with the bytes of its record. The record is encoded once, when the entry
/// is created, and is the same on the wire and on every server's disk, including the checksum (see <see
/// cref="RecordCodec"/>).
/// </summary>
internal sealed class LogEntry
{
    private readonly int _payloadOffset;

    private LogEntry(RecordHeader header, ReadOnlyMemory<byte> record) =>
        (Id, Kind, Time, Record, _payloadOffset) = (header.Id, (EntryKind)header.Kind, header.Time, record, header.PayloadOffset);

    /// <summary>The entry's term and index.</summary>
    public EntryId Id { get; }

    /// <summary>The term in which a leader created the entry.</summary>
    public Term Term => Id.Term;

    /// <summary>The entry's position in the log.</summary>
    public LogIndex Index => Id.Index;

    /// <summary>The entry's kind.</summary>
    public EntryKind Kind { get; }

    /// <summary>
    /// The time at which a leader created the entry, in UTC, by the leader's clock. Only commands and clock
    /// ticks have a time, unless they were logged by a release that recorded none.
    /// </summary>
    public DateTimeOffset? Time { get; }

    /// <summary>The entry's content, whose meaning depends on <see cref="Kind"/>.</summary>
    public ReadOnlyMemory<byte> Payload => Record[_payloadOffset..];

    /// <summary>The whole record: header, checksum and payload.</summary>
    public ReadOnlyMemory<byte> Record { get; }

    /// <summary>Creates an entry and encodes its record.</summary>
    /// <param name="id">The entry's term and index.</param>
    /// <param name="kind">The entry's kind.</param>
    /// <param name="payload">The entry's content.</param>
    /// <param name="time">The entry's time; null for none. Fractions of milliseconds are truncated.</param>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The payload is larger than <see cref="RecordCodec.PayloadBytesMax"/>.
    /// </exception>
    public static LogEntry Create(EntryId id, EntryKind kind, ReadOnlySpan<byte> payload, DateTimeOffset? time = null)
    {
        var record = RecordCodec.Encode(id, (byte)kind, payload, time);

        // Use the truncated time that other servers will decode, so that all state machines get the same
        // value.
        RecordCodec.TryReadTime(record, out var recorded);
        return new LogEntry(new RecordHeader(id, (byte)kind, record.Length) { Time = recorded }, record);
    }

    /// <summary>
    /// Decodes the entry at the start of <paramref name="bytes"/>, and verifies its checksum and kind.
    /// </summary>
    /// <returns>Whether it is a valid entry of a known kind.</returns>
    public static bool TryDecode(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out LogEntry? entry)
    {
        entry = null;
        if (!RecordCodec.TryReadHeader(bytes.Span, out var header)) return false;
        if (!Enum.IsDefined((EntryKind)header.Kind) || header.Id.Index < new LogIndex(1)) return false;

        entry = new LogEntry(header, bytes[..header.RecordBytes]);
        return true;
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Id} {Kind}";
}
