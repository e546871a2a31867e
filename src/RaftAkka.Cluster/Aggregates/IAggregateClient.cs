using RaftAkka.Typed;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>Calls the aggregates of one class, wherever they run. It is a thread-safe singleton.</summary>
/// <typeparam name="TAggregate">A class that <c>AddAggregate</c> has added.</typeparam>
public interface IAggregateClient<TAggregate>
    where TAggregate : Aggregate
{
    /// <summary>Runs a command at most once, and retries it until its outcome is stored.</summary>
    /// <param name="id">The aggregate's id, with 1 to 256 bytes in UTF-8.</param>
    /// <param name="command">The command.</param>
    /// <param name="idempotencyKey">
    /// With 1 to 128 bytes in UTF-8. A later call with this id and key gets the same outcome. With null, each
    /// call counts as a new command.
    /// </param>
    /// <param name="cancellationToken">Ends the wait. The command may still take effect.</param>
    /// <exception cref="AggregateCallException">The command is refused, or has failed.</exception>
    Task<TAnswer> ExecuteAsync<TAnswer>(
        string id, ICommand<TAnswer> command, string? idempotencyKey = null,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ExecuteAsync{TAnswer}"/>
    Task ExecuteAsync(
        string id, ICommand command, string? idempotencyKey = null,
        CancellationToken cancellationToken = default);

    /// <summary>Answers from a state that has all events which were stored before the call.</summary>
    /// <exception cref="AggregateCallException">The query has failed. It is safe to repeat.</exception>
    Task<TAnswer> QueryAsync<TAnswer>(
        string id, IQuery<TAnswer> query, CancellationToken cancellationToken = default);

    /// <summary>
    /// Removes an aggregate's events, snapshots, keys, answers and reminders. It then has its initial state.
    /// </summary>
    /// <remarks>
    /// It first waits for the pending messages from and to the aggregate: up to <c>CallTimeout</c>, but only
    /// about 7 s for a failing one, and not within that aggregate's own handler. It drops those that remain,
    /// unless <see cref="AggregateOptions.FailEraseIfMessagesPending"/> is set.
    /// </remarks>
    /// <exception cref="AggregateCallException">The erase is not finished. Call again.</exception>
    Task EraseAsync(string id, CancellationToken cancellationToken = default);
}
