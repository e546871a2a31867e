namespace RaftAkka.Persistence.Wire;

/// <summary>How a request ended. The numbers are part of the format.</summary>
internal enum Status
{
    Done = 0,

    /// <summary>The step is done, and another request must continue it.</summary>
    More = 1,

    /// <summary>Another writer has stored events, and nothing was written.</summary>
    Conflict = 2,

    /// <summary>The upload has expired, or the snapshot is deleted or replaced.</summary>
    Gone = 3,

    /// <summary>
    /// The journal has had a loss since the <see cref="KnownOffset"/>, and nothing was done. The value is the
    /// id's highest sequence number that survived, and the count is the last offset now.
    /// </summary>
    Outdated = 4,

    /// <summary>As <see cref="Outdated"/>, but the id was erased.</summary>
    Erased = 5,

    /// <summary>No node has had the recipients of the queue in the data, and nothing was done.</summary>
    UnknownRecipient = 16,

    /// <summary>The queue in the data is full, and nothing was done. The value is its count.</summary>
    TooManyReminders = 17,
}

/// <summary>The result of a command, or of a step back.</summary>
/// <param name="Status">How it ended.</param>
/// <param name="Value">The id's highest sequence number, the upload, or the position to continue at.</param>
/// <param name="Count">The number of events that a step back has passed.</param>
internal readonly record struct Result(Status Status, long Value = 0, long Count = 0)
{
    /// <summary>More, as the request's kind or the status says; null if there is none.</summary>
    public byte[]? Data { get; init; }

    /// <summary>The usual result has no bytes.</summary>
    public byte[] Encode()
    {
        if (this == default) return [];

        using var fields = new Packer();
        return fields.Number((long)Status).Number(Value).Number(Count).Raw(Data).ToArray();
    }

    public static Result Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        if (!fields.HasMore) return default;

        return new((Status)fields.Number(), fields.Number(), fields.Number())
        {
            Data = fields.HasMore ? fields.Rest.ToArray() : null,
        };
    }
}

/// <summary>A run of events or persistence ids, from one state.</summary>
/// <param name="Reached">The page has all items after the request's position, up to this one.</param>
/// <param name="Head">The source's last position.</param>
/// <param name="LastOffset">The offset of the journal's last event.</param>
/// <param name="DeletedTo">For an id, the sequence number up to which its events are deleted.
/// For a worker of a projection, the number of events that were passed over.</param>
/// <param name="Items">For each item, its offset or position, and its record or id after the length.</param>
internal readonly record struct Page(
    long Reached, long Head, long LastOffset, long DeletedTo, ReadOnlyMemory<byte> Items)
{
    /// <summary>
    /// The size that only a page with one item exceeds. Larger arrays would be large objects.
    /// </summary>
    public const int BytesMax = 64 * 1024;

    /// <summary>A larger page is not kept for a later step of a recovery, but read again.</summary>
    public const int KeptBytesMax = 2 * BytesMax;

    /// <summary>The page size of projections, whose workers must keep up with all writers.</summary>
    public const int SliceBytesMax = 1024 * 1024;

    /// <summary>A worker stores its offset once it has passed over so many events of others.</summary>
    public const int PassedMax = 256;

    /// <summary>The size of a page for a worker's request.</summary>
    public static int SliceBytes(in JournalCall request) =>
        request.From is > 0 and < SliceBytesMax ? (int)request.From : SliceBytesMax;

    /// <summary>Adds an item, unless the page is full.</summary>
    public static bool TryAdd(Packer items, long position, ReadOnlySpan<byte> item, int bytesMax = BytesMax)
    {
        if (items.Length > 0 && items.Length + item.Length > bytesMax) return false;

        items.Number(position).Bytes(item);
        return true;
    }

    public static byte[] Encode(
        long reached, long head, long lastOffset, long deletedTo, ReadOnlySpan<byte> items)
    {
        using var fields = new Packer();
        fields.Number(reached).Number(head).Number(lastOffset).Number(deletedTo);
        return [.. fields.Written, .. items];
    }

    /// <exception cref="InvalidOperationException">No bytes: the reader knows an erased id.</exception>
    public static Page Decode(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.IsEmpty)
            throw new InvalidOperationException(
                "The id was erased after this reader had read a part of it. Read it again from its start.");

        var fields = new Unpacker(bytes.Span);
        return new(
            fields.Number(), fields.Number(), fields.Number(), fields.Number(), bytes[^fields.Rest.Length..]);
    }

    public IEnumerable<(long Position, ReadOnlyMemory<byte> Bytes)> ReadItems()
    {
        for (var rest = Items; !rest.IsEmpty;)
        {
            var fields = new Unpacker(rest.Span);
            var (position, length) = (fields.Number(), fields.Bytes().Length);
            var end = rest.Length - fields.Rest.Length;
            yield return (position, rest[(end - length)..end]);
            rest = rest[end..];
        }
    }
}

/// <summary>The start of a snapshot's record, as states and answers have it. Its last bytes follow.</summary>
/// <param name="SequenceNr">The snapshot's sequence number.</param>
/// <param name="Ticks">The snapshot's time.</param>
/// <param name="Upload">The upload with its first bytes; 0 if the record has all.</param>
/// <param name="Chunks">The number of chunks in that upload, all of the maximum size.</param>
internal readonly record struct SnapshotHeader(long SequenceNr, long Ticks, long Upload, long Chunks)
{
    public Packer WriteTo(Packer fields) =>
        fields.Number(SequenceNr).Number(Ticks).Number(Upload).Number(Chunks);

    public static SnapshotHeader Read(ReadOnlySpan<byte> record, out int lastBytes)
    {
        var fields = new Unpacker(record);
        var header = new SnapshotHeader(fields.Number(), fields.Number(), fields.Number(), fields.Number());
        lastBytes = fields.Rest.Length;
        return header;
    }
}
