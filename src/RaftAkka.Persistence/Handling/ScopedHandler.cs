using System.Diagnostics.CodeAnalysis;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Headers;
using RaftAkka.Telemetry;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// Manages the lifetime of one handler, its DI scope and its cancellation token. All application code runs
/// here, in separate work items that the worker only observes: constructors, serializers, the handler, the
/// token's callbacks and <c>Dispose</c>. So none of it can block the worker's thread.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and handlers outlast it.")]
internal abstract class ScopedHandler(HandlerPlan plan, int worker)
{
    // How long the worker waits for a canceled handler and its scope before it continues without them.
    private static readonly TimeSpan GraceTime = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _cancellation = new();
    private readonly EventDecoder _decoder = new(plan.Types.Payloads);
    private bool _isCreated;
    private IAsyncDisposable? _scope;
    private ProjectionBatch? _batch;
    private Task _running = Task.CompletedTask;
    private Task? _disposed;
    private PendingEvent? _canceledAt;

    /// <summary>The end of the warning about a handler that has ignored its token.</summary>
    protected abstract string AbandonedText { get; }

    /// <summary>Handles a batch, which collects all results and failures. One batch runs at a time.</summary>
    public Task RunAsync(ProjectionBatch batch)
    {
        _batch = batch;
        _running = HandleBatchAsync(batch);
        return _running;
    }

    /// <summary>Closes the batch and cancels the token. Safe to repeat, from any thread.</summary>
    /// <returns>Completes when the handler has finished and its scope is disposed.</returns>
    public Task Cancel()
    {
        lock (_lock)
        {
            if (_disposed is not null) return _disposed;

            _canceledAt = _batch?.Running?.Event ?? _batch?.Failure?.Event;
            _batch?.Close();
            _disposed = CancelAndDisposeAsync();
            return _disposed;
        }
    }

    /// <summary>Cancels the handler, and waits for its disposal or else abandons it.</summary>
    public async Task RetireAsync(CancellationToken stop)
    {
        var disposed = Cancel();
        if (await plan.EndsWithinAsync(disposed, GraceTime, CancellationToken.None).ConfigureAwait(false))
            return;

        OnAbandoned();
        plan.Handlers.Abandon(worker, _canceledAt?.Offset, disposed);
        var isStopping = stop.IsCancellationRequested;
        plan.Log.Warning(
            LogId.EventHandlerHangs,
            "{0} {1} its handler{2}, which has not ended or is not disposed {3} s after its token was "
            + "canceled. {4}",
            plan.Subject(worker), isStopping ? "stops, and waits for" : "continues without",
            _canceledAt is { } stuck ? $" of {stuck}" : "", GraceTime.TotalSeconds, AbandonedText);

        // When stopping, wait for the handler. Sharding waits for a moving worker to stop, so the handler
        // cannot overlap with the worker's next incarnation.
        if (isStopping) await disposed.ConfigureAwait(false);
    }

    /// <summary>Creates the application's handler.</summary>
    /// <returns>What to dispose when it has ended.</returns>
    protected abstract IAsyncDisposable? Create();

    /// <returns>What the worker has to store for the event; null if there is nothing.</returns>
    protected abstract Task<HandledEvent?> HandleAsync(PendingEvent pending, CancellationToken token);

    /// <summary>Prevents a handler that is still running from storing anything.</summary>
    protected abstract void OnAbandoned();

    /// <summary>
    /// The events that the adapters produce from a stored event; may be empty for an unlisted type.
    /// </summary>
    protected IEnumerable<EventEnvelope> PartsOf(PendingEvent pending)
    {
        if (Decode(pending) is not var (stored, parts)) yield break;

        var tags = EventDecoder.TagsOf(pending.Record.Span);
        foreach (var payload in parts.Events)
        {
            _cancellation.Token.ThrowIfCancellationRequested();
            yield return new EventEnvelope(
                new Sequence(pending.Offset), stored.PersistenceId, stored.SequenceNr, payload,
                stored.Timestamp, tags).Attach(EventDecoder.HeadersOf(pending.Record.Span));
        }
    }

    private (IPersistentRepresentation Stored, IEventSequence Parts)? Decode(PendingEvent pending)
    {
        using InvariantScope? culture = plan.DecodingCulture is { } own ? InvariantScope.Enter(own) : null;
        if (plan.Types.Read(pending.Record.Span, _decoder) is not { } stored) return null;

        var adapter = plan.Types.Adapters.Get(stored.Payload.GetType());
        return (stored, adapter.FromJournal(stored.Payload, stored.Manifest));
    }

    private async Task HandleBatchAsync(ProjectionBatch batch)
    {
        plan.Handlers.Enter();
        try
        {
            // This also frees the client's thread, which has other calls to complete.
            await plan.LeaveThread();
            if (!_isCreated && batch.TryBeginCreating())
            {
                plan.Handlers.RequireFewAbandoned(worker, batch.Offset + 1);
                _scope = Create();
                _isCreated = true;
            }

            while (batch.TryBegin(out var next))
                batch.Complete(await HandleAsync(next, _cancellation.Token).ConfigureAwait(false));
        }
        catch (Exception e)
        {
            batch.Fail(e);
        }
        finally
        {
            plan.Handlers.Leave();
        }
    }

    private async Task CancelAndDisposeAsync()
    {
        await plan.LeaveThread();
        try
        {
            _cancellation.Cancel();
        }
        catch (AggregateException e)
        {
            Warn("cancel", e);
        }

        await _running.ConfigureAwait(false);
        try
        {
            if (_scope is not null) await _scope.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            Warn("dispose", e);
        }
    }

    private void Warn(string verb, Exception error) => plan.Log.Warning(
        LogId.EventHandlerNotDisposed, ProjectionText.ForLog(error),
        "{0} has failed to {1} a handler that it no longer uses: {2}.",
        plan.Subject(worker), verb, ProjectionText.Of(error));
}
