using System.Runtime.CompilerServices;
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
    /// 1 to 128 bytes of UTF-8. A later call with the same id and key gets the same outcome. If it is null,
    /// each call counts as a new command.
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

    /// <summary>Runs a query on a state that includes all events stored before the call.</summary>
    /// <exception cref="AggregateCallException">The query has failed. It is safe to repeat.</exception>
    Task<TAnswer> QueryAsync<TAnswer>(
        string id, IQuery<TAnswer> query, CancellationToken cancellationToken = default);

    /// <summary>Answers from an earlier state, which this instance computes from the events.</summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="version">The number of the last event to apply; 0 for the initial state.</param>
    /// <param name="query">The query. Its handler gets that version, and the current time.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="AggregateCallException">The query has failed. It is safe to repeat.</exception>
    Task<TAnswer> QueryAtVersionAsync<TAnswer>(
        string id, long version, IQuery<TAnswer> query, CancellationToken cancellationToken = default) =>
        throw MissingMember.Of(this);

    /// <summary>
    /// Reads the events that were stored before the enumeration began, oldest first, and as <c>Apply</c> gets
    /// them. An id without events has an empty history.
    /// </summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="afterVersion">
    /// Only events after this version are read. It must not exceed the aggregate's current version.
    /// </param>
    /// <param name="cancellationToken">Ends the read.</param>
    /// <exception cref="AggregateCallException">The enumeration throws it if the read fails.</exception>
    IAsyncEnumerable<AggregateEvent> ReadEventsAsync(
        string id, long afterVersion = 0, CancellationToken cancellationToken = default) =>
        throw MissingMember.Of(this);

    /// <summary>
    /// As <see cref="ReadEventsAsync"/>, but then waits for new events, without a time limit and through
    /// outages of the journal. An erase or a restore ends it with
    /// <see cref="AggregateFailure.HistoryReplaced"/>.
    /// </summary>
    /// <inheritdoc cref="ReadEventsAsync"/>
    IAsyncEnumerable<AggregateEvent> FollowEventsAsync(
        string id, long afterVersion = 0, CancellationToken cancellationToken = default) =>
        throw MissingMember.Of(this);

    /// <summary>
    /// Lists the ids of this class that had events before the enumeration began, each once, in the order of
    /// their first write. It reads the ids of all classes to find them.
    /// </summary>
    /// <exception cref="AggregateCallException">The enumeration throws it if the read fails.</exception>
    IAsyncEnumerable<string> ListIdsAsync(CancellationToken cancellationToken = default) =>
        throw MissingMember.Of(this);

    /// <summary>
    /// Removes an aggregate's events, snapshots, idempotency keys, answers and reminders. The aggregate
    /// returns to its initial state.
    /// </summary>
    /// <remarks>
    /// The messages that it has sent still arrive. While a message to it is pending, the erase waits for up
    /// to <c>CallTimeout</c>, and then fails: see <see cref="AggregateOptions.FailEraseIfMessagesPending"/>.
    /// In the aggregate's own handler, the call returns at once, and takes effect with the decision.
    /// </remarks>
    /// <exception cref="AggregateCallException">
    /// Nothing is removed, unless the outcome is unknown. It is safe to call again.
    /// </exception>
    Task EraseAsync(string id, CancellationToken cancellationToken = default);
}

// Members added since 0.8.0 have default implementations, so that older implementations of the interface
// still load. This helper is outside the interface, because a mocking library could try to implement it.
file static class MissingMember
{
    public static NotSupportedException Of(object client, [CallerMemberName] string method = "") =>
        new($"{client.GetType().Name} does not implement {method}. Add that method to the class.");
}
