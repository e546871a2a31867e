using RaftAkka.Cluster.Aggregates.Copies;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>
/// A query of the state at an earlier version. The caller's instance rebuilds that state under its load
/// limiter, and does not cache it.
/// </summary>
internal sealed class EarlierQuery(
    EngineServices services, string id, long version, Func<CommittedState, Task<Outcome>> answer)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private volatile string? _lastReason;

    public EarlierQuery(EngineServices services, string id, long version, LocalQuery query)
        : this(services, id, version, async state =>
            (await new HandlerRun(id, query, services).RunAsync(state).ConfigureAwait(false)).Outcome) =>
        Bytes = query.Bytes;

    public int Bytes { get; }

    /// <summary>
    /// Completes when the application's code has returned, which may be long after the call has ended.
    /// </summary>
    public Task Computation { get; private set; } = Task.CompletedTask;

    /// <returns>
    /// <see cref="Answered"/> or <see cref="Failed"/>. Returns early if the token is canceled.
    /// </returns>
    public async Task<Outcome> RunAsync(CancellationToken token)
    {
        var timeout = services.Type.Options.CallTimeout;
        using var limit = new CancellationTokenSource(timeout, services.Scheduler.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);

        // The application's code cannot be aborted, so if a replay or a handler hangs, just stop waiting for
        // it.
        var running = RetryAsync(either.Token);
        Computation = running;
        var ended = running.WaitAsync(either.Token);
        await ((Task)ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ended.IsCompletedSuccessfully ? await ended.ConfigureAwait(false) : new Failed(
            AggregateFailure.Unavailable,
            FormattableString.Invariant($"It had no answer within {timeout.TotalSeconds} s. ")
            + (_lastReason ?? $"Its replay up to version {version}, or its handler, has not ended."));
    }

    private async Task<Outcome> RetryAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                stop.ThrowIfCancellationRequested();
                return await AttemptAsync(stop).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                stop.ThrowIfCancellationRequested();
                if (services.OutcomeOf(e) is Failed failed) return failed;
                if (services.Instance.IsStopping())
                    return new Failed(AggregateFailure.Unavailable, Outcome.ReasonOf(e));

                _lastReason = Outcome.ReasonOf(e);
            }

            // Pass no token: a canceled delay would continue on the thread pool, and race with the call's
            // end.
            await Task.Delay(RetryDelay, services.Scheduler.Clock, CancellationToken.None)
                .ConfigureAwait(false);
        }
    }

    private async Task<Outcome> AttemptAsync(CancellationToken stop)
    {
        using var ticket = new LoadLimiter.Ticket(services.Instance.Loads);
        var history = await History.OpenAsync(services.Storing, id, ContinueAsync).ConfigureAwait(false);
        if (HistoryFailures.OfVersion(version, history.Highest, history.Numbering) is { } unknown)
            return unknown;

        ticket.OnCaller();
        var events = history.Numbering.CountTo(version);
        await ticket.WaitAsync(weight: services.Storing.IsShort(events) ? 0 : 1, events)
            .ConfigureAwait(false);
        stop.ThrowIfCancellationRequested();

        // Check for an erase or a restore even if the replay fails, because it would explain the failure.
        var answering = AnswerAsync(history, ticket);
        await ((Task)answering).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await history.IsReplacedAsync().ConfigureAwait(false)
            ? HistoryFailures.Replaced
            : await answering.ConfigureAwait(false);

        Task ContinueAsync() =>
            stop.IsCancellationRequested ? Task.FromCanceled(stop) : ticket.ContinueAsync();
    }

    private async Task<Outcome> AnswerAsync(History history, LoadLimiter.Ticket ticket)
    {
        var ((value, after), deletedTo) =
            await services.Loader.FindStartAsync(history, version).ConfigureAwait(false);
        if (after < Math.Min(version, deletedTo))
            return HistoryFailures.OfDeleted(deletedTo, "Only the states from a snapshot on remain.");

        value = await history.ReplayAsync(value, after, version).ConfigureAwait(false);
        var state = history.StateOf(value, mark: default) with { Highest = version };

        // Release the ticket first: the handler may read a history or another aggregate, which needs a ticket
        // too.
        ticket.Dispose();
        return await answer(state).ConfigureAwait(false);
    }
}
