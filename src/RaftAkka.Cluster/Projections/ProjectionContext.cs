using Akka.Persistence.Query;

namespace RaftAkka.Cluster.Projections;

/// <summary>Handles the events of a projection.</summary>
public interface IProjectionHandler
{
    /// <summary>
    /// Handles one event. A worker waits for each call, so the events of an id come in order, and several
    /// workers call at the same time. After a crash or a failure, events come again.
    /// </summary>
    /// <param name="envelope">The event, as a query has it.</param>
    /// <param name="context">Takes what is to be stored with the event's offset.</param>
    Task HandleAsync(EventEnvelope envelope, ProjectionContext context);
}

/// <summary>
/// What a handler stores for one event: exactly once, and nothing if the handler throws. Use it from one
/// thread at a time, until the handler's task ends. To test a handler, create one and look at its contents.
/// </summary>
/// <param name="cancellationToken">Is canceled when the worker stops.</param>
public sealed class ProjectionContext(CancellationToken cancellationToken = default)
{
    private const decimal AmountMax = 1e19m;

    private readonly List<(string, object)> _emitted = [];
    private readonly List<(string, decimal)> _added = [];

    /// <summary>Is canceled when the worker stops.</summary>
    public CancellationToken CancellationToken => cancellationToken;

    /// <summary>The arguments of the calls of <see cref="Emit"/>.</summary>
    public IReadOnlyList<(string PersistenceId, object Event)> Emitted => _emitted;

    /// <summary>The arguments of the calls of <see cref="Add"/>.</summary>
    public IReadOnlyList<(string Key, decimal Amount)> Added => _added;

    internal bool IsClosed { get; set; }

    /// <summary>
    /// Appends an event to a persistence id. Event adapters and <c>Tagged</c> work as for <c>Persist</c>.
    /// </summary>
    public void Emit(string persistenceId, object @event)
    {
        ArgumentException.ThrowIfNullOrEmpty(persistenceId);
        ArgumentNullException.ThrowIfNull(@event);
        RequireOpen();
        _emitted.Add((persistenceId, @event));
    }

    /// <summary>
    /// Adds an amount of at most ±10^19 to one of the projection's totals, which begin at 0.
    /// </summary>
    public void Add(string key, decimal amount)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Math.Abs(amount), AmountMax, nameof(amount));
        RequireOpen();
        _added.Add((key, amount));
    }

    private void RequireOpen()
    {
        if (IsClosed)
            throw new InvalidOperationException(
                "The handler's task has ended, so this was not stored. Await all work in the handler.");
    }
}
