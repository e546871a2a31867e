using Akka.Event;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// One worker of a projection. It claims its slices, handles their events, and stores the offset with the
/// handler's effects. Whenever the outcome is uncertain, it claims again, which also fences off any command
/// still in flight, and continues from the stored offset. A handler is used until the next failure or claim.
/// </summary>
internal sealed class ProjectionWorker : IWatchedWorker
{
    private readonly ProjectionPlan _plan;
    private readonly int _index;
    private readonly WorkerClaim _claim;
    private readonly SliceReader _reader;
    private readonly OffsetStore _store;
    private readonly EventAttempts _attempts;
    private ScopedHandler? _handler;
    private int _errors;

    // Events up to this offset were handled, but their effects were not stored. Each is retried in its own
    // batch, because the servers may refuse them one by one, and the last ones would be handled many times.
    private long _repeatsUpTo;

    public ProjectionWorker(ProjectionPlan plan, int index)
    {
        _plan = plan;
        _index = index;
        _claim = new WorkerClaim(plan, index);
        _reader = new SliceReader(plan, index, _claim);
        _store = new OffsetStore(plan, index, _claim);
        _attempts = new EventAttempts(plan);
    }

    private enum Outcome { Passed, Retry, ClaimLost }

    /// <summary>Ends when the journal's projection no longer has this worker.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                if (!await _claim.AwaitClaimableAsync(stop).ConfigureAwait(false)) return;

                await ClaimAndProjectAsync(stop).ConfigureAwait(false);
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                _plan.WorkerError = ProjectionText.MessageOf(e);
                _plan.Log.Warning(
                    LogId.ProjectionRestarts, ProjectionText.ForLog(e),
                    "Worker {0} of the projection {1} starts again from its stored offset: {2}",
                    _index, _plan.Name, ProjectionText.MessageOf(e));
                _reader.UseSmallPages();
                await _claim.BackOffAsync(++_errors, stop).ConfigureAwait(false);
            }
        }
    }

    Task<bool?> IWatchedWorker.IsWantedAsync(ProjectionBatch batch, CancellationToken stop) =>
        _claim.IsHeldAsync(stop);

    Task<Interruption?> IWatchedWorker.ReportAsync(
        ProjectionBatch batch, PendingEvent running, RecordFailure status, CancellationToken stop) =>
        _store.StoreAsync(batch.TakeUpTo(running.Offset - 1), running.Offset - 1, status, stop);

    private async Task ClaimAndProjectAsync(CancellationToken stop)
    {
        if (await _claim.ClaimAsync(stop).ConfigureAwait(false) is not { } claimed) return;

        if (claimed.FollowsLoss) _plan.HasTakenLoss = true;
        _reader.Seek(claimed.After);
        _repeatsUpTo = 0;
        try
        {
            await ProjectAsync(stop).ConfigureAwait(false);
        }
        finally
        {
            await RetireHandlerAsync(stop).ConfigureAwait(false);
        }
    }

    // Returns when the worker needs a new claim.
    private async Task ProjectAsync(CancellationToken stop)
    {
        var passed = 0L;
        var outcome = Outcome.Passed;
        while (!_claim.IsOutdated && await _reader.NextAsync(stop).ConfigureAwait(false) is { } page)
        {
            // Without events, store the offset only occasionally, to save a restart or a status query a long
            // scan, or else to clear the failure of an event that has been deleted.
            passed += page.Passed;
            if (page.Items.IsEmpty && passed < SlicePage.PassedMax && outcome == Outcome.Passed) continue;

            passed = 0;
            outcome = await HandlePageAsync(page, stop).ConfigureAwait(false);
            if (outcome == Outcome.ClaimLost) return;
            if (outcome == Outcome.Retry
                && !await _claim.BackOffAsync(_attempts.Failures, stop).ConfigureAwait(false))
                return;
        }
    }

    private async Task<Outcome> HandlePageAsync(SlicePage page, CancellationToken stop)
    {
        if (page.Items.IsEmpty)
            return await StoreAsync([], page.Reached, note: null, stop).ConfigureAwait(false) is null
                ? Outcome.Passed
                : Outcome.ClaimLost;

        var events = page.ReadItems().Select(item => new PendingEvent(item.Position, item.Bytes)).ToArray();
        await _plan.Waits.MarkAsync(events, stop).ConfigureAwait(false);

        ArraySegment<PendingEvent> rest = events;
        while (rest.Count > 0)
        {
            var batch = new ProjectionBatch(_plan.Clock, rest, page.Reached)
            {
                IsSingle = rest[0].Offset <= _repeatsUpTo,
            };
            var (outcome, stored) = await HandleBatchAsync(batch, stop).ConfigureAwait(false);

            // A retry reads the event again, and so notices if it has been deleted.
            if (outcome == Outcome.Retry) _reader.Seek(stored);
            if (outcome != Outcome.Passed) return outcome;

            while (rest.Count > 0 && rest[0].Offset <= stored) rest = rest.Slice(1);
        }

        return Outcome.Passed;
    }

    private async Task<(Outcome Outcome, long Stored)> HandleBatchAsync(
        ProjectionBatch batch, CancellationToken stop)
    {
        _handler ??= new WorkerHandler(_plan, _index);
        var watch = new HandlerWatch(_plan, this, _handler, batch);
        var interruption = await watch.RunAsync(stop).ConfigureAwait(false);
        var offset = batch.Offset;
        ProjectionEffect? note = null;
        interruption ??= await StoreAsync(batch.TakeUpTo(offset), offset, note, stop).ConfigureAwait(false);

        // Storing a failure with the events before it may reveal that the servers refuse one of those.
        while (interruption is EventFailure failure)
        {
            note = _attempts.OnFailure(failure);
            await RetireHandlerAsync(stop).ConfigureAwait(false);
            _repeatsUpTo = Math.Max(_repeatsUpTo, batch.Offset);
            var before = failure.Event.Offset - 1;
            offset = note is RecordSkip ? failure.Event.Offset : before;
            interruption = await StoreAsync(batch.TakeUpTo(before), offset, note, stop).ConfigureAwait(false);
        }

        if (interruption is ClaimLost) return (Outcome.ClaimLost, offset);

        return (note is RecordFailure ? Outcome.Retry : Outcome.Passed, offset);
    }

    private async Task<Interruption?> StoreAsync(
        List<HandledEvent> handled, long offset, ProjectionEffect? note, CancellationToken stop)
    {
        var interruption = await _store.StoreAsync(handled, offset, note, stop).ConfigureAwait(false);
        if (interruption is not null) return interruption;

        _errors = 0;
        _claim.OnProgress();
        _attempts.OnStored(offset);
        return null;
    }

    private Task RetireHandlerAsync(CancellationToken stop)
    {
        var retired = _handler?.RetireAsync(stop) ?? Task.CompletedTask;
        _handler = null;
        return retired;
    }
}
