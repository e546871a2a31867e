using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// The content of an event, which only clients write and read: its format, the timestamp, the writer, the
/// event adapter's manifest, in format 2 the headers, and then the value.
/// </summary>
internal readonly ref struct EventContent
{
    public long Ticks { get; private init; }

    public ReadOnlySpan<byte> Writer { get; private init; }

    public ReadOnlySpan<byte> AdapterManifest { get; private init; }

    /// <summary>Empty if the event has none.</summary>
    public ReadOnlySpan<byte> Headers { get; private init; }

    /// <summary>The serializer's id, its manifest, and the payload.</summary>
    public ReadOnlySpan<byte> Value { get; private init; }

    /// <summary>
    /// The maximum size that headers add to an event: their bytes, plus up to three for lengths.
    /// </summary>
    public static int BytesAddedBy(ReadOnlySpan<byte> headers) => headers.IsEmpty ? 0 : headers.Length + 3;

    /// <summary>Writes all fields that precede the value.</summary>
    public static Packer WriteStart(
        Packer to, long ticks, string writer, string adapterManifest, ReadOnlySpan<byte> headers)
    {
        to.Number(headers.IsEmpty ? EventEncoder.Format : EventEncoder.FormatWithHeaders);
        to.Number(ticks).Text(writer).Text(adapterManifest);
        return headers.IsEmpty ? to : to.Bytes(headers);
    }

    /// <exception cref="InvalidDataException">The bytes are damaged, or have a later format.</exception>
    public static EventContent Of(ReadOnlySpan<byte> content)
    {
        var fields = new Unpacker(content);
        var format = fields.Number();
        if (format is not (EventEncoder.Format or EventEncoder.FormatWithHeaders))
            throw new InvalidDataException($"It has format {format}: upgrade RaftAkka.Persistence.");

        return new EventContent
        {
            Ticks = fields.Number(),
            Writer = fields.Bytes(),
            AdapterManifest = fields.Bytes(),
            Headers = format == EventEncoder.FormatWithHeaders ? fields.Bytes() : [],
            Value = fields.Rest,
        };
    }
}
