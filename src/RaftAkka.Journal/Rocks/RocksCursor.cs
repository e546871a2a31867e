using System.Runtime.InteropServices;
using RaftAkka.Protocol.Engines;
using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>An iterator of RocksDB. Its key and value are RocksDB's own memory.</summary>
internal sealed unsafe class RocksCursor : IStateCursor
{
    private readonly RocksHandle _iterator;
    private readonly Database _database;
    private readonly bool _isOfWholeState;
    private readonly byte* _bounds;
    private readonly int _fromBytes, _beforeBytes;
    private readonly bool _isDescending;
    private Position _position;
    private byte* _key, _value;
    private nint _keyBytes, _valueBytes;

    public RocksCursor(Source source, ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending)
    {
        (_database, _isDescending) = (source.Database, descending);
        _isOfWholeState = source.IsWholeState;
        (_fromBytes, _beforeBytes) = (from.Length, before.Length);
        if (!before.IsEmpty && from.SequenceCompareTo(before) >= 0) _position = Position.After;

        // RocksDB keeps pointers to the bounds.
        var bounds = _bounds = (byte*)NativeMemory.Alloc((nuint)(from.Length + before.Length));
        from.CopyTo(new Span<byte>(bounds, from.Length));
        before.CopyTo(new Span<byte>(bounds + from.Length, before.Length));
        if (!from.IsEmpty) rocksdb_readoptions_set_iterate_lower_bound(source.Options, bounds, from.Length);
        if (!before.IsEmpty)
            rocksdb_readoptions_set_iterate_upper_bound(source.Options, bounds + from.Length, before.Length);

        // A transfer, backup or digest must not evict what commands and queries need.
        if (_isOfWholeState) rocksdb_readoptions_set_fill_cache(source.Options, 0);

        var created = rocksdb_create_iterator_cf(source.Db, source.Options, source.Family);
        _iterator = new RocksHandle(created, iterator =>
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

    private ReadOnlySpan<byte> From => new(_bounds, _fromBytes);

    private ReadOnlySpan<byte> Before => new(_bounds + _fromBytes, _beforeBytes);

    public bool MoveNext()
    {
        using var usage = _iterator.Use();
        var (iterator, skipped) = (usage.Pointer, DeletedRanges.SkippedByThread);
        switch (_position, _isDescending)
        {
            case (Position.Before, false): rocksdb_iter_seek_to_first(iterator); break;
            case (Position.Before, true): rocksdb_iter_seek_to_last(iterator); break;
            case (Position.OnKey, false): rocksdb_iter_next(iterator); break;
            case (Position.OnKey, true): rocksdb_iter_prev(iterator); break;
        }

        var isSlow = !_isOfWholeState && DeletedRanges.SkippedByThread - skipped >= DeletedRanges.SkipsMin;
        if (_position != Position.After && rocksdb_iter_valid(iterator) != 0)
        {
            _key = rocksdb_iter_key(iterator, out _keyBytes);
            _value = rocksdb_iter_value(iterator, out _valueBytes);
            _position = Position.OnKey;
            if (isSlow) _database.DeletedRanges.Add(_isDescending ? Key : From, _isDescending ? Before : Key);
            return true;
        }

        // A damaged block ends an iterator too, and must not look like the end of the range.
        _position = Position.After;
        rocksdb_iter_get_error(iterator, out var error);
        StorageErrors.Check(error, "read", _database.Location);
        if (isSlow) _database.DeletedRanges.Add(From, Before);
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
    /// <param name="Db">The database's pointer.</param>
    /// <param name="Family">The column family.</param>
    /// <param name="Options">New read options, which the cursor destroys.</param>
    /// <param name="Reader">Keeps the database and the options' snapshot.</param>
    /// <param name="Database">The database.</param>
    /// <param name="IsWholeState">Whether the cursor is part of a pass over all keys.</param>
    public readonly record struct Source(
        nint Db, nint Family, nint Options, RocksHandle Reader, Database Database, bool IsWholeState);
}
