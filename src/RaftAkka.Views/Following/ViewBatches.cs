using System.Runtime.ExceptionServices;
using System.Text;
using Akka.Event;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Views;
using RaftAkka.Telemetry;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// Applies events to one file, with one transaction per batch. A failure rolls the batch back, and a new
/// handler instance then applies the events before the failed one again.
/// </summary>
internal sealed class ViewBatches(ViewPlan plan, ViewFile file, ViewProgress progress, IEventSource source)
    : IWatchedWorker
{
    // During a longer back-off, the view asks the journal this often whether a skip or an erase has removed
    // the event.
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private readonly EventAttempts _attempts = new(plan);
    private readonly BatchSize _size = new(plan.Limits, plan.BatchTimeMax);
    private RowWriter? _writer;
    private bool _hasWarnedOfOrder;

    // The event that has failed or run long, until the file is past it.
    private long? _stuckAt;

    public bool IsStuck => _stuckAt is not null;

    /// <summary>
    /// Why the view must be rebuilt to get past an event; null while this file can continue.
    /// </summary>
    public string? Fault { get; private set; }

    /// <summary>Handles one batch from the start of the given events.</summary>
    /// <returns>The number of events handled; 0 if the caller has to read them again.</returns>
    public async Task<int> TakeAsync(ArraySegment<PendingEvent> events, CancellationToken stop)
    {
        if (events[0].Offset < _stuckAt)
            events = events[..events.TakeWhile(next => next.Offset < _stuckAt).Count()];

        var first = events[0].Record;
        if (!EraseNotices.IsNotice(first.Span))
            progress.OnPending(PendingEvents.TicksOf(EventFields.OfRecord(first.Span, out _), out _));

        _writer ??= new RowWriter(plan, file);
        var (chosen, isOneCall) = plan.TakesBatches ? _size.Choose(events) : (events, false);
        var count = isOneCall
            ? await HandleTogetherAsync(_writer, chosen, stop).ConfigureAwait(false)
            : await HandleSinglyAsync(_writer, chosen, stop).ConfigureAwait(false);
        if (count > 0) _writer.Commit(events[count - 1]);
        return count;
    }

    public void OnReached(long offset)
    {
        _attempts.OnStored(offset);
        if (offset >= _stuckAt) _stuckAt = null;
    }

    /// <summary>Ends the handler, and rolls back what it has not committed.</summary>
    public Task RetireAsync()
    {
        var retired = _writer?.RetireAsync(CancellationToken.None) ?? Task.CompletedTask;
        _writer = null;
        return retired;
    }

    // A skip, an erase of its id, or a restore ends the wait for a handler that hangs.
    Task<bool?> IWatchedWorker.IsWantedAsync(ProjectionBatch batch, CancellationToken stop) =>
        batch.Running?.Event.Offset is { } offset
            ? HasEventAsync(offset, stop)
            : Task.FromResult<bool?>(true);

    Task<Interruption?> IWatchedWorker.ReportAsync(
        ProjectionBatch batch, PendingEvent running, RecordFailure status, CancellationToken stop)
    {
        // Without a time limit, a handler that hangs never fails, so each report counts as a failure.
        var hasLimit = plan.Limits.HandlerTimeout is not null;
        source.Skips?.OnRunningLong(running.Offset, countsAsFailure: !hasLimit);
        Show(running, status, cure: "");
        return Task.FromResult<Interruption?>(source.Skips is { IsTrialOver: true } ? new ClaimLost() : null);
    }

    // Returns null if the journal does not answer.
    private async Task<bool?> HasEventAsync(long offset, CancellationToken stop)
    {
        try
        {
            return await source.HasEventAsync(offset, stop).ConfigureAwait(false);
        }
        catch (Exception) when (!stop.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task<int> HandleSinglyAsync(
        RowWriter writer, ArraySegment<PendingEvent> events, CancellationToken stop)
    {
        var batch = new ProjectionBatch(plan.Clock, events, events[^1].Offset);
        var interruption =
            await new HandlerWatch(plan, this, writer, batch).RunAsync(stop).ConfigureAwait(false);
        var end = batch.Offset;
        if (interruption is null) return events.TakeWhile(next => next.Offset <= end).Count();

        await RetireAsync().ConfigureAwait(false);
        if (interruption is EventFailure failure && !await PassesAsync(failure, stop).ConfigureAwait(false))
            await BackOffAsync(failure, FailureCauses.Of(failure, writer.HasDiskFailed), stop)
                .ConfigureAwait(false);
        return 0;
    }

    // A failure here is not blamed on an event or counted as an attempt, because any event may be the cause.
    private async Task<int> HandleTogetherAsync(
        RowWriter writer, ArraySegment<PendingEvent> events, CancellationToken stop)
    {
        var call = new ProjectionBatch(plan.Clock, events[..1], events[^1].Offset);
        var start = plan.Clock.GetTimestamp();
        var run = writer.RunTogetherAsync(call, events);
        if (await plan.EndsWithinAsync(run, _size.TimeLimit, stop).ConfigureAwait(false)
            && call.Failure is null)
        {
            _size.OnHandled(plan.Clock.GetElapsedTime(start));
            return events.Count;
        }

        call.Close();
        if (call.Failure?.Error is BatchOrderException disorder) OnOutOfOrder(events, disorder);
        else OnBatchFailed(events, call.Failure?.Error);
        await RetireAsync().ConfigureAwait(false);
        return 0;
    }

    // Warns only once: a handler may break the SqlOrder rule for every batch, and still be correct for single
    // events.
    private void OnOutOfOrder(ArraySegment<PendingEvent> events, BatchOrderException disorder)
    {
        _size.OnOutOfOrder(events[^1]);
        if (_hasWarnedOfOrder) return;

        _hasWarnedOfOrder = true;
        plan.Log.Warning(
            LogId.ViewBatchSplit,
            "The view {0} repeats the batch from offset {1} to {2} one event at a time, because {3}. It does "
            + "so with each such batch, which slows a build down.",
            plan.Name, events[0].Offset, events[^1].Offset, disorder.Message);
    }

    private void OnBatchFailed(ArraySegment<PendingEvent> events, Exception? error)
    {
        var outcome = error is not null
            ? $"has failed: {ProjectionText.Of(Explain(error)).TrimEnd('.')}"
            : $"has not ended within {_size.TimeLimit:c}";
        plan.Log.Warning(
            LogId.ViewBatchSplit,
            "The view {0} handles the events from offset {1} to {2} one at a time, because their batch {3}.",
            plan.Name, events[0].Offset, events[^1].Offset, outcome);
        _size.OnFailed(events[^1]);
    }

    // Handles a foreign key violation whose parent row may have been erased. A file that is being built
    // allows such orphans. A built file is rebuilt instead, so that its rows always match those of a new
    // build.
    private async Task<bool> PassesAsync(EventFailure failure, CancellationToken stop)
    {
        if (file.Orphans.AreAllowed || !file.Orphans.IsViolation(failure.Error)) return false;
        if (!plan.AcceptsGaps && !await source.HasErasedAsync(stop).ConfigureAwait(false)) return false;

        if (file.IsBuilt) Fault = $"{failure.Event} violates a foreign key, whose parent may be erased";
        else file.Orphans.Allow();
        return true;
    }

    private async Task BackOffAsync(EventFailure failure, FailureCause cause, CancellationToken stop)
    {
        if (SqliteText.IsDamage(failure.Error)) ExceptionDispatchInfo.Throw(failure.Error);

        var status = _attempts.OnFailure(failure with { Error = Explain(failure.Error) });
        source.Skips?.OnFailure(failure.Event.Offset, cause);
        var hasCure = source.Skips is not null && cause != FailureCause.Instance;
        Show(failure.Event, (RecordFailure)status, hasCure ? plan.CureFor(failure.Event) : "");
        if (source.Skips is { IsTrialOver: true }) return;

        var rest = plan.Limits.Backoff(_attempts.Failures);
        for (; rest > LookInterval; rest -= LookInterval)
        {
            await plan.DelayAsync(LookInterval, stop).ConfigureAwait(false);
            if (await HasEventAsync(failure.Event.Offset, stop).ConfigureAwait(false) is false) return;
        }

        await plan.DelayAsync(rest, stop).ConfigureAwait(false);
    }

    private Exception Explain(Exception error) => plan.Interceptors.Name(CauseOf(error));

    // Replaces unhelpful exceptions: EF Core's message only points to the inner exception, and SQLite reports
    // a rejected commit as a constraint violation.
    private static Exception CauseOf(Exception error) => error switch
    {
        DbUpdateException { InnerException: { } cause } => CauseOf(cause),
        SqliteException { SqliteExtendedErrorCode: SQLitePCL.raw.SQLITE_CONSTRAINT_COMMITHOOK } =>
            new InvalidOperationException("The handler commits, and only the view may do that.", error),
        SqliteException { SqliteErrorCode: SQLitePCL.raw.SQLITE_FULL } => new IOException(
            "The view's disk is full, apart from its reserve. Give the disk more space.", error),
        _ => error,
    };

    private void Show(PendingEvent stuck, RecordFailure status, string cure)
    {
        _stuckAt = stuck.Offset;
        var sentence = ProjectionText.AsSentence(Encoding.UTF8.GetString(status.Text.Span));
        progress.OnStuck($"{sentence} {cure}".TrimEnd(), file.IsBuilt);
    }
}
