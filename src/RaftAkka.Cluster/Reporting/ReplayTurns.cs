using System.Collections.Concurrent;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Reporting;

/// <summary>
/// Lets the lookups of one aggregate compute its state one after the other. An <c>Apply</c> that hangs cannot
/// be ended, so each click would otherwise cost another thread. Thread-safe.
/// </summary>
internal sealed class ReplayTurns
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private static readonly Failed Busy = new(
        AggregateFailure.Unavailable, "An earlier lookup still replays its events. Try again later.");

    private readonly ConcurrentDictionary<string, Task> _running = new();

    public async Task<Outcome> RunAsync(string persistenceId, EarlierQuery query, CancellationToken token)
    {
        var own = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        while (_running.GetOrAdd(persistenceId, own.Task) is var other && other != own.Task)
        {
            await other.WaitAsync(Patience, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!other.IsCompleted) return Busy;
        }

        try
        {
            return await query.RunAsync(token).ConfigureAwait(false);
        }
        finally
        {
            _ = EndTurnAsync();
        }

        async Task EndTurnAsync()
        {
            await query.Computation.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _running.TryRemove(persistenceId, out _);
            own.SetResult();
        }
    }
}
