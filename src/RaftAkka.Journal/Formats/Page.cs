namespace RaftAkka.Persistence.Formats;

/// <summary>What a page is read from. The numbers are part of the format.</summary>
internal enum Source
{
    /// <summary>One persistence id. Positions are sequence numbers.</summary>
    Id = 0,

    /// <summary>The events with one tag. Positions are offsets.</summary>
    Tag = 1,

    /// <summary>All events. Positions are offsets.</summary>
    All = 2,

    /// <summary>The persistence ids. Positions count them in the order of their first write.</summary>
    Ids = 3,
}

/// <summary>A run of events or persistence ids, from one state.</summary>
/// <param name="Reached">The page has all items after the request's position, up to this one.</param>
/// <param name="Head">The source's last position.</param>
/// <param name="LastOffset">The offset of the journal's last event.</param>
/// <param name="DeletedTo">For an id, the sequence number up to which its events are deleted.</param>
/// <param name="Items">For each item, its offset or position, and its record or id after the length.</param>
internal sealed record Page(
    long Reached, long Head, long LastOffset, long DeletedTo, ReadOnlyMemory<byte> Items)
{
    /// <summary>
    /// The size that only a page with one item exceeds. Larger arrays would be large objects.
    /// </summary>
    public const int BytesMax = 64 * 1024;

    /// <summary>A larger page is not kept for a later step of a recovery, but read again.</summary>
    public const int KeptBytesMax = 2 * BytesMax;

    /// <summary>Adds an item, unless the page is full.</summary>
    public static bool TryAdd(Packer items, long position, ReadOnlySpan<byte> item, int bytesMax = BytesMax)
    {
        if (items.Length > 0 && items.Length + item.Length > bytesMax) return false;

        items.Number(position).Bytes(item);
        return true;
    }

    /// <summary>Reads what <see cref="TryAdd"/> has written.</summary>
    public static IEnumerable<(long Position, ReadOnlyMemory<byte> Bytes)> ReadItems(
        ReadOnlyMemory<byte> items)
    {
        for (var rest = items; !rest.IsEmpty;)
        {
            var fields = new Unpacker(rest.Span);
            var position = fields.Number();
            var item = fields.BytesOf(rest);
            var next = fields.RestOf(rest);
            yield return (position, item);
            rest = next;
        }
    }

    /// <summary>The position of the last item; null if there is none.</summary>
    public long? LastPosition()
    {
        long? last = null;
        for (var fields = new Unpacker(Items.Span); fields.HasMore; fields.Bytes()) last = fields.Number();
        return last;
    }

    public IEnumerable<(long Position, ReadOnlyMemory<byte> Bytes)> ReadItems() => ReadItems(Items);
}
