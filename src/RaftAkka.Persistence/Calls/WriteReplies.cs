using System.Collections.Immutable;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Replies to writes in the order of their arrival, and fails those that take too long. Thread-safe.
/// </summary>
/// <remarks>
/// Akka's journal does this with a timer for each write, and with an actor that sorts the replies. All
/// writes have the same timeout, so here one timer for the oldest write is enough.
/// </remarks>
/// <param name="callTimeout">The timeout of a write; may be infinite.</param>
internal sealed class WriteReplies(TimeSpan callTimeout)
{
    // A timer takes no more than 49 days.
    private static readonly TimeSpan DelayMax = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private readonly Queue<OpenWrite> _writes = new();
    private bool _isReplying;
    private bool _isWatching;

    /// <summary>Call in the order of the writes' arrival.</summary>
    /// <param name="write">The write.</param>
    /// <param name="written">Null, or for each atomic write the reason for its rejection or null.</param>
    public void Add(OpenWrite write, Task<IImmutableList<Exception?>?> written)
    {
        var hasEnded = written.IsCompleted;
        if (hasEnded) write.End(written);

        bool beginsWatch;
        lock (_gate)
        {
            _writes.Enqueue(write);
            beginsWatch = !_isWatching && callTimeout != Timeout.InfiniteTimeSpan;
            _isWatching |= beginsWatch;
        }

        if (hasEnded) SendReplies();
        else written.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(OnWritten);
        if (beginsWatch) _ = WatchAsync();

        void OnWritten()
        {
            write.End(written);
            SendReplies();
        }
    }

    // One thread at a time replies, and also serves the writes that others end meanwhile.
    private void SendReplies()
    {
        lock (_gate)
        {
            if (_isReplying) return;
            _isReplying = true;
        }

        while (TakeEnded() is { } write) write.Reply();
    }

    private OpenWrite? TakeEnded()
    {
        lock (_gate)
        {
            _isReplying = _writes.TryPeek(out var oldest) && oldest.HasEnded;
            return _isReplying ? _writes.Dequeue() : null;
        }
    }

    // Akka's circuit breaker uses real time too, whatever scheduler the actor system has.
    private async Task WatchAsync()
    {
        while (FailOverdue() is { } left)
            await Task.Delay(left < DelayMax ? left : DelayMax).ConfigureAwait(false);
    }

    /// <returns>The time that the oldest open write has left; null if the watch has ended.</returns>
    private TimeSpan? FailOverdue()
    {
        while (OldestOpen() is { } write)
        {
            // A timer rounds down to milliseconds.
            var left = callTimeout - write.Age;
            if (left > TimeSpan.Zero) return left + TimeSpan.FromMilliseconds(1);

            write.TimeOut();
            SendReplies();
        }

        return null;
    }

    private OpenWrite? OldestOpen()
    {
        lock (_gate)
        {
            var oldest = _writes.FirstOrDefault(write => !write.IsDecided);
            _isWatching = oldest is not null;
            return oldest;
        }
    }
}
