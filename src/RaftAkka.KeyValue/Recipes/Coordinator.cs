using System.Text;

namespace RaftAkka.KeyValue.Recipes;

/// <summary>
/// Creates locks, semaphores, elections, barriers and queues in a key-value store. Safe to use from many threads; one instance
/// serves a whole process, and renews all its <see cref="Hold"/>s in one message.
/// </summary>
/// <remarks>
/// A name has 1 to 256 bytes of UTF-8, and no <c>#</c>. Its keys begin with the name and <c>#</c>. A call that throws holds nothing:
/// its keys are deleted at once, or after the time to live if the cluster does not answer. A release wakes
/// only the next waiter; that of a semaphore, and an item of a queue, wake one waiter of each coordinator.
/// </remarks>
public sealed class Coordinator : IAsyncDisposable
{
    // With these two limits, the keys of all permits or parties fit into one answer.
    private const int NameBytesMax = 256;
    private const int CountMax = 1000;

    private readonly RecipeStore _store;

    /// <summary>Creates a coordinator. It sends nothing yet.</summary>
    /// <param name="store">The store. The coordinator's reads are always linearizable.</param>
    /// <param name="timeToLive">
    /// How long the holds of a dead process block others: 100 ms to 365 days. A hold survives an outage of half this time. Default 10 s.
    /// </param>
    /// <param name="time">The clock. Default: the system's.</param>
    public Coordinator(IKeyValueClient store, TimeSpan? timeToLive = null, TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(store);
        _store = new RecipeStore(store, timeToLive ?? TimeSpan.FromSeconds(10), time);
    }

    /// <summary>A lock with one holder at a time. It is the write lock of the <see cref="ReadWriteLock"/> with the same name.</summary>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public DistributedLock Lock(string name) => ReadWriteLock(name).Write;

    /// <summary>A lock with one writer, or any number of readers.</summary>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public DistributedReadWriteLock ReadWriteLock(string name) => new(_store, PrefixOf(name, "lock"));

    /// <summary>A lock with several holders at a time.</summary>
    /// <param name="name">The name.</param>
    /// <param name="permits">The number of holders, 1 to 1,000. All users need the same number.</param>
    /// <exception cref="ArgumentException">The name or the number is invalid.</exception>
    public DistributedLock Semaphore(string name, int permits)
    {
        CheckCount(permits, nameof(permits));
        return new DistributedLock(new WaitingLine(_store, PrefixOf(name, "semaphore")) { Permits = permits });
    }

    /// <summary>An election of one leader, whose value everybody can read.</summary>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public DistributedElection Election(string name) => new(_store, PrefixOf(name, "election"));

    /// <summary>A barrier that lets callers pass in groups.</summary>
    /// <param name="name">The name.</param>
    /// <param name="parties">The size of a group, 1 to 1,000. All users need the same number.</param>
    /// <exception cref="ArgumentException">The name or the number is invalid.</exception>
    public DistributedBarrier Barrier(string name, int parties)
    {
        CheckCount(parties, nameof(parties));
        return new DistributedBarrier(_store, PrefixOf(name, "barrier"), parties);
    }

    /// <summary>A work queue that delivers each item at least once.</summary>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public DistributedQueue Queue(string name) => new(_store, PrefixOf(name, "queue"));

    /// <summary>Releases all holds. Calls that wait for one end with <see cref="HoldLostException"/>.</summary>
    public ValueTask DisposeAsync() => _store.DisposeAsync();

    // With a slash as the separator, the lock "a" would wait for the lock "a/b".
    private static string PrefixOf(string name, string recipe)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (Encoding.UTF8.GetByteCount(name) is 0 or > NameBytesMax || name.Contains('#', StringComparison.Ordinal))
            throw new ArgumentException($"Invalid name '{name}': expected 1 to {NameBytesMax} bytes without '#'.", nameof(name));
        return $"{name}#{recipe}/";
    }

    private static void CheckCount(int count, string parameter)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1, parameter);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, CountMax, parameter);
    }
}
