using RaftAkka.Memory;

namespace RaftAkka.Persistence.Events;

/// <summary>
/// The records of the latest events, in two buffers that take turns. Live queries read them.
/// </summary>
/// <param name="lastOffset">The offset before the first event that will be added.</param>
/// <param name="bufferBytes">The size of each buffer.</param>
internal sealed class EventTail(long lastOffset, int bufferBytes = JournalMemory.TailBufferBytes)
{
    private Run _older = new(bufferBytes) { Before = lastOffset };
    private Run _newer = new(bufferBytes) { Before = lastOffset };

    /// <summary>The tail has all events after this offset.</summary>
    public long Before => _older.Before;

    public ReadOnlySpan<byte> this[long offset] => (offset > _newer.Before ? _newer : _older)[offset];

    /// <summary>Adds the event with the next offset.</summary>
    public void Add(long offset, ReadOnlySpan<byte> record)
    {
        if (_newer.TryAdd(record)) return;

        (_older, _newer) = (_newer, _older);
        _newer.Clear(offset - 1);
        if (!_newer.TryAdd(record)) Clear(offset);
    }

    /// <summary>Forgets all events, and continues after an offset.</summary>
    public void Clear(long offset)
    {
        _older.Clear(offset);
        _newer.Clear(offset);
    }

    private sealed class Run(int capacity)
    {
        private readonly byte[] _bytes = new byte[capacity];
        private readonly List<int> _bounds = [0];

        public long Before { get; set; }

        public ReadOnlySpan<byte> this[long offset] =>
            _bytes.AsSpan(_bounds[(int)(offset - Before - 1)].._bounds[(int)(offset - Before)]);

        public bool TryAdd(ReadOnlySpan<byte> record)
        {
            if (!record.TryCopyTo(_bytes.AsSpan(_bounds[^1]))) return false;

            _bounds.Add(_bounds[^1] + record.Length);
            return true;
        }

        public void Clear(long before)
        {
            Before = before;
            _bounds.RemoveRange(1, _bounds.Count - 1);
        }
    }
}
