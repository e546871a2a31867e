using System.Text;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// One worker of a projection. It claims its slices, handles their events, and stores the offset with the
/// handler's effects. After any doubt it claims again, which also voids a command that is still under way,
/// and continues from what the journal has stored.
/// </summary>
internal sealed class ProjectionWorker(ProjectionPlan plan, int index)
{
    private const int PageBytesMin = 8 * 1024;
    private const int FirstPageBytes = 64 * 1024;

    // The time of handlers after which the offset is stored, and so about the work that a crash repeats.
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LookMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LookMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TakeoverMin = TimeSpan.FromSeconds(10);

    // Pages grow while they arrive within this time, and shrink otherwise. On a slow network, the largest
    // ones would time out, and delay the application's writes.
    private static readonly TimeSpan PageTime = TimeSpan.FromSeconds(2);

    private int _pageBytes = FirstPageBytes;
    private long _token;
    private TimeSpan _takeover = TakeoverMin;
    private int _errors;
    private (long Offset, int Count) _attempts;

    private enum Outcome { Handled, Retry, Replaced }

    /// <summary>Ends when the journal's projection no longer has this worker.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                if (!await AwaitTurnAsync(stop).ConfigureAwait(false)) return;

                await ClaimAndProjectAsync(stop).ConfigureAwait(false);
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                (plan.WorkerError, _pageBytes) = (e.Message, PageBytesMin);
                plan.Log.Warning(
                    e, "Worker {0} of the projection {1} starts again from its stored offset: {2}",
                    index, plan.Name, e.Message);
                await plan.DelayAsync(plan.Options.Backoff(++_errors), stop).ConfigureAwait(false);
            }
        }
    }

    // A new worker claims at once. A replaced one leaves the slices to its successor unless that stalls, or
    // the two would take them from each other forever. Its patience doubles, for handlers that are slow.
    private async Task<bool> AwaitTurnAsync(CancellationToken stop)
    {
        var (offset, since) = (-1L, 0L);
        for (var wait = LookMin; ; wait = wait * 2 < LookMax ? wait * 2 : LookMax)
        {
            if (await plan.Client.ReadAsync(plan.Key, stop, index).ConfigureAwait(false) is not { } progress
                || index >= progress.Record.Owners.Length || !progress.Record.Tag.SequenceEqual(plan.Tag))
                return false;

            var owner = progress.Record.Owners[index].Token;
            if (_token == 0 || owner == 0 || owner == _token)
            {
                if (!progress.Record.IsPaused) return true;

                // The caller of the pause waits for this confirmation.
                if (owner != 0) await ClaimAsync(stop).ConfigureAwait(false);
            }

            if (progress.Record.IsPaused || progress.Offset != offset || offset == progress.LastOffset)
                (offset, since) = (progress.Offset, plan.Clock.GetTimestamp());
            else if (plan.Clock.GetElapsedTime(since) >= _takeover) break;
            await plan.DelayAsync(wait, stop).ConfigureAwait(false);
        }

        _takeover *= 2;
        return true;
    }

    private async Task ClaimAndProjectAsync(CancellationToken stop)
    {
        await plan.DelayAsync(TimeSpan.Zero, stop).ConfigureAwait(false);
        var (handler, scope) = plan.NewHandler();
        try
        {
            _token = plan.Random.NextInt64(1, long.MaxValue);
            var claim = await ClaimAsync(stop).ConfigureAwait(false);
            if (claim is not SlicesClaimed claimed) return;

            if (claimed.FollowsLoss)
                plan.Log.Warning(
                    "The journal was restored or recovered. The projection {0} continues with the offsets, "
                    + "totals and emitted events that survived. Other effects may include lost events.",
                    plan.Name);
            using var batch = new ProjectionBatch(plan, handler);
            await ProjectAsync(batch, claimed.After, stop).ConfigureAwait(false);
        }
        finally
        {
            if (scope is not null) await scope.DisposeAsync().ConfigureAwait(false);
        }
    }

    private Task<JournalReply> ClaimAsync(CancellationToken stop) =>
        plan.Client.Journal.ExecuteAsync(new ClaimSlices(plan.Key, index, _token, plan.Tag), stop);

    // Returns when the worker no longer owns its slices.
    private async Task ProjectAsync(ProjectionBatch batch, long after, CancellationToken stop)
    {
        var (next, waits, passed, hasFailed) = (FetchAsync(after, waits: false, stop), false, 0L, false);
        while (await next.ConfigureAwait(false) is { } page)
        {
            // The next page travels meanwhile. Polls read the servers' memory, and so spare them a scan for
            // each worker. A poll that is behind that memory returns nothing.
            waits = page.Reached == page.LastOffset || (waits && !page.Items.IsEmpty);
            next = FetchAsync(page.Reached, waits, stop);
            _ = next.ContinueWith(
                static unused => unused.Exception, CancellationToken.None,
                TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);

            // An offset without events is only stored to spare a restart and the status a long search.
            passed += page.Passed;
            if (page.Items.IsEmpty && passed < SlicePage.PassedMax && !hasFailed) continue;

            var outcome = await HandleAsync(batch, page, stop).ConfigureAwait(false);
            if (outcome == Outcome.Replaced) return;

            (passed, hasFailed) = (0, outcome == Outcome.Retry);
            if (!hasFailed) continue;

            // Reading the event again notices a pause, a reset, and a delete of that event.
            await plan.DelayAsync(plan.Options.Backoff(_attempts.Count), stop).ConfigureAwait(false);
            (next, waits) = (FetchAsync(_attempts.Offset - 1, waits: false, stop), false);
        }
    }

    private async Task<Outcome> HandleAsync(ProjectionBatch batch, SlicePage page, CancellationToken stop)
    {
        // The client completes calls in batches, and a handler must not delay the others.
        await plan.DelayAsync(TimeSpan.Zero, stop).ConfigureAwait(false);
        var start = plan.Clock.GetTimestamp();
        foreach (var (offset, record) in page.ReadItems())
        {
            if (batch.IsFull || plan.Clock.GetElapsedTime(start) >= BatchTime)
            {
                if (!await StoreAsync(batch, offset - 1, stop).ConfigureAwait(false)) return Outcome.Replaced;

                await plan.DelayAsync(TimeSpan.Zero, stop).ConfigureAwait(false);
                start = plan.Clock.GetTimestamp();
            }

            try
            {
                stop.ThrowIfCancellationRequested();
                await batch.HandleAsync(offset, record, stop).ConfigureAwait(false);
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                if (TrySkip(batch, offset, record.Span, e)) continue;

                var isOwner = await StoreAsync(batch, offset - 1, stop).ConfigureAwait(false);
                return isOwner ? Outcome.Retry : Outcome.Replaced;
            }
        }

        return await StoreAsync(batch, page.Reached, stop).ConfigureAwait(false)
            ? Outcome.Handled
            : Outcome.Replaced;
    }

    private bool TrySkip(ProjectionBatch batch, long offset, ReadOnlySpan<byte> record, Exception error)
    {
        var count = _attempts.Offset == offset ? _attempts.Count + 1 : 1;
        var skips = plan.Options.OnFailure == ProjectionFailure.Skip && count >= plan.Options.Attempts;
        var number = EventFields.OfRecord(record, out var id).SequenceNr;
        var described = $"event {number} of \"{Encoding.UTF8.GetString(id)}\" at offset {offset}";
        plan.Log.Warning(
            error, "The projection {0} {1} {2}, whose attempt {3} has failed: {4}",
            plan.Name, skips ? "skips" : "retries", described, count, error.Message);
        if (skips) batch.Skip(offset, record, error);
        else batch.Fail(described, error);
        _attempts = skips ? default : (offset, count);
        return skips;
    }

    // False if the worker no longer owns its slices.
    private async Task<bool> StoreAsync(ProjectionBatch batch, long offset, CancellationToken stop)
    {
        var store = new StoreOffset(plan.Key, index, _token, offset, batch.Take());
        var reply = await InsistAsync(store, stop).ConfigureAwait(false);
        if (reply is NumbersUsedUp usedUp)
            throw new InvalidOperationException(
                $"The handler emits to \"{Encoding.UTF8.GetString(usedUp.Id.Span)}\", which has no "
                + "sequence numbers left. The batch was not stored. Emit to another id, or erase that one.");
        if (reply is Done) (_errors, _takeover, plan.WorkerError) = (0, TakeoverMin, null);
        return reply is Done;
    }

    // A full disk refuses a store for a long time. Starting again would repeat the handler's other effects.
    private async Task<JournalReply> InsistAsync(StoreOffset store, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                return await plan.Client.Journal.ExecuteAsync(store, stop).ConfigureAwait(false);
            }
            catch (CommandNotAppliedException e) when (!stop.IsCancellationRequested)
            {
                plan.WorkerError = e.Message;
                plan.Log.Warning(
                    "Worker {0} of the projection {1} waits to store its offset: {2}",
                    index, plan.Name, e.Message);
                await plan.DelayAsync(plan.Options.Backoff(++_errors), stop).ConfigureAwait(false);
            }

            // A refused command cannot tell of a pause or a successor.
            var progress = await plan.Client.ReadAsync(plan.Key, stop, index).ConfigureAwait(false);
            if (progress?.Record.IsOwner(index, _token) != true) return new NotOwner();
        }
    }

    // Null if the worker no longer owns its slices.
    private async Task<SlicePage?> FetchAsync(long after, bool waits, CancellationToken stop)
    {
        var journal = plan.Client.Journal;
        var (asked, start) = (_pageBytes, plan.Clock.GetTimestamp());
        var answer = waits
            ? journal.PollAsync(new PollSlices(plan.Key, index, _token, after, asked), stop)
            : journal.QueryAsync(new ReadSlices(plan.Key, index, _token, after, asked), stop);
        var page = await answer.ConfigureAwait(false);

        // The time of a poll includes its wait for events, and that of a small page says nothing.
        var isQuick = plan.Clock.GetElapsedTime(start) < PageTime;
        if (page?.Items.Length > asked / 2 && (isQuick || !waits))
            _pageBytes = Math.Clamp(isQuick ? 2 * asked : asked / 2, PageBytesMin, SlicePage.BytesMax);
        return page;
    }
}
