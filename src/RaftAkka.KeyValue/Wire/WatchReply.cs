using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue.Wire;

/// <summary>Writes the changes for a watch, until the answer is full.</summary>
internal sealed class WatchReply(KeyValueState state, WatchQuery query, WatchCursor cursor)
{
    private readonly GrowingWriter _items = new();
    private int _count;

    // How far the answer has come: the revision of the last change, and the number of its items.
    private long _revision = cursor.After + 1;
    private int _itemsOfRevision;

    /// <param name="changes">The changes after the cursor.</param>
    public byte[] Write(in FoundChanges changes)
    {
        _itemsOfRevision = changes.Skipped;
        foreach (var found in changes.Changes)
        {
            var change = state.History[found.Position];
            if (change.Revision != _revision) (_revision, _itemsOfRevision) = (change.Revision, 0);
            if (!TryWrite(change, found.Next)) return Done(new WatchCursor(_revision - 1, _itemsOfRevision));
        }

        // A lagging server may not have the revision that the client has partly read.
        return Done(changes.Through == cursor.After ? cursor : new WatchCursor(changes.Through));
    }

    private bool TryWrite(in PastChange change, long next)
    {
        if (change.Deletes)
        {
            if (!TryBegin(change.Key.Length, out var isNew)) return false;
            if (isNew) WriteDelete(change);
        }
        else
        {
            // The value that a put has set is that before the key's next change, or the current one.
            var later = next != 0 ? state.History[next] : default;
            var current = next != 0 ? null : state.Find(change.Key);
            var value = current is { } entry ? entry.Value : later.ValueBefore;
            if (!TryBegin(change.Key.Length + value.Length, out var isNew)) return false;
            if (isNew) WriteEntry(WatchCodec.Put, change.Key, current?.Version ?? later.VersionBefore, value);
        }

        if (!query.WithPrevious || !change.ExistedBefore) return true;
        if (!TryBegin(change.ValueBefore.Length, out var isNewToo)) return false;
        if (isNewToo) WriteEntry(WatchCodec.Previous, default, change.VersionBefore, change.ValueBefore);
        return true;
    }

    // Whether the next item fits, and whether the client does not have it yet. The first one fits always.
    private bool TryBegin(int bytes, out bool isNew)
    {
        isNew = _revision != cursor.After + 1 || _itemsOfRevision >= cursor.Skipped;
        var fits = _count == 0
            || (_count < KeyValueLimits.PageEntriesMax && _items.Length + bytes <= KeyValueLimits.PageBytesMax);
        if (isNew && !fits) return false;

        _itemsOfRevision++;
        if (isNew) _count++;
        return true;
    }

    private void WriteDelete(in PastChange change)
    {
        _items.U8(WatchCodec.Delete);
        _items.Key(change.Key);
        _items.I64(change.Revision);
    }

    private void WriteEntry(byte kind, ReadOnlySpan<byte> key, KeyVersion version, ReadOnlySpan<byte> value)
    {
        _items.U8(kind);
        if (kind == WatchCodec.Put) _items.Key(key);
        Reply.Write(_items, version);
        _items.Value(value);
    }

    private byte[] Done(WatchCursor next) => Reply.Watch(next, _count, _items.Done());
}
