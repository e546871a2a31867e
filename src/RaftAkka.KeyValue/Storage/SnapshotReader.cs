using System.Buffers.Binary;
using RaftAkka.KeyValue.Data;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue.Storage;

/// <summary>Reads the output of <see cref="StateSnapshot"/>, up to the end of the stream.</summary>
internal sealed class SnapshotReader
{
    private readonly Stream _snapshot;
    private readonly byte[] _head = new byte[StateSnapshot.HeadBytes];
    private readonly LeaseTable _leases = new();
    private long _revision;
    private long _compacted;
    private int _keyBytesMax = KeyValueLimits.KeyBytesMax;
    private byte[] _buffer = [];
    private StoredEntry _last = new([], [], default);
    private Footprint _size;

    // Entries whose last change must be in the history.
    private int _changed;

    private SnapshotReader(Stream snapshot) => _snapshot = snapshot;

    /// <exception cref="InvalidDataException">
    /// The bytes are not a valid store, or have an unknown version.
    /// </exception>
    public static KeyValueState Read(Stream snapshot)
    {
        try
        {
            return new SnapshotReader(snapshot).Read();
        }
        catch (EndOfStreamException e)
        {
            throw new InvalidDataException("The key-value snapshot is truncated.", e);
        }
    }

    private KeyValueState Read()
    {
        var version = _snapshot.ReadByte();
        Require(version is >= 1 and <= StateSnapshot.FormatVersion,
            $"has format version {version}; this program supports versions 1 to {StateSnapshot.FormatVersion}");
        _snapshot.ReadExactly(_head, 1, StateSnapshot.FirstHeadBytes - 1);
        _revision = NumberAt(1);
        var count = BinaryPrimitives.ReadUInt32LittleEndian(_head.AsSpan(9));
        Require(_revision >= (count > 0 ? 1 : 0) && count <= int.MaxValue, $"has revision {_revision} and {count} keys");

        _compacted = _revision;
        var settings = version == 1 ? new KeyValueSettings() : ReadSettings();
        var limit = version > 3 ? ReadMemoryLimit(min: version > 4 ? 0 : 1) : 0;
        EtcdState? etcd = version > 4 ? ReadEtcd() : null;
        var records = version > 5 ? RecordTable.Read(_snapshot) : RecordTable.Empty;
        Require(version <= 5 || records.Version > 0, "has records without a version");
        var refused = version > 5 ? Refusal.Read(_snapshot) : null;
        if (version > 2) ReadLeases();
        var entries = EntryTree.FromSorted((int)count, ReadCurrent);
        var state = new KeyValueState(_revision, _compacted, settings, entries, _size)
        {
            Leases = _leases, MemoryLimit = limit, Etcd = etcd, Records = records, Refused = refused,
        };
        if (version > 1) ReadHistory(state);
        Require(_snapshot.ReadByte() < 0, "continues after its end");
        return state;
    }

    private KeyValueSettings ReadSettings()
    {
        _snapshot.ReadExactly(_head, StateSnapshot.FirstHeadBytes, StateSnapshot.HeadBytes - StateSnapshot.FirstHeadBytes);
        _compacted = NumberAt(13);
        var settings = new KeyValueSettings
        {
            HistoryAge = TimeSpan.FromTicks(NumberAt(21)), HistoryRevisions = NumberAt(29),
            HistoryBytesMax = NumberAt(37), StoreBytesMax = NumberAt(45),
        };
        Require(_compacted >= 0 && _compacted <= _revision && settings.IsValid,
            $"was compacted at revision {_compacted} of {_revision}, with {settings}");
        return settings;
    }

    private long ReadMemoryLimit(long min)
    {
        _snapshot.ReadExactly(_head, 0, sizeof(long));
        Require(NumberAt(0) >= min, $"has a memory limit of {NumberAt(0)} bytes");
        return NumberAt(0);
    }

    private EtcdState ReadEtcd()
    {
        _snapshot.ReadExactly(_head, 0, 2 * sizeof(long));
        var etcd = new EtcdState(NumberAt(0), NumberAt(8));
        Require(etcd is { OpenedAt: >= 1, CompactedAt: >= EtcdState.NeverCompacted }
            && Math.Max(etcd.OpenedAt, etcd.CompactedAt) <= _revision && etcd.CompactedAt - 1 <= _compacted,
            $"has {etcd} at revision {_revision}");
        _keyBytesMax = EtcdLimits.KeyBytesMax;
        return etcd;
    }

    private void ReadLeases()
    {
        _snapshot.ReadExactly(_head, 0, sizeof(uint));
        var count = BinaryPrimitives.ReadUInt32LittleEndian(_head);
        Require(count <= KeyValueLimits.LeasesMax, $"has {count} leases");
        for (long? last = null; count > 0; count--)
        {
            _snapshot.ReadExactly(_head, 0, StateSnapshot.LeaseHeadBytes);
            var (id, timeToLive) = (new LeaseId(NumberAt(0)), new TimeSpan(NumberAt(8)));
            TimeSpan? remaining = NumberAt(16) == StateSnapshot.NotStarted ? null : new TimeSpan(NumberAt(16));
            var prefixBytes = BinaryPrimitives.ReadUInt16LittleEndian(_head.AsSpan(24));
            Require(!id.IsNone && (last is null || id.Value > last), "has leases that are not in order");
            Require(KeyValueLimits.IsTimeToLive(timeToLive) && prefixBytes <= KeyValueLimits.LeasePrefixBytesMax
                && (remaining is null || (remaining <= timeToLive && remaining > TimeSpan.MinValue / 2)),
                "has a lease beyond the limits");
            _leases.Add(new StoredLease(id, timeToLive, ReadBytes(prefixBytes).ToArray()), remaining);
            last = id.Value;
        }
    }

    private StoredEntry ReadCurrent()
    {
        var entry = ReadEntry();
        var version = entry.Version;
        if (version.CreateRevision < 1 || version.ModRevision < version.CreateRevision
            || version.ModRevision > _revision || version.Version < 1)
            throw Invalid($"has a key of {version} at revision {_revision}");
        Require(entry.Key.SequenceCompareTo(_last.Key) > 0, "has keys that are not in order");
        if (!version.Lease.IsNone)
        {
            Require(_leases.Find(version.Lease) is { } lease && entry.Key.StartsWith(lease.Prefix), "has a key without its lease");
            _leases.Move(entry.Key.ToArray(), LeaseId.None, version.Lease);
        }

        _last = entry;
        _size += Footprint.Of(entry);
        if (version.ModRevision > _compacted) _changed++;
        return entry;
    }

    private void ReadHistory(KeyValueState state)
    {
        _snapshot.ReadExactly(_head, 0, sizeof(uint));
        var last = _compacted;
        for (var left = BinaryPrimitives.ReadUInt32LittleEndian(_head); left > 0; left--)
        {
            _snapshot.ReadExactly(_head, 0, StateSnapshot.ChangeHeadBytes);
            var (revision, time, deletes) = (NumberAt(0), NumberAt(8), _head[16]);
            var before = ReadEntry();
            if (revision <= _compacted || revision < last || revision > _revision || deletes > 1
                || before.Version.ModRevision >= revision || (before.Version == default && !before.Value.IsEmpty))
                throw Invalid($"has a change at revision {revision} of a key of {before.Version}");

            last = revision;
            var isCurrent = state.Recall(new PastChange
            {
                Revision = revision, Time = time, Deletes = deletes == 1, Key = before.Key, VersionBefore = before.Version,
                ValueBefore = before.Value,
            });
            if (isCurrent) _changed--;
        }

        Require(_changed == 0, "has keys without their last change");
    }

    private StoredEntry ReadEntry()
    {
        _snapshot.ReadExactly(_head, 0, StateSnapshot.EntryHeadBytes);
        var version = new KeyVersion(NumberAt(0), NumberAt(8), NumberAt(16));
        var keyBytes = BinaryPrimitives.ReadUInt16LittleEndian(_head.AsSpan(24));
        var valueBytes = BinaryPrimitives.ReadUInt32LittleEndian(_head.AsSpan(26));
        if (keyBytes == 0 || keyBytes > _keyBytesMax || valueBytes > KeyValueLimits.ValueBytesMax)
            throw Invalid($"has a key of {keyBytes} bytes with a value of {valueBytes} bytes");
        if (version.Version < 0)
        {
            _snapshot.ReadExactly(_head, 0, sizeof(long));
            version = version with { Version = unchecked(-version.Version), Lease = new LeaseId(NumberAt(0)) };
            Require(version is { Version: > 0, Lease.IsNone: false }, "has a key without its lease");
        }

        var bytes = ReadBytes(keyBytes + (int)valueBytes);
        return new StoredEntry(bytes[..keyBytes], bytes[keyBytes..], version);
    }

    private long NumberAt(int offset) => BinaryPrimitives.ReadInt64LittleEndian(_head.AsSpan(offset));

    // The bytes are valid until the next call.
    private ReadOnlySpan<byte> ReadBytes(int length)
    {
        GrowingRead.Into(ref _buffer, _snapshot, length);
        return _buffer.AsSpan(0, length);
    }

    // Checks of each entry use Invalid instead, if their text has numbers: formatting costs more than reading.
    private static void Require(bool condition, string otherwise)
    {
        if (!condition) throw Invalid(otherwise);
    }

    private static InvalidDataException Invalid(string problem) => new($"The key-value snapshot {problem}.");
}
