using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Cluster.Projections;

/// <summary>A worker's claim of its slices: when to make it, and whether it still holds.</summary>
internal sealed class WorkerClaim(ProjectionPlan plan, int worker)
{
    private static readonly TimeSpan LookMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LookMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TakeoverMin = TimeSpan.FromSeconds(10);

    private TimeSpan _takeover = TakeoverMin;
    private bool _wasGranted;
    private bool _hasStrayHandler;

    /// <summary>The random number of the last claim; 0 before the first.</summary>
    public long Token { get; private set; }

    /// <summary>Whether the journal has asked for <see cref="StoreOffset.Handled"/>.</summary>
    public bool ListsHandled { get; set; }

    /// <summary>
    /// Whether the claim's report on abandoned handlers, which a pause relies on, is out of date.
    /// </summary>
    public bool IsOutdated => _hasStrayHandler != plan.Handlers.HasAbandoned(worker);

    /// <summary>
    /// Waits until the worker may claim, and acknowledges any pause meanwhile. A new worker claims at once. A
    /// replaced worker leaves the slices to its successor unless the successor stalls. Otherwise the two
    /// would take the slices from each other forever.
    /// </summary>
    /// <returns>False if the journal's projection no longer has this worker.</returns>
    public async Task<bool> AwaitClaimableAsync(CancellationToken stop)
    {
        _wasGranted = false;
        SignOfLife? last = null;
        var since = 0L;
        for (var wait = LookMin; ; wait = wait * 2 < LookMax ? wait * 2 : LookMax)
        {
            if (await plan.Client.ReadAsync(plan.Key, stop, worker).ConfigureAwait(false) is not { } progress
                || worker >= progress.Record.Owners.Length || !progress.Record.Tag.SequenceEqual(plan.Tag))
                return false;

            var owner = progress.Record.Owners[worker];
            if (Token == 0 || owner.Token == 0 || owner.Token == Token)
            {
                if (!progress.Record.IsPaused) return true;

                await AnswerPauseAsync(owner, stop).ConfigureAwait(false);
            }

            var isIdle = progress.Record.IsPaused || progress.Offset == progress.LastOffset;
            var seen = new SignOfLife(progress.Offset, isIdle, Convert.ToBase64String(owner.Failure.Span));
            if (isIdle || seen != last) since = plan.Clock.GetTimestamp();
            else if (plan.Clock.GetElapsedTime(since) >= _takeover) break;

            last = seen;
            await plan.DelayAsync(wait, stop).ConfigureAwait(false);
        }

        // Double the takeover timeout, in case the successor was alive and only slow to report progress.
        _takeover *= 2;
        return true;
    }

    /// <summary>Claims with a new token, which fences off the commands that are still in flight.</summary>
    /// <returns>Null if the projection is paused, or no longer has this worker.</returns>
    public async Task<SlicesClaimed?> ClaimAsync(CancellationToken stop)
    {
        Token = plan.Random.NextInt64(1, long.MaxValue);
        _hasStrayHandler = plan.Handlers.HasAbandoned(worker);
        if (_hasStrayHandler) await plan.Client.Journal.TryAdoptRulesAsync(stop).ConfigureAwait(false);

        var claimed = await SendAsync(_hasStrayHandler, stop).ConfigureAwait(false) as SlicesClaimed;
        _wasGranted = claimed is not null;
        ListsHandled = claimed is { WantsList: true };
        return claimed;
    }

    /// <summary>Call it when the worker has stored the outcome of a batch.</summary>
    public void OnProgress() => _takeover = TakeoverMin;

    /// <summary>Asks the journal whether this worker still holds its claim.</summary>
    /// <returns>Null without an answer, because an outage of the journal ends no claim.</returns>
    public async Task<bool?> IsHeldAsync(CancellationToken stop)
    {
        try
        {
            // Only the owner gets a page, and this one is empty.
            var query = new ReadSlices(plan.Key, worker, Token, After: long.MaxValue);
            return await plan.Client.Journal.QueryAsync(query, stop).ConfigureAwait(false) is not null;
        }
        catch (Exception) when (!stop.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Waits for a back-off, and returns early if the claim is lost.</summary>
    /// <returns>False if the claim is lost.</returns>
    public async Task<bool> BackOffAsync(int failures, CancellationToken stop)
    {
        var start = plan.Clock.GetTimestamp();
        var backoff = plan.Limits.Backoff(failures);
        for (var rest = backoff; rest > TimeSpan.Zero; rest = backoff - plan.Clock.GetElapsedTime(start))
        {
            var isLast = !_wasGranted || rest <= HandlerWatch.CheckInterval;
            await plan.DelayAsync(isLast ? rest : HandlerWatch.CheckInterval, stop).ConfigureAwait(false);
            if (isLast) break;
            if (await IsHeldAsync(stop).ConfigureAwait(false) == false) return false;
        }

        return true;
    }

    // Acknowledges a pause, for which the pause's caller waits. A stray handler is reported only once the
    // servers have adopted the new rules, because they would otherwise mistake the report for an
    // acknowledgement.
    private async Task AnswerPauseAsync(SliceOwner owner, CancellationToken stop)
    {
        var hasStrayHandler = plan.Handlers.HasAbandoned(worker);
        var sends = hasStrayHandler
            ? !owner.HasStrayHandler
                && await plan.Client.Journal.TryAdoptRulesAsync(stop).ConfigureAwait(false)
            : owner.MayRun;
        if (sends) await SendAsync(hasStrayHandler, stop).ConfigureAwait(false);
    }

    private Task<JournalReply> SendAsync(bool hasStrayHandler, CancellationToken stop) =>
        plan.Client.Journal.ExecuteAsync(
            new ClaimSlices(plan.Key, worker, Token, plan.Tag) { HasStrayHandler = hasStrayHandler }, stop);

    // Includes the status, because an owner with a slow handler does not advance its offset, but keeps
    // reporting the handler's running time.
    private sealed record SignOfLife(long Offset, bool IsIdle, string Status);
}
