namespace RaftAkka.Etcd.Calls;

/// <summary>A number of bytes that users take and return. Thread-safe.</summary>
/// <param name="max">The number of bytes, which follows the memory plan.</param>
/// <param name="whole">The budget of which this one is a part; null if there is none.</param>
internal sealed class MemoryBudget(Func<long> max, MemoryBudget? whole = null)
{
    private long _used;

    public long Max => max();

    public long Used => Interlocked.Read(ref _used);

    /// <summary>A watcher takes nothing while the other users of this budget hold more bytes.</summary>
    public long OthersMax { get; init; } = long.MaxValue;

    /// <summary>Takes bytes; false if this budget, or the whole one, does not have them.</summary>
    public bool TryTake(long bytes)
    {
        if (Interlocked.Add(ref _used, bytes) <= Max && whole?.TryTake(bytes) is not false) return true;

        Interlocked.Add(ref _used, -bytes);
        return false;
    }

    /// <summary>Takes bytes, even beyond the maximum.</summary>
    public void Take(long bytes)
    {
        Interlocked.Add(ref _used, bytes);
        whole?.Take(bytes);
    }

    public void Return(long bytes) => Take(-bytes);
}
