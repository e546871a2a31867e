using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;

namespace RaftAkka.Etcd.Services;

/// <summary>
/// Writes the responses of one watch stream, one at a time. A progress response names one revision for all
/// watchers: each has sent every event up to it, and none a later one. So while a progress response is due,
/// later events wait.
/// </summary>
internal sealed class WatchResponses(CallStream<WatchRequest, WatchResponse> stream) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private long _latest;
    private Barrier? _barrier;

    public async Task WriteAsync(WatchResponse response, CancellationToken stop)
    {
        await _turn.WaitAsync(stop);
        try
        {
            await stream.WriteAsync(response);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>
    /// Writes what a watcher has up to a revision, and then lets it advance to that revision.
    /// </summary>
    /// <param name="cursor">The watcher's cursor.</param>
    /// <param name="fetch">
    /// Gets the watcher's changes, and returns that revision. It runs when the watcher may write, so the
    /// watchers of a slow client hold no memory while they wait.
    /// </param>
    /// <param name="send">Writes the watcher's responses up to a revision.</param>
    /// <param name="stop">Ends the wait.</param>
    public async Task AdvanceAsync(
        WatcherCursor cursor, Func<long> fetch, Func<long, Task> send, CancellationToken stop)
    {
        for (long? through = null; ;)
        {
            Barrier? barrier;
            await _turn.WaitAsync(stop);
            try
            {
                (barrier, through) = (_barrier, through ?? fetch());
                var until = Math.Min(through.Value, barrier?.Revision ?? long.MaxValue);
                await send(until);
                cursor.AdvanceTo(until);
                if (until == through) return;
            }
            finally
            {
                _turn.Release();
            }

            await barrier!.Lifted.Task.WaitAsync(stop);
        }
    }

    /// <summary>Writes a response from within <see cref="AdvanceAsync"/>.</summary>
    public Task SendAsync(WatchResponse response, LongList? rest = null)
    {
        _latest = Math.Max(_latest, response.Header.Revision);
        return stream.WriteAsync(response, rest);
    }

    /// <summary>Holds back events after a revision until <see cref="Resume"/>.</summary>
    /// <returns>That revision, or the latest one that a response has named.</returns>
    public async Task<long> PauseAsync(long revision, CancellationToken stop)
    {
        await _turn.WaitAsync(stop);
        _barrier = new Barrier(_latest = Math.Max(revision, _latest));
        var paused = _latest;
        _turn.Release();
        return paused;
    }

    public void Resume() => Interlocked.Exchange(ref _barrier, null)?.Lifted.SetResult();

    public void Dispose() => _turn.Dispose();

    private sealed record Barrier(long Revision)
    {
        public TaskCompletionSource Lifted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>The revision up to which a watcher has sent all its events. Thread-safe.</summary>
internal sealed class WatcherCursor(long revision)
{
    private readonly Lock _gate = new();
    private long _revision = revision;
    private (long Revision, TaskCompletionSource Reached)? _awaited;

    public long Revision => Volatile.Read(ref _revision);

    public void AdvanceTo(long reached)
    {
        lock (_gate)
        {
            _revision = Math.Max(_revision, reached);
            if (_awaited is { } awaited && awaited.Revision <= _revision) awaited.Reached.TrySetResult();
        }
    }

    /// <summary>Completes at a revision. Only the task of the latest call does.</summary>
    public Task ReachAsync(long goal)
    {
        lock (_gate)
        {
            if (_revision >= goal) return Task.CompletedTask;
            _awaited = (goal, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            return _awaited.Value.Reached.Task;
        }
    }
}
