using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

// Captures for snapshots, and how a state is built from one.
internal sealed partial class KeyValueState
{
    private KeyValueState(EntryTree entries, History history, EntryTree deleted, long compacted)
    {
        (_entries, _history, _deleted, CompactedRevision) = (entries, history, deleted, compacted);
        Tail = new HistoryTail(history, deleted, compacted);
    }

    /// <summary>A state without history.</summary>
    /// <param name="revision">The current revision.</param>
    /// <param name="compacted">The earliest revision that the history will reach.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="entries">The current entries.</param>
    /// <param name="size">Their size.</param>
    public KeyValueState(long revision, long compacted, KeyValueSettings settings, EntryTree entries, Footprint size)
        : this(entries, new History(), new EntryTree(), compacted) =>
        (Revision, Settings, _size) = (revision, settings, size);

    /// <summary>All current entries.</summary>
    public IEnumerable<StoredEntry> Entries => _entries.From(default);

    /// <summary>The changes in the history, oldest first.</summary>
    public History History => _history;

    /// <summary>A capture can be read until its claim ends; null for the store itself.</summary>
    public EntryClaim? Claim { get; private init; }

    /// <summary>Returns the current state for reading, which later commands do not change.</summary>
    public KeyValueState Capture() => Capture(_history.Capture(), new EntryTree());

    /// <summary>The same for queries, on any thread, which read no revision before the given one.</summary>
    public KeyValueState CaptureView(long earliest) => earliest < Revision
        ? Capture(_history.CaptureAfter(earliest), _deleted.Capture())
        : Capture(new History(), new EntryTree());

    private KeyValueState Capture(History history, EntryTree deleted)
    {
        _sharedThrough = Revision;
        return new KeyValueState(_entries.Capture(), history, deleted, CompactedRevision)
        {
            Revision = Revision, Settings = Settings, _size = _size, Records = Records, Refused = Refused,
            MemoryLimit = MemoryLimit, Etcd = Etcd, Claim = Recycler.Claim(),
        };
    }

    /// <summary>Returns the state that replaces this one: the same keys at a later revision, without history.</summary>
    public KeyValueState SkipTo(long revision) => new(_entries, _history.Successor(), new EntryTree(), revision)
    {
        Revision = revision, SkippedTo = revision, Settings = Settings, _size = _size, Records = Records, Refused = Refused,
        MemoryLimit = MemoryLimit, Etcd = Etcd, Leases = Leases, _sharedThrough = _sharedThrough, _recycler = _recycler,
    };

    /// <summary>Adds a change to the history of a restored state, oldest first.</summary>
    /// <returns>
    /// Whether the change made the key's current state, which has to be true for the last change of each key.
    /// </returns>
    public bool Recall(in PastChange change)
    {
        var latest = _entries.Find(change.Key) ?? _deleted.Find(change.Key);
        var position = _history.Add(new PastChange
        {
            Revision = change.Revision, Time = change.Time, Deletes = change.Deletes, Key = change.Key,
            Previous = latest?.LastChange ?? 0, VersionBefore = change.VersionBefore, ValueBefore = change.ValueBefore,
        });
        if (latest is { Version.Version: > 0 } current)
        {
            current.LinkTo(position);
            return current.Version.ModRevision == change.Revision;
        }

        // A key that is not in the tree was deleted by its last change.
        _deleted.Put(new StoredEntry(change.Key, [], new KeyVersion(0, change.Revision, 0), position));
        return false;
    }
}
