using System.Runtime.InteropServices;
using RaftAkka.Protocol.Engines;
using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>An iterator of RocksDB. Its key and value are RocksDB's own memory.</summary>
internal sealed unsafe class RocksCursor : IStateCursor
{
    private readonly RocksHandle _iterator;
    private readonly string _location;
    private readonly bool _isDescending;
    private Position _position;
    private byte* _key, _value;
    private nint _keyBytes, _valueBytes;

    public RocksCursor(Source source, ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending)
    {
        (_location, _isDescending) = (source.Location, descending);
        if (!before.IsEmpty && from.SequenceCompareTo(before) >= 0) _position = Position.After;

        // RocksDB keeps pointers to the bounds.
        var bounds = (byte*)NativeMemory.Alloc((nuint)(from.Length + before.Length));
        from.CopyTo(new Span<byte>(bounds, from.Length));
        before.CopyTo(new Span<byte>(bounds + from.Length, before.Length));
        if (!from.IsEmpty) rocksdb_readoptions_set_iterate_lower_bound(source.Options, bounds, from.Length);
        if (!before.IsEmpty)
            rocksdb_readoptions_set_iterate_upper_bound(source.Options, bounds + from.Length, before.Length);

        // A transfer, backup or digest must not evict what commands and queries need.
        if (from.IsEmpty && before.IsEmpty) rocksdb_readoptions_set_fill_cache(source.Options, 0);

        _iterator = new RocksHandle(rocksdb_create_iterator(source.Db, source.Options), iterator =>
        {
            rocksdb_iter_destroy(iterator);
            rocksdb_readoptions_destroy(source.Options);
            NativeMemory.Free(bounds);
        }, source.Reader);
    }

    private enum Position
    {
        Before,
        OnKey,
        After,
    }

    public ReadOnlySpan<byte> Key => Current(_key, _keyBytes);

    public ReadOnlySpan<byte> Value => Current(_value, _valueBytes);

    public bool MoveNext()
    {
        using var usage = _iterator.Use();
        var iterator = usage.Pointer;
        switch (_position, _isDescending)
        {
            case (Position.Before, false): rocksdb_iter_seek_to_first(iterator); break;
            case (Position.Before, true): rocksdb_iter_seek_to_last(iterator); break;
            case (Position.OnKey, false): rocksdb_iter_next(iterator); break;
            case (Position.OnKey, true): rocksdb_iter_prev(iterator); break;
        }

        if (_position != Position.After && rocksdb_iter_valid(iterator) != 0)
        {
            _key = rocksdb_iter_key(iterator, out _keyBytes);
            _value = rocksdb_iter_value(iterator, out _valueBytes);
            _position = Position.OnKey;
            return true;
        }

        // A damaged block ends an iterator too, and must not look like the end of the range.
        _position = Position.After;
        rocksdb_iter_get_error(iterator, out var error);
        StorageErrors.Check(error, "read", _location);
        return false;
    }

    public void Dispose() => _iterator.Dispose();

    private ReadOnlySpan<byte> Current(byte* start, nint bytes)
    {
        ObjectDisposedException.ThrowIf(_iterator.IsClosed, this);
        return _position == Position.OnKey
            ? new ReadOnlySpan<byte>(start, (int)bytes)
            : throw new InvalidOperationException(
                "the cursor is not at a key: MoveNext must return true first");
    }

    /// <summary>What a cursor reads.</summary>
    /// <param name="Db">The database.</param>
    /// <param name="Options">New read options, which the cursor destroys.</param>
    /// <param name="Reader">Keeps the database and the options' snapshot.</param>
    /// <param name="Location">The database's directory, for errors.</param>
    public readonly record struct Source(nint Db, nint Options, RocksHandle Reader, string Location);
}
