using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Views.Reading;

/// <summary>
/// Keeps the queries of all views from taking every core and thread. SQLite computes on its caller's thread,
/// so a burst of slow queries would delay heartbeats until the cluster evicts this instance.
/// </summary>
/// <param name="count">How many slow statements may compute at once.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphores have no wait handles.")]
internal sealed class QuerySlots(int count)
{
    /// <summary>
    /// How many slow asynchronous statements may block their threads while waiting for a slot.
    /// </summary>
    public const int BlockedMax = 16;

    private readonly SemaphoreSlim _slots = new(count);
    private readonly SemaphoreSlim _permits = new(count + BlockedMax);

    /// <summary>Leaves one core to the rest of the process.</summary>
    public QuerySlots()
        : this(Math.Max(1, Environment.ProcessorCount - 1))
    {
    }

    public int Count => count;

    public int FreePermits => _permits.CurrentCount;

    public bool TryTakePermit() => _permits.Wait(0);

    public Task<bool> WaitForPermitAsync(TimeSpan timeout, CancellationToken token) =>
        _permits.WaitAsync(timeout, token);

    public void ReleasePermit() => _permits.Release();

    /// <summary>
    /// Blocks until a slot is free. It never throws, because it runs in a callback from SQLite.
    /// </summary>
    public bool TryTake(TimeSpan timeout, CancellationToken token)
    {
        var asked = _slots.WaitAsync(timeout, token);
        try
        {
            return BlockedThreads.Wait(asked, timeout);
        }
        catch (Exception e) when (e is TimeoutException or LastThreadException or AggregateException)
        {
            _ = ReleaseIfGrantedAsync(asked);
            return false;
        }
    }

    public void Release() => _slots.Release();

    private async Task ReleaseIfGrantedAsync(Task<bool> asked)
    {
        await ((Task)asked).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (asked is { IsCompletedSuccessfully: true, Result: true }) Release();
    }
}
