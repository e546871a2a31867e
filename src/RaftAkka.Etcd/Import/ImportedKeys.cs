using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using static System.Buffers.Binary.BinaryPrimitives;

namespace RaftAkka.Etcd.Import;

/// <summary>
/// Finds the current keys in etcd's bucket "key", which has one row for each change that is not compacted. A
/// row's key is the i64 revision, '_', the i64 number of the change within it, both big-endian, and 't' for a
/// delete. A compaction removes a key's rows in that order, so an unfinished one does not change the result.
/// Only the keys stay in memory. Their values are read again while they are written.
/// </summary>
internal sealed class ImportedKeys
{
    public const int RevisionBytes = 17;

    // Leaves room for the jump after a restore.
    private const long RevisionMax = long.MaxValue / 2;

    private readonly BoltTrees _trees;
    private readonly SortedDictionary<byte[], Place> _current = new(ByteOrder.Instance);

    /// <param name="trees">The snapshot.</param>
    /// <param name="memoryMax">The memory that the keys may take, without their values.</param>
    public ImportedKeys(BoltTrees trees, long memoryMax)
    {
        _trees = trees;
        var memory = 0L;
        foreach (var row in trees.Rows("key"))
        {
            if (row.Key.Length < RevisionBytes || row.Key.AsSpan(RevisionBytes) is not ([] or [(byte)'t']))
                throw BoltTrees.Invalid("revision", row.Offset);

            // 'etcdutl snapshot restore --bump-revision' adds a row without a value.
            Revision = RevisionIn(row.Key);
            if (row.Length > 0) memory += Apply(row);
            if (memory > memoryMax)
                throw new ImportRefusedException(
                    $"at revision {Revision}, its {Count} keys already need more than {memoryMax >> 20} MiB "
                    + "without their values, which is half of this process's heap. Give the servers and this "
                    + "command more memory. Or delete keys, compact etcd's history, and take a new "
                    + "snapshot.");
        }
    }

    /// <summary>The revision of the last row; 0 if there is none.</summary>
    public long Revision { get; }

    public int Count => _current.Count;

    /// <summary>The memory that keys and values take in a store.</summary>
    public long Memory =>
        _current.Sum(one => Footprint.Of(one.Key.Length, one.Value.ValueBytes, one.Value.Lease).Memory);

    /// <summary>Reads the keys with their values, in order.</summary>
    public IEnumerable<StoredEntry> Entries => _current.Select(one => Read(one.Key, one.Value));

    public static long RevisionIn(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= RevisionBytes && bytes[8] == '_'
        && ReadInt64BigEndian(bytes) is >= 0 and <= RevisionMax and var revision
            ? revision
            : throw BoltFile.Damaged($"it has the invalid revision {Obstacles.Quote(bytes)}");

    public void Check(Predicate<LeaseId> exists, Obstacles obstacles)
    {
        foreach (var (key, (_, _, valueBytes, lease)) in _current)
        {
            if (key.Length > EtcdLimits.KeyBytesMax)
                obstacles.Add(
                    $"The key {Obstacles.Quote(key)} has {key.Length} bytes, and the limit is "
                    + $"{EtcdLimits.KeyBytesMax}. Delete it.");
            if (valueBytes > KeyValueLimits.ValueBytesMax)
                obstacles.Add(
                    $"The value of {Obstacles.Quote(key)} has {valueBytes} bytes, and the limit is "
                    + $"{KeyValueLimits.ValueBytesMax}. Shorten it, or delete the key.");
            if (!lease.IsNone && !exists(lease))
                obstacles.Add(
                    $"The key {Obstacles.Quote(key)} has the lease {lease.Value:x16}, which does not exist. "
                    + "Delete the key, or put it again.");
        }
    }

    // Returns by how much the memory of the keys has grown.
    private long Apply(BoltRow row)
    {
        var change = _trees.Parse(Proto.KeyValue.Parser, row.Offset, row.Length);
        var (key, before) = (change.Key.ToByteArray(), Count);
        if (row.Key.Length > RevisionBytes) _current.Remove(key);
        else if (key.Length == 0 || change.ModRevision != Revision || change.Version < 1
            || change.CreateRevision < 1 || change.CreateRevision > Revision)
            throw BoltTrees.Invalid("key", row.Offset);
        else _current[key] = new Place(row.Offset, row.Length, change.Value.Length, new(change.Lease));
        return (Count - before) * Footprint.Of(key.Length, valueBytes: 0).Memory;
    }

    private StoredEntry Read(byte[] key, Place place)
    {
        var stored = _trees.Parse(Proto.KeyValue.Parser, place.Offset, place.Length);
        if (!stored.Key.Span.SequenceEqual(key) || stored.Value.Length != place.ValueBytes)
            throw BoltFile.Damaged($"byte {place.Offset} has changed since it was first read");

        var version = new KeyVersion(stored.CreateRevision, stored.ModRevision, stored.Version);
        return new StoredEntry(key, stored.Value.Span, version with { Lease = place.Lease });
    }

    private readonly record struct Place(long Offset, int Length, int ValueBytes, LeaseId Lease);
}
