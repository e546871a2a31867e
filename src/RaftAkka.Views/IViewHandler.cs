using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;

namespace RaftAkka.Views;

/// <summary>
/// Turns events into the rows of a view. Each instance of the application runs it on all events, also again
/// for a new file. So it must only depend on the event and the rows, and change nothing else.
/// </summary>
/// <typeparam name="TContext">The view's tables.</typeparam>
public interface IViewHandler<in TContext>
    where TContext : DbContext
{
    /// <summary>
    /// Handles the next event. Its changes are saved when the task ends, and none of them if it fails.
    /// </summary>
    /// <param name="envelope">The event, as a query has it.</param>
    /// <param name="rows">Has the rows of all earlier events. Use it only until the task ends.</param>
    /// <param name="cancellationToken">Is canceled when the view gives up this handler.</param>
    Task HandleAsync(EventEnvelope envelope, TContext rows, CancellationToken cancellationToken);
}

/// <summary>
/// A handler that takes many events at once, so it can load their rows in one query. That makes a build
/// several times as fast. It may also be an <see cref="IErasingViewHandler{TContext}"/>.
/// </summary>
/// <typeparam name="TContext">The view's tables.</typeparam>
public interface IBatchViewHandler<in TContext> : IViewHandler<TContext>
    where TContext : DbContext
{
    /// <summary>
    /// Handles the next events. Their changes are saved when the task ends, and none of them if it fails. The
    /// events of a failed call then come one at a time, so that the failure names one.
    /// </summary>
    /// <remarks>
    /// Each instance divides the events differently, and the rows must not depend on that; the test kit's
    /// <c>CheckViewAsync</c> tests it. Load all rows first, keep new rows beside them, and leave the save to
    /// the view. Events come one at a time if the model has a unique index, a check, a foreign key, an owned
    /// type, or a column that SQLite fills; if SQL follows the call's first change; or if one of several
    /// statements changes rows.
    /// </remarks>
    /// <param name="envelopes">At least one event, in the journal's order. An id may have several.</param>
    /// <param name="rows">Has the rows of all earlier calls. Use it only until the task ends.</param>
    /// <param name="cancellationToken">Is canceled when the view gives up this handler.</param>
    Task HandleBatchAsync(
        IReadOnlyList<EventEnvelope> envelopes, TContext rows, CancellationToken cancellationToken);

    /// <summary>Handles one event as a batch.</summary>
    Task IViewHandler<TContext>.HandleAsync(
        EventEnvelope envelope, TContext rows, CancellationToken cancellationToken) =>
        HandleBatchAsync([envelope], rows, cancellationToken);
}

/// <summary>A handler that can remove an erased id. With any other, an erase builds the view again.</summary>
/// <typeparam name="TContext">The view's tables.</typeparam>
public interface IErasingViewHandler<in TContext> : IViewHandler<TContext>
    where TContext : DbContext
{
    /// <summary>
    /// Leaves the rows as if the id had never had events. The handler may have seen all of them, some or
    /// none.
    /// </summary>
    /// <param name="persistenceId">The erased id.</param>
    /// <param name="rows">As for an event.</param>
    /// <param name="cancellationToken">As for an event.</param>
    Task EraseAsync(string persistenceId, TContext rows, CancellationToken cancellationToken);
}
