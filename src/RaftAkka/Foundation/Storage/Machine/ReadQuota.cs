namespace RaftAkka.Machine;

/// <summary>
/// Limits the total size of the unanswered queries at one server, from their arrival until the state machine
/// has answered them. When a slow machine uses up the limit, clients are refused as busy. The server and the
/// machine use this object from different threads.
/// </summary>
/// <param name="bytesMax">The number of bytes at which no further batch is accepted.</param>
internal sealed class ReadQuota(long bytesMax)
{
    private long _bytes;

    /// <summary>The size of the unanswered queries.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>
    /// Counts a batch of queries, unless the limit is reached. An accepted batch may exceed the limit.
    /// </summary>
    /// <returns>Whether the batch is accepted.</returns>
    public bool TryTake(int bytes)
    {
        if (Bytes >= bytesMax) return false;

        Interlocked.Add(ref _bytes, bytes);
        return true;
    }

    /// <summary>Call when an accepted batch was answered or refused.</summary>
    public void Return(int bytes) => Interlocked.Add(ref _bytes, -bytes);
}
