using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Wire;

/// <summary>A part of the changes that a watch returns.</summary>
/// <param name="Next">The changes that the client has with this answer.</param>
/// <param name="Items">The items, in order.</param>
internal sealed record WatchAnswer(WatchCursor Next, IReadOnlyList<WatchItem> Items);

/// <summary>A change, or the entry before it.</summary>
/// <param name="Kind">The change's kind; null for the entry before the last change.</param>
/// <param name="Entry">The entry. That before a change has no key, because the change has it.</param>
internal readonly record struct WatchItem(ChangeKind? Kind, KeyValueEntry Entry);

internal static partial class ReplyReader
{
    /// <summary>The cursor of an answer to a watch.</summary>
    public static WatchCursor NextCursor(ReadOnlyMemory<byte> bytes)
    {
        var reader = Body(bytes);
        return WatchCodec.ReadCursor(ref reader);
    }

    /// <summary>The revision with which the answer to a query or a transaction begins.</summary>
    public static long RevisionOf(RequestKind kind, ReadOnlyMemory<byte> bytes)
    {
        var reader = Body(bytes);
        if (kind == RequestKind.Transaction) reader.Flag();
        return reader.I64();
    }

    public static WatchAnswer? Watch(ReadOnlyMemory<byte> bytes)
    {
        var reader = Body(bytes);
        var next = WatchCodec.ReadCursor(ref reader);
        var count = reader.U32();
        if (count > KeyValueLimits.PageEntriesMax) return null;

        var items = new WatchItem[count];
        for (var i = 0; i < items.Length; i++)
        {
            var kind = reader.U8(max: WatchCodec.Previous);
            var key = kind == WatchCodec.Previous ? [] : reader.Key().ToArray();
            if (kind == WatchCodec.Delete)
            {
                items[i] = new WatchItem(ChangeKind.Delete, new KeyValueEntry(key, default, new KeyVersion(0, reader.I64(), 0)));
                continue;
            }

            if (kind == 0) reader.Fail();
            var version = Version(ref reader);
            items[i] = new WatchItem(
                kind == WatchCodec.Put ? ChangeKind.Put : null, new KeyValueEntry(key, reader.Value().ToArray(), version));
        }

        return reader.EndsHere ? new WatchAnswer(next, items) : null;
    }
}
