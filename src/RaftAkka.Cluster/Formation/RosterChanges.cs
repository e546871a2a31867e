using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// Ends the pause between a node's steps when the roster changes, so that a restarted node is answered and
/// its predecessor downed at once. It only saves time: the steps read the roster themselves.
/// </summary>
internal sealed class RosterChanges : IDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    // Neither is disposed: they have no timer or handle, and the watch uses them until it has ended.
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _changed = new(0);

    public RosterChanges(IKeyValueClient store, string prefix) =>
        _ = WatchAsync(store, KeyRange.Prefix(prefix));

    /// <summary>Waits for a change since the last call, or for the time to pass.</summary>
    public Task WaitAsync(TimeSpan time) => _changed.WaitAsync(time);

    public void Dispose() => _stop.Cancel();

    private async Task WatchAsync(IKeyValueClient store, KeyRange keys)
    {
        while (!_stop.IsCancellationRequested)
        {
            await FollowAsync(store, keys).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(RetryDelay, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task FollowAsync(IKeyValueClient store, KeyRange keys)
    {
        await foreach (var _ in store.WatchAsync(new WatchQuery(keys), _stop.Token).ConfigureAwait(false))
            if (_changed.CurrentCount == 0) _changed.Release();
    }
}
