using RaftAkka.Protocol.Engines;
using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>Reads a database, and keeps it open.</summary>
internal sealed unsafe class RocksReader : IStateView, IBatchReader
{
    private readonly Database _database;
    private readonly nint _db;
    private readonly nint _snapshot;
    private readonly ColumnFamilies? _frozenFamilies;
    private readonly RocksHandle _options;
    private volatile bool _isDisposed;

    /// <param name="database">The database.</param>
    /// <param name="isFrozen">Whether later writes stay hidden.</param>
    public RocksReader(Database database, bool isFrozen)
    {
        using var db = database.Handle.Use();
        (_database, _db) = (database, db.Pointer);
        _snapshot = isFrozen ? rocksdb_create_snapshot(database.Handle) : 0;
        _frozenFamilies = isFrozen ? database.Families : null;
        _options = new RocksHandle(CreateOptions(), Destroy, database.Handle);
    }

    // A later family may take over the range of keys that are deleted by then, but that a view still sees.
    private ColumnFamilies Families => _frozenFamilies ?? _database.Families;

    public byte[]? Find(ReadOnlySpan<byte> key)
    {
        using var options = Use();
        using var value = new PinnedValue(this, options.Pointer, key);
        return value.Exists ? value.Bytes.ToArray() : null;
    }

    public void FindAll(ReadOnlySpan<byte> keys, Span<byte[]?> values)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(values.Length, IBatchReader.KeysMax);
        using var options = Use();
        var (count, bytes) = (values.Length, keys.Length / values.Length);
        var starts = stackalloc byte*[count];
        var lengths = stackalloc nint[count];
        var slices = stackalloc nint[count];
        var errors = stackalloc nint[count];
        try
        {
            fixed (byte* first = keys)
            {
                for (var at = 0; at < count; at++) starts[at] = first + (at * bytes);
                new Span<nint>(lengths, count).Fill(bytes);
                for (int at = 0, end; at < count; at = end)
                {
                    // One call reads neighbours of the same family.
                    var family = Families.Of(keys.Slice(at * bytes, bytes));
                    end = at + 1;
                    while (end < count && Families.Of(keys.Slice(end * bytes, bytes)) == family) end++;
                    rocksdb_batched_multi_get_cf(
                        _db, options.Pointer, family, end - at, starts + at, lengths + at, slices + at,
                        errors + at, isSorted: 0);
                }
            }

            for (var at = 0; at < count; at++)
            {
                StorageErrors.Check(Interlocked.Exchange(ref errors[at], 0), "read", _database.Location);
                values[at] = slices[at] == 0 ? null : BytesOf(slices[at]).ToArray();
            }
        }
        finally
        {
            for (var at = 0; at < count; at++)
            {
                if (slices[at] != 0) rocksdb_pinnableslice_destroy(slices[at]);
                if (errors[at] != 0) rocksdb_free(errors[at]);
            }
        }
    }

    /// <summary>The length of a key's value; null if there is none.</summary>
    public int? FindLength(ReadOnlySpan<byte> key)
    {
        using var options = Use();
        using var value = new PinnedValue(this, options.Pointer, key);
        return value.Exists ? value.Bytes.Length : null;
    }

    public IStateCursor Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending = false)
    {
        using var usage = Use();
        var (families, isWholeState) = (Families, from.IsEmpty && before.IsEmpty);
        if (families.Range is not { } range || !range.Overlaps(from, before))
            return Open(families.Default, from, before);

        // All cursors are created now, because later writes must not change what they return.
        var startsBelow = from.SequenceCompareTo(range.From) < 0;
        var endsAbove = before.IsEmpty || before.SequenceCompareTo(range.Before) > 0;
        var within =
            Open(families.Of(range.From), startsBelow ? range.From : from, endsAbove ? range.Before : before);
        if (!startsBelow && !endsAbove) return within;

        List<RocksCursor> parts = [within];
        if (startsBelow) parts.Insert(0, Open(families.Default, from, range.From));
        if (endsAbove) parts.Add(Open(families.Default, range.Before, before));
        if (descending) parts.Reverse();
        return new CursorChain(parts);

        RocksCursor Open(nint family, ReadOnlySpan<byte> first, ReadOnlySpan<byte> end) =>
            new(new(_db, family, CreateOptions(), _options, _database, isWholeState), first, end, descending);
    }

    public void Dispose()
    {
        _isDisposed = true;
        _options.Dispose();
    }

    private static ReadOnlySpan<byte> BytesOf(nint slice) =>
        new(rocksdb_pinnableslice_value(slice, out var bytes), (int)bytes);

    private RocksHandle.Usage Use()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        return _options.Use();
    }

    private nint CreateOptions()
    {
        var options = rocksdb_readoptions_create();
        if (_snapshot != 0) rocksdb_readoptions_set_snapshot(options, _snapshot);
        return options;
    }

    private void Destroy(nint options)
    {
        rocksdb_readoptions_destroy(options);
        if (_snapshot != 0) rocksdb_release_snapshot(_db, _snapshot);
    }

    private readonly ref struct PinnedValue
    {
        private readonly nint _slice;

        public PinnedValue(RocksReader reader, nint options, ReadOnlySpan<byte> key)
        {
            var family = reader.Families.Of(key);
            _slice = rocksdb_get_pinned_cf(reader._db, options, family, key, key.Length, out var error);
            StorageErrors.Check(error, "read", reader._database.Location);
        }

        public bool Exists => _slice != 0;

        public ReadOnlySpan<byte> Bytes => BytesOf(_slice);

        public void Dispose()
        {
            if (Exists) rocksdb_pinnableslice_destroy(_slice);
        }
    }
}
