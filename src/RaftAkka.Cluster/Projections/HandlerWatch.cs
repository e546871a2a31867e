using System.Globalization;
using Akka.Event;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Waits for a handler to get through one batch. Meanwhile it enforces the time limit, names an event that
/// runs long, and cancels the handler when the claim ends. A quick batch costs one timer.
/// </summary>
internal sealed class HandlerWatch(
    ProjectionPlan plan, WorkerClaim claim, OffsetStore store, ScopedHandler handler, ProjectionBatch batch)
{
    // Both are shorter than the 10 s after which a predecessor takes the worker for dead.
    private static readonly TimeSpan LongTime = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LookMin = TimeSpan.FromMilliseconds(1);
    private static readonly Task<Interruption?> NoInterruption = Task.FromResult<Interruption?>(null);

    private readonly TimeSpan _longTime = plan.Options.MaxLag < LongTime ? plan.Options.MaxLag : LongTime;
    private TimeSpan _nextWarning;
    private TimeSpan _nextReport;

    /// <returns>Null if the batch has ended without a failure. Otherwise the handler may still run.</returns>
    public async Task<Interruption?> RunAsync(CancellationToken stop)
    {
        var run = handler.RunAsync(batch);

        // The journal may take long to answer, so its calls run beside this loop, one at a time.
        var check = NoInterruption;
        while (!await plan.EndsWithinAsync(run, UntilNextLook(), stop).ConfigureAwait(false))
        {
            if (plan.Options.HandlerTimeout is { } limit && batch.TryTimeOut(limit))
            {
                _ = handler.Cancel();
                break;
            }

            WarnIfLong();
            if (!check.IsCompleted) continue;
            if (await check.ConfigureAwait(false) is not null) break;

            check = CheckAsync(stop);
        }

        stop.ThrowIfCancellationRequested();
        return await check.ConfigureAwait(false) ?? batch.Failure;
    }

    private TimeSpan UntilNextLook()
    {
        var rest = plan.Options.HandlerTimeout - (batch.Running?.Time ?? TimeSpan.Zero);
        if (rest is not { } time || time > WorkerClaim.CheckInterval) return WorkerClaim.CheckInterval;

        return time > LookMin ? time : LookMin;
    }

    private void WarnIfLong()
    {
        if (batch.Running is not var (running, time) || time < _longTime || time < _nextWarning) return;

        _nextWarning = time * 4;
        plan.Log.Warning("The projection {0} {1}", plan.Name, Describe(running, time));
    }

    private async Task<Interruption?> CheckAsync(CancellationToken stop)
    {
        var interruption = await claim.IsHeldAsync(stop).ConfigureAwait(false) switch
        {
            true => await ReportIfLongAsync(stop).ConfigureAwait(false),
            false => new ClaimLost(),
            null => null,
        };
        if (interruption is not null) _ = handler.Cancel();
        return interruption;
    }

    // The next store of the worker clears the text.
    private Task<Interruption?> ReportIfLongAsync(CancellationToken stop)
    {
        if (batch.Running is not var (running, time) || time < _longTime || time < _nextReport)
            return NoInterruption;

        _nextReport = time + ReportInterval;
        var before = running.Offset - 1;
        var status = ProjectionText.ForStatus($"It {Describe(running, time)}");
        return store.StoreAsync(batch.TakeUpTo(before), before, status, stop);
    }

    private string Describe(PendingEvent running, TimeSpan time) => string.Create(
        CultureInfo.InvariantCulture,
        $"has been handling {running} for {time.TotalSeconds:0.#} s. "
        + $"{ProjectionText.HowToSkip(plan.Name, running)}");
}
