namespace RaftAkka.KeyValue.Data;

/// <summary>
/// How much history the store keeps, and how large it may get. The settings are part of the replicated state: <see
/// cref="IKeyValueClient.ConfigureAsync"/> changes those that you have set, for all servers.
/// </summary>
/// <remarks>
/// A change stays in the history while it is younger than <see cref="HistoryAge"/> or one of the latest <see
/// cref="HistoryRevisions"/>, but at most as long as <see cref="HistoryBytesMax"/> and <see cref="StoreBytesMax"/> have room for
/// it. Old history never keeps the store from growing.
/// </remarks>
public sealed record KeyValueSettings
{
    // Null until it is set.
    private readonly TimeSpan? _historyAge;
    private readonly long? _historyRevisions;
    private readonly long? _historyBytesMax;
    private readonly long? _storeBytesMax;

    /// <summary>
    /// How long a change stays in the history, measured by the clocks of the leaders that wrote the commands.
    /// Default: 10 minutes.
    /// </summary>
    public TimeSpan HistoryAge
    {
        get => _historyAge ?? TimeSpan.FromMinutes(10);
        init => _historyAge = value;
    }

    /// <summary>The number of latest revisions that are kept, however old they are. Default: 10,000.</summary>
    public long HistoryRevisions { get => _historyRevisions ?? 10_000; init => _historyRevisions = value; }

    /// <summary>
    /// The maximum size of the history, in bytes. A change takes about 80 bytes, its key, and the value before it. Default: 16
    /// MiB.
    /// </summary>
    public long HistoryBytesMax
    {
        get => _historyBytesMax ?? 16 * 1024 * 1024;
        init => _historyBytesMax = value;
    }

    /// <summary>
    /// The maximum size of all keys, values and history, in bytes. Beyond it, requests that add data fail with <see
    /// cref="KeyValueRefusal.StoreFull"/>, until others have deleted some. With the default, <see cref="long.MaxValue"/>, the
    /// limit is automatic: about a third of the smallest voter's heap, for all stores of its process.
    /// Any other value replaces the automatic limit.
    /// </summary>
    /// <remarks>
    /// The automatic limit also counts overhead: 112 bytes per key, 512 per lease, and for a key with a lease
    /// another 80 plus the key's length. Leases and their keys may exceed the limit by a sixteenth. The
    /// history gets the free space, at least 16 MiB. The leader logs the limit once a quarter is used, and
    /// again when heaps or members change.
    /// </remarks>
    public long StoreBytesMax { get => _storeBytesMax ?? long.MaxValue; init => _storeBytesMax = value; }

    internal bool IsValid =>
        HistoryAge >= TimeSpan.Zero && HistoryRevisions >= 0 && HistoryBytesMax >= 0 && StoreBytesMax >= 0;

    internal bool SetsAll =>
        (_historyAge, _historyRevisions, _historyBytesMax, _storeBytesMax) is ({ }, { }, { }, { });

    internal bool SetsNone =>
        (_historyAge, _historyRevisions, _historyBytesMax, _storeBytesMax) is (null, null, null, null);

    private (TimeSpan, long, long, long) Values =>
        (HistoryAge, HistoryRevisions, HistoryBytesMax, StoreBytesMax);

    /// <summary>Compares the values, whether they were set or are defaults.</summary>
    public bool Equals(KeyValueSettings? other) => Values == other?.Values;

    /// <inheritdoc/>
    public override int GetHashCode() => Values.GetHashCode();

    /// <summary>The settings that were set here, and the current ones for the rest.</summary>
    internal KeyValueSettings Over(KeyValueSettings current) => new()
    {
        HistoryAge = _historyAge ?? current.HistoryAge,
        HistoryRevisions = _historyRevisions ?? current.HistoryRevisions,
        HistoryBytesMax = _historyBytesMax ?? current.HistoryBytesMax,
        StoreBytesMax = _storeBytesMax ?? current.StoreBytesMax,
    };
}
