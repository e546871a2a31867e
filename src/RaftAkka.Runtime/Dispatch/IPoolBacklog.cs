namespace RaftAkka.Dispatch;

/// <summary>
/// Tells <see cref="PoolWork"/> whether the queue of .NET's pool is so long that Raft's work must pass it.
/// </summary>
internal interface IPoolBacklog
{
    /// <summary>The monotonic time.</summary>
    TimeSpan Now { get; }

    bool Exists { get; }

    /// <summary>Call it for an item that is still in the pool's queue, or leaves it now.</summary>
    void OnWait(TimeSpan since);
}
