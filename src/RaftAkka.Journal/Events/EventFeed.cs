using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Events;

/// <summary>
/// What a view or a projection reads, in the order of the offsets: the events, the deleted events that are
/// kept for it, and the notices of erases.
/// </summary>
internal sealed class EventFeed : IDisposable
{
    private readonly List<IStateCursor> _cursors = [];
    private readonly List<IStateCursor> _unended = [];
    private readonly RecordReader _records;
    private IStateCursor? _current;

    /// <param name="state">The state.</param>
    /// <param name="tag">The tag of the events that are not deleted; empty for all.</param>
    /// <param name="kept">
    /// The prefix of the keys of the kept events. In each key, the event's offset follows the prefix.
    /// </param>
    /// <param name="notices">The prefix of the keys of the notices.</param>
    /// <param name="after">The offset before the first item.</param>
    /// <param name="last">The highest offset of an item.</param>
    public EventFeed(
        IStateReader state, ReadOnlySpan<byte> tag, ReadOnlySpan<byte> kept, ReadOnlySpan<byte> notices,
        long after, long last)
    {
        _records = new RecordReader(state);
        if (after >= last) return;

        try
        {
            Add(EventReads.Scan(state, tag.IsEmpty ? Source.All : Source.Tag, tag, after, last));
            Add(Scan(state, kept, after, last));
            Add(Scan(state, notices, after, last));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public long Offset { get; private set; }

    // A tag's index entry has no value, so the record is then read by its offset.
    public ReadOnlySpan<byte> Record =>
        _current!.Value is { IsEmpty: false } record ? record : _records.At(Offset);

    /// <summary>
    /// Scans the keys that consist of a prefix and an offset, after one offset and up to another.
    /// </summary>
    public static IStateCursor Scan(IStateReader state, ReadOnlySpan<byte> prefix, long after, long last) =>
        state.Scan(Keys.At(prefix, Keys.After(after)), Keys.At(prefix, Keys.After(last)));

    public bool MoveNext()
    {
        if (_current?.MoveNext() == false) _unended.Remove(_current);
        _current = null;
        foreach (var cursor in _unended)
            if (Keys.Position(cursor.Key) is var offset && (_current is null || offset < Offset))
                (_current, Offset) = (cursor, offset);
        return _current is not null;
    }

    public void Dispose()
    {
        _records.Dispose();
        _cursors.ForEach(cursor => cursor.Dispose());
    }

    private void Add(IStateCursor cursor)
    {
        _cursors.Add(cursor);
        if (cursor.MoveNext()) _unended.Add(cursor);
    }
}
