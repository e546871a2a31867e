using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// The store's keys with their history. Changes get the next revision, and take effect together with <see cref="Commit"/>, which
/// also drops old history. Each key changes at most once per revision.
/// </summary>
internal sealed partial class KeyValueState
{
    // The history has this much beside the memory limit, so that watches work in a full store.
    public const long HistoryReserve = 16 * 1024 * 1024;

    // A watch that keeps up is at most so many revisions behind.
    private const int RecentRevisions = 100;

    private readonly EntryTree _entries;
    private readonly History _history;

    // Deleted keys whose deletion is in the history, so that reads of an earlier revision find them.
    private readonly EntryTree _deleted;

    // Entries last changed at this revision or earlier may be shared with a capture.
    private long _sharedThrough;
    private EntryRecycler? _recycler;
    private bool _hasChanged;
    private Footprint _size;

    public KeyValueState()
        : this(new EntryTree(), new History(), new EntryTree(), compacted: 0)
    {
    }

    /// <summary>The number of revisions: commands that changed something.</summary>
    public long Revision { get; private set; }

    /// <summary>The history before this revision was dropped. The state at this revision can still be read.</summary>
    public long CompactedRevision { get; private set; }

    /// <summary>The earliest revision that can be read.</summary>
    public long EarliestRevision => Math.Max(CompactedRevision, Etcd?.CompactedAt ?? 0);

    /// <summary>Null before the first command by etcd's rules.</summary>
    public EtcdState? Etcd { get; set; }

    /// <summary>The records of etcd endpoints. Any thread may read them.</summary>
    public RecordTable Records { get; set; } = RecordTable.Empty;

    public Refusal? Refused { get; set; }

    public KeyValueSettings Settings { get; private set; } = new();

    /// <summary>The leases. A captured state has none: <see cref="LeaseTable.Capture"/> returns them.</summary>
    public LeaseTable Leases { get; init; } = new();

    /// <summary>The time of the current command, in ticks.</summary>
    public long Time { get; set; }

    /// <summary>The number of keys.</summary>
    public int Count => _entries.Count;

    /// <summary>The size of all keys and values, in bytes.</summary>
    public long Bytes => _size.Bytes;

    /// <summary>The estimated memory of keys, values and leases, in bytes.</summary>
    public long Memory => _size.Memory + (Leases.Count * Footprint.OfLease.Memory);

    /// <summary>The leader's limit for <see cref="Memory"/>, or 0. A limit in the settings replaces it.</summary>
    public long MemoryLimit { get; set; }

    /// <summary>The size of the history, in bytes.</summary>
    public long HistoryBytes => _history.Bytes;

    private bool IsLimitedByMemory => MemoryLimit > 0 && Settings.StoreBytesMax == long.MaxValue;

    private long NextRevision => Revision + 1;

    private EntryRecycler Recycler => _recycler ??= new();   // A capture needs none.

    public StoredEntry? Find(ReadOnlySpan<byte> key) => _entries.Find(key);

    public StoredEntry? Find(ReadOnlySpan<byte> key, out EntryTree.Place place) => _entries.Find(key, out place);

    /// <summary>
    /// While the data that was refused last does not fit: the version of the records at that refusal.
    /// Only reports may depend on it, because older snapshots lack it. Any thread may read it.
    /// </summary>
    public long? FullSince => Refused is { } last && !Fits(last.Growth) ? last.RecordsVersion : null;

    /// <summary>Whether there is room for more data. A change that adds none always fits.</summary>
    public bool HasRoomFor(Footprint growth)
    {
        var fits = Fits(growth);
        if (!fits) Refused = new(Records.Version, growth);
        else if (growth != default && FullSince is null) Refused = null;   // A query changes nothing.
        return fits;
    }

    /// <summary>
    /// Sets a key's value. Copies key and value, because a request's bytes are only valid during the call.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The new value.</param>
    /// <param name="found">The key's entry, or null.</param>
    /// <param name="place">The position of the entry.</param>
    /// <param name="lease">The key's lease from now on: an existing one, or none.</param>
    public KeyVersion Put(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, StoredEntry? found, EntryTree.Place place, LeaseId lease = default)
    {
        _hasChanged = true;
        Pins.OnChanging(found);
        if (found is not { } current) return Create(key, value, lease);
        if (current.Version.Lease.Value != lease.Value) Leases.Move(current.Key.ToArray(), current.Version.Lease, lease);

        var isShared = current.Version.ModRevision <= _sharedThrough;
        var changed = current.Version with { ModRevision = NextRevision, Version = current.Version.Version + 1, Lease = lease };
        var change = Record(current, deletes: false);
        _size += Footprint.Of(key.Length, value.Length, lease) - Footprint.Of(current);
        if (!isShared && value.Length == current.Value.Length) current.Overwrite(value, changed, change);
        else _entries.Replace(place, new StoredEntry(key, value, changed, change).Replacing(current, Recycler));
        return changed;
    }

    /// <summary>Deletes an existing key.</summary>
    public void Delete(StoredEntry current)
    {
        _hasChanged = true;
        Pins.OnChanging(current);

        // A revision that is compacted already exists only for watches, and most of them need only its keys.
        var lacksValue = CompactedRevision == NextRevision
            && !Tail.HasRoomForValue(Settings, isRecent: Revision - current.Version.ModRevision < RecentRevisions);
        var change = Record(current, deletes: true, lacksValue);
        _size -= Footprint.Of(current);
        Creations?.OnDeleted(current.Key, current.Version.CreateRevision);
        _entries.Remove(current.Key);
        if (!current.Version.Lease.IsNone) Leases.Move(current.Key.ToArray(), current.Version.Lease, LeaseId.None);
        _deleted.Put(new StoredEntry(current.Key, [], new KeyVersion(0, NextRevision, 0), change));

        // Commit would drop it anyway. Until then, a command that deletes a large range would need memory for all old values.
        while (_history.Bytes > Settings.HistoryBytesMax) Compact(_history.Oldest.Revision);
        Tail.Limit(Settings);
    }

    /// <summary>Ends a lease, and deletes its keys in one revision. A lease without keys costs no revision.</summary>
    public void Revoke(StoredLease lease)
    {
        Leases.Remove(lease);   // First, so that the deletes leave its list of keys alone.
        foreach (var key in lease.KeysAfter([])) Delete(Find(key)!.Value);
        Commit();
    }

    /// <summary>Ends a command: its changes, if any, become the next revision.</summary>
    public void Commit()
    {
        if (!_hasChanged) return;

        _hasChanged = false;
        Revision++;
        _recycler?.OnCommitted(Memory, Shares.Recycler.Planned);
        Watches?.OnCommitted(this);
        if (CompactedRevision == Revision) Compact(Revision);   // The rest of a revision that was dropped in part.
        DropOldHistory();
        Tail.OnCommitted(Revision, Time, Settings);
    }

    /// <summary>Drops the history before a revision, which must exist.</summary>
    public void Compact(long revision)
    {
        while (_history.Count > 0 && _history.Oldest.Revision <= revision) _history.CompactOldest();
        CompactedRevision = Math.Max(CompactedRevision, revision);
    }

    /// <summary>Changes the settings, and drops the history that they do not keep.</summary>
    public void Configure(KeyValueSettings settings)
    {
        Settings = settings;
        DropOldHistory();
    }

    /// <summary>Prepares the store for clients of etcd, unless that was done before.</summary>
    public void OpenForEtcd()
    {
        if (Etcd is not null) return;

        // For them, revision 0 means "none", and an empty store has revision 1.
        Revision = Math.Max(Revision, 1);
        Etcd = new EtcdState(OpenedAt: Revision, EtcdState.NeverCompacted);
        if (Settings.HistoryBytesMax == new KeyValueSettings().HistoryBytesMax)
            Settings = Settings with { HistoryBytesMax = EtcdLimits.HistoryBytesMax };
    }

    private bool Fits(Footprint growth) => IsLimitedByMemory
        ? growth.Fits(Memory, MemoryLimit)
        : growth.Bytes <= 0 || Bytes + growth.Bytes <= Settings.StoreBytesMax;

    private KeyVersion Create(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, LeaseId lease)
    {
        var created = new KeyVersion(NextRevision, NextRevision, 1) { Lease = lease };
        var deleted = _deleted.Count > 0 ? _deleted.Find(key) : null;
        var change = _history.Add(new PastChange
        {
            Revision = NextRevision, Time = Time, Key = key, Previous = deleted?.LastChange ?? 0,
        });
        if (deleted is not null) _deleted.Remove(key);

        var entry = new StoredEntry(key, value, created, change);
        _size += Footprint.Of(entry);
        _entries.Put(entry);
        Creations?.OnCreated(key, NextRevision);
        if (!lease.IsNone) Leases.Move(key.ToArray(), LeaseId.None, lease);
        return created;
    }

    private long Record(StoredEntry before, bool deletes, bool lacksValue = false) => _history.Add(new PastChange
    {
        Revision = NextRevision, Time = Time, Deletes = deletes, Key = before.Key, Previous = before.LastChange,
        VersionBefore = before.Version, ValueBefore = lacksValue ? [] : before.Value, LacksValue = lacksValue,
    });

    // A change is kept while it is young, or one of the latest, but only as long as there is room for it.
    private void DropOldHistory()
    {
        var free = IsLimitedByMemory ? Math.Max(MemoryLimit - Memory, HistoryReserve) : Settings.StoreBytesMax - Bytes;
        var room = Math.Min(Settings.HistoryBytesMax, free);
        while (_history.Count > 0)
        {
            var (revision, time, _) = _history.Oldest;
            var isNeeded = Revision - revision < Settings.HistoryRevisions || Time - time < Settings.HistoryAge.Ticks;
            if (isNeeded && _history.Bytes <= room) return;

            Compact(revision);
        }
    }
}
