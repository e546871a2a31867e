using System.Diagnostics.CodeAnalysis;
using Akka.Event;
using Akka.Persistence.Query;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// The life of one handler with its scope and its token. All of the application's code runs here, in work
/// items that the worker only watches: constructors, serializers, the handler, the token's callbacks and
/// <c>Dispose</c>. So none of it can block the worker's thread.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and handlers outlast it.")]
internal sealed class ScopedHandler(ProjectionPlan plan, int worker)
{
    // So long the worker waits for a canceled handler and its scope, before it continues without them.
    private static readonly TimeSpan GraceTime = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _cancellation = new();
    private readonly EventDecoder _decoder = new(plan.Payloads);
    private IProjectionHandler? _handler;
    private IAsyncDisposable? _scope;
    private volatile ProjectionContext? _context;
    private ProjectionBatch? _batch;
    private Task _running = Task.CompletedTask;
    private Task? _disposed;
    private PendingEvent? _canceledAt;

    /// <summary>Handles a batch, which takes all results and failures. One batch runs at a time.</summary>
    public Task RunAsync(ProjectionBatch batch)
    {
        _batch = batch;
        _running = HandleAsync(batch);
        return _running;
    }

    /// <summary>Closes the batch and cancels the token. Safe to repeat, from any thread.</summary>
    /// <returns>Ends when the handler has ended, and its scope is disposed.</returns>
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

        _context?.Close();
        plan.Handlers.Abandon(worker, _canceledAt?.Offset, disposed);
        var isStopping = stop.IsCancellationRequested;
        plan.Log.Warning(
            "Worker {0} of the projection {1} {2} its handler{3}, which has not ended or is not disposed {4} "
            + "s after its token was canceled. It can store nothing, and a pause waits for it. Let handlers "
            + "heed the context's CancellationToken.",
            worker, plan.Name, isStopping ? "stops, and waits for" : "continues without",
            _canceledAt is { } stuck ? $" of {stuck}" : "", GraceTime.TotalSeconds);

        // Sharding waits for a worker that moves, so that it does not overlap itself.
        if (isStopping) await disposed.ConfigureAwait(false);
    }

    private async Task HandleAsync(ProjectionBatch batch)
    {
        plan.Handlers.Enter();
        try
        {
            // That also leaves the client's thread, which completes other calls next.
            await plan.DelayAsync(TimeSpan.Zero, CancellationToken.None).ConfigureAwait(false);
            if (_handler is null && batch.TryBeginCreating())
            {
                plan.Handlers.RequireFewAbandoned(worker, batch.Offset + 1);
                (_handler, _scope) = plan.NewHandler();
            }

            while (batch.TryBegin(out var next))
            {
                var effects = new EventEffects(plan, next);
                var context = new ProjectionContext(_cancellation.Token) { Effects = effects };
                _context = context;
                await HandlePartsAsync(next, context).ConfigureAwait(false);
                batch.Complete(effects.Finish());
            }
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

    private async Task HandlePartsAsync(PendingEvent pending, ProjectionContext context)
    {
        try
        {
            var stored = _decoder.Read(pending.Record.Span);
            var tags = EventDecoder.TagsOf(pending.Record.Span);
            var adapter = plan.Adapters.Get(stored.Payload.GetType());
            foreach (var payload in adapter.FromJournal(stored.Payload, stored.Manifest).Events)
            {
                context.CancellationToken.ThrowIfCancellationRequested();
                var envelope = new EventEnvelope(
                    new Sequence(pending.Offset), stored.PersistenceId, stored.SequenceNr, payload,
                    stored.Timestamp, tags);
                await _handler!.HandleAsync(envelope, context).ConfigureAwait(false);
                context.EndPart();
            }
        }
        finally
        {
            context.Close();
        }
    }

    private async Task CancelAndDisposeAsync()
    {
        await plan.DelayAsync(TimeSpan.Zero, CancellationToken.None).ConfigureAwait(false);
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
        ProjectionText.ForLog(error),
        "Worker {0} of the projection {1} has failed to {2} a handler that it no longer uses: {3}.",
        worker, plan.Name, verb, ProjectionText.Of(error));
}
