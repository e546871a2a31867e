namespace RaftAkka.KeyValue.Storage;

// What this server keeps for its watches and lists. None of it is replicated.
internal sealed partial class KeyValueState
{
    /// <summary>The watches that hear of each revision; null for a captured state.</summary>
    public WaitingWatches? Watches { get; set; }

    /// <summary>The order of the waiters for locks; null for a captured state.</summary>
    public CreationIndexes? Creations { get; set; }

    /// <summary>The compacted changes that watches can still read.</summary>
    public HistoryTail Tail { get; }

    /// <summary>The revision of the jump that made this state, which changed no key; otherwise 0.</summary>
    public long SkippedTo { get; private init; }

    /// <summary>The revisions that lists are reading.</summary>
    public PinnedRevisions Pins { get; } = new();

    /// <summary>The limits for tail, pins and recycler.</summary>
    public StoreShares Shares
    {
        get => field ?? StoreShares.Unclaimed;
        set => (field, Tail.Memory, Pins.Memory) = (value, value.Watches, value.Lists);
    }

    /// <summary>Compacts for a client, which also wants the old values removed from tail and lists.</summary>
    public void Erase(long revision)
    {
        Compact(revision);
        Tail.OnErased(revision, Time);
        Pins.OnErased(Math.Max(revision, Etcd?.CompactedAt ?? 0));
        Watches?.ReportProgress(this);
    }

    /// <summary>The revision of a key's last change; 0 if the history has none and the key does not exist.</summary>
    public long LastRevisionOf(ReadOnlySpan<byte> key) => (_entries.Find(key) ?? _deleted.Find(key))?.Version.ModRevision ?? 0;

    /// <summary>The position of the last change of a key that has one in the history.</summary>
    public long LastChangeOf(ReadOnlySpan<byte> key) => (_entries.Find(key) ?? _deleted.Find(key))!.Value.LastChange;
}
