namespace RaftAkka.Persistence.Wire;

/// <summary>
/// The answer to a <see cref="CallKind.LoadSnapshot"/> whose <c>Upload</c> asks for more than the snapshot.
/// Servers of 0.2.0 ignore that field, and only send the record. The offset has all bits inverted, because no
/// record begins with a negative number.
/// </summary>
/// <param name="LastOffset">The offset of the journal's last event; null from a server of 0.2.0.</param>
/// <param name="Events">The first <see cref="Page"/> after the snapshot, of the same state; or empty.</param>
/// <param name="Record">A <see cref="SnapshotHeader"/> and the last bytes; empty if none matches.</param>
internal readonly record struct LoadedSnapshot(
    long? LastOffset, ReadOnlyMemory<byte> Events, ReadOnlyMemory<byte> Record)
{
    /// <summary>The <c>Upload</c> that asks for the offset.</summary>
    public const long WithOffset = 1;

    /// <summary>The <c>Upload</c> that asks for the events, too. The server may leave them out.</summary>
    public const long WithEvents = 2;

    public static byte[] Encode(long lastOffset, ReadOnlySpan<byte> events, ReadOnlySpan<byte> record)
    {
        using var fields = new Packer();
        return [.. fields.Number(~lastOffset).Number(events.Length).Written, .. events, .. record];
    }

    public static LoadedSnapshot Decode(ReadOnlyMemory<byte> bytes)
    {
        var fields = new Unpacker(bytes.Span);
        if (!fields.HasMore || ~fields.SignedNumber() is not (>= 0 and var offset))
            return new(null, default, bytes);

        var (length, end) = (fields.Bytes().Length, bytes.Length - fields.Rest.Length);
        return new(offset, bytes[(end - length)..end], bytes[end..]);
    }
}
