using RaftAkka.Memory;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// The captured states from which one server answers the later pages of lists. A capture shares the store's
/// entries, so it costs only the memory of those that have changed since, each once.
/// </summary>
internal sealed class PinnedRevisions
{
    /// <summary>The time that a list may take.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(10);

    /// <summary>The time that a list may pause between two pages.</summary>
    public static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(1);

    private const int PinsMax = 256;

    // The answer with the last page may get lost.
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(5);

    // In the order of their capture.
    private readonly List<Pin> _pins = [];
    private long _bytes;

    /// <summary>The memory that all captures together may keep from being freed.</summary>
    public MemoryShare Memory { get; set; } = StoreShares.Unclaimed.Lists;

    public int Count => _pins.Count;

    /// <summary>The pin of a revision, for another page; null if there is none.</summary>
    public Pin? Use(long revision)
    {
        var pin = _pins.Find(other => other.Revision == revision);
        if (pin is not null) (pin.Pause, pin.IsUsed) = (TimeSpan.Zero, true);
        return pin;
    }

    /// <summary>Pins a revision with a view that was captured just now.</summary>
    public Pin Add(long revision, KeyValueState view)
    {
        if (_pins.Count == PinsMax) Evict();

        var pin = new Pin(revision, view) { OwnBytes = view.History.BytesWithTail };
        _pins.Add(pin);
        _bytes += pin.OwnBytes;
        while (_bytes > Memory.Bytes) Evict();
        return pin;
    }

    /// <summary>Call when a key changes.</summary>
    /// <param name="before">The entry that is replaced or deleted; null for a new key.</param>
    public void OnChanging(StoredEntry? before)
    {
        if (_pins.Count == 0) return;

        // The tree copies a shared leaf before it changes it. The newest capture has the original.
        _bytes += _pins[^1].CountCopiedLeaf();
        if (before is { } entry) CountReplaced(entry);
        while (_bytes > Memory.Bytes) Evict();
    }

    /// <summary>Ends the lists that a client's compaction has overtaken.</summary>
    public void OnErased(long revision) => ReleaseAll(pin => pin.Revision < revision);

    public void Sweep(TimeSpan elapsed)
    {
        foreach (var pin in _pins) (pin.Age, pin.Pause) = (pin.Age + elapsed, pin.Pause + elapsed);
        ReleaseAll(pin => pin.Age > TimeMax || pin.Pause > (pin.HasLists ? PauseMax : Linger));
    }

    // All captures since the entry was written hold it. The oldest of them is charged.
    private void CountReplaced(StoredEntry entry)
    {
        const int OverheadBytes = 72;
        var (bytes, written, oldest) = (entry.Bytes + OverheadBytes, entry.Version.ModRevision, _pins.Count);
        while (oldest > 0 && _pins[oldest - 1].View.Revision >= written) _pins[--oldest].HeldBytes += bytes;
        if (oldest == _pins.Count) return;

        _pins[oldest].ChargedBytes += bytes;
        _bytes += bytes;
    }

    // Many clients never ask for a second page.
    private void Evict() => Release(Math.Max(0, _pins.FindIndex(pin => !pin.IsUsed || !pin.HasLists)));

    private void ReleaseAll(Predicate<Pin> isOver)
    {
        for (var i = _pins.Count - 1; i >= 0; i--)
            if (isOver(_pins[i])) Release(i);
    }

    private void Release(int index)
    {
        var pin = _pins[index];
        _pins.RemoveAt(index);
        pin.Claim.Dispose();
        _bytes -= pin.OwnBytes + pin.ChargedBytes;
        if (index == _pins.Count) return;

        var next = _pins[index];
        var inherited = Math.Min(pin.ChargedBytes, next.HeldBytes - next.ChargedBytes);
        next.ChargedBytes += inherited;
        _bytes += inherited;
    }

    /// <summary>A revision that lists are reading.</summary>
    internal sealed class Pin(long revision, KeyValueState view)
    {
        private const int LeafBytes = 640;
        private const int EntriesPerLeafMin = 31;

        private int _lists;
        private int _copiedLeaves;

        public long Revision => revision;

        /// <summary>The state at that revision, or a later one with the history back to it.</summary>
        public KeyValueState View => view;

        /// <summary>The pin's own claim. That of the view ends with the first page.</summary>
        public EntryClaim Claim { get; } = view.Claim!.Share();

        public TimeSpan Age { get; set; }

        /// <summary>The time since the last page.</summary>
        public TimeSpan Pause { get; set; }

        /// <summary>Whether a second page was read.</summary>
        public bool IsUsed { get; set; }

        /// <summary>The size of the view's history and of its old leaves.</summary>
        public long OwnBytes { get; set; }

        /// <summary>The size of the view's entries that the store no longer has.</summary>
        public long HeldBytes { get; set; }

        /// <summary>The part of <see cref="HeldBytes"/> that no older capture holds.</summary>
        public long ChargedBytes { get; set; }

        /// <summary>Whether a list has yet to read its last page.</summary>
        public bool HasLists => Volatile.Read(ref _lists) > 0;

        /// <summary>Call before a page is read. A list may have read its first pages elsewhere.</summary>
        public void OnPage(bool isFirst)
        {
            if (isFirst) Interlocked.Increment(ref _lists);
            while (!HasLists) Interlocked.Increment(ref _lists);
        }

        /// <summary>Any thread may call this.</summary>
        public void OnLastPage() => Interlocked.Decrement(ref _lists);

        /// <returns>The additional memory, in bytes.</returns>
        public int CountCopiedLeaf()
        {
            if (_copiedLeaves > view.Count / EntriesPerLeafMin) return 0;

            _copiedLeaves++;
            OwnBytes += LeafBytes;
            return LeafBytes;
        }
    }
}
