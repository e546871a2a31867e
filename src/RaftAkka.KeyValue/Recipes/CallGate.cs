namespace RaftAkka.KeyValue.Recipes;

/// <summary>
/// Lets a number of calls run at a time, and the others in their order. Unlike a <see cref="SemaphoreSlim"/>,
/// it continues them on the releasing thread, as the simulator needs. Thread-safe.
/// </summary>
internal sealed class CallGate(int runningMax)
{
    private readonly Lock _lock = new();
    private readonly Queue<TaskCompletionSource> _waiting = new();
    private int _running;

    public async Task<T> RunAsync<T>(Func<Task<T>> call, CancellationToken stop)
    {
        if (Enter() is { } turn) await turn.WaitInlineAsync(stop).ConfigureAwait(false);
        try
        {
            return await call().ConfigureAwait(false);
        }
        finally
        {
            Leave();
        }
    }

    // Null if the call may run at once.
    private TaskCompletionSource? Enter()
    {
        lock (_lock)
        {
            if (_running < runningMax)
            {
                _running++;
                return null;
            }

            var turn = new TaskCompletionSource();
            _waiting.Enqueue(turn);
            return turn;
        }
    }

    private void Leave()
    {
        TaskCompletionSource? next;
        do
        {
            lock (_lock)
                if (!_waiting.TryDequeue(out next)) _running--;
        }
        while (next is not null && !next.TrySetResult());
    }
}

/// <summary>Waits that never move to another thread.</summary>
internal static class InlineWaits
{
    /// <summary>Waits for a signal. The token cancels the signal itself, so its sender notices.</summary>
    public static async Task WaitInlineAsync(this TaskCompletionSource signal, CancellationToken stop)
    {
        using var canceling = stop.Register(() => signal.TrySetCanceled(stop));
        await signal.Task.ConfigureAwait(false);
    }
}
