using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Events;

/// <summary>
/// Reads the records of events at rising offsets. Where they lie close together, it steps from one to the
/// next, which costs a fraction of a lookup.
/// </summary>
internal sealed class RecordReader(IStateReader view) : IDisposable
{
    private const int StepsMax = 4;

    private IStateCursor? _cursor;
    private long _offset = -StepsMax;

    /// <summary>The bytes are valid until the next call.</summary>
    public ReadOnlySpan<byte> At(long offset)
    {
        var isClose = offset - _offset <= StepsMax;
        _offset = offset;
        if (isClose)
        {
            _cursor ??= view.Scan(new Keys(stackalloc byte[Keys.ShortBytes]).Offset(offset), "P"u8);
            while (_cursor.MoveNext() && Keys.Position(_cursor.Key) is var at && at <= offset)
                if (at == offset) return _cursor.Value;
        }

        Dispose();
        return EventReads.RecordAt(offset, view);
    }

    public void Dispose()
    {
        _cursor?.Dispose();
        _cursor = null;
    }
}
