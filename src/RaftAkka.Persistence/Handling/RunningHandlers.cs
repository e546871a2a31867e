namespace RaftAkka.Persistence.Handling;

/// <summary>
/// The handlers of a projection that run in this process. An abandoned handler has ignored its token, and may
/// outlast its worker. All members are thread-safe.
/// </summary>
internal sealed class RunningHandlers
{
    /// <summary>Each abandoned handler holds a scope, and perhaps a thread.</summary>
    public const int AbandonedMax = 32;

    /// <summary>The retries of one event must not use them all up, or its skip would free nothing.</summary>
    public const int AbandonedPerEventMax = 8;

    private readonly Lock _lock = new();
    private readonly List<Abandoned> _abandoned = [];
    private int _running;

    /// <summary>Whether a handler is in a call now, be it abandoned or not.</summary>
    public bool IsAnyRunning => Volatile.Read(ref _running) > 0;

    public void Enter() => Interlocked.Increment(ref _running);

    public void Leave() => Interlocked.Decrement(ref _running);

    /// <param name="worker">The index of the handler's worker.</param>
    /// <param name="offset">The event at which the handler was canceled; null if there was none.</param>
    /// <param name="disposed">Ends when the handler has ended, and its scope is disposed.</param>
    public void Abandon(int worker, long? offset, Task disposed)
    {
        lock (_lock) _abandoned.Add(new Abandoned(worker, offset, disposed));
    }

    public bool HasAbandoned(int worker) => AbandonedBy(worker).Length > 0;

    /// <exception cref="InvalidOperationException">The worker must not create another handler.</exception>
    public void RequireFewAbandoned(int worker, long offset)
    {
        var abandoned = AbandonedBy(worker);
        if (abandoned.Count(handler => handler.Offset == offset) >= AbandonedPerEventMax)
            throw new InvalidOperationException(
                $"The event has {AbandonedPerEventMax} canceled handlers that have not ended, and waits for "
                + "one of them. Let handlers heed the context's CancellationToken, or skip the event.");
        if (abandoned.Length >= AbandonedMax)
            throw new InvalidOperationException(
                $"Worker {worker} has {AbandonedMax} canceled handlers that have not ended, and waits for "
                + "one of them. Let handlers heed the context's CancellationToken, and restart the process.");
    }

    private Abandoned[] AbandonedBy(int worker)
    {
        lock (_lock)
        {
            if (_abandoned.Count == 0) return [];

            _abandoned.RemoveAll(handler => handler.Disposed.IsCompleted);
            return [.. _abandoned.Where(handler => handler.Worker == worker)];
        }
    }

    private sealed record Abandoned(int Worker, long? Offset, Task Disposed);
}
