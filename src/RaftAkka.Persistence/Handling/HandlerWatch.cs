using System.Globalization;
using Akka.Event;
using RaftAkka.Persistence.Projections;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Handling;

/// <summary>The worker of a batch that takes long.</summary>
internal interface IWatchedWorker
{
    /// <summary>Asks the journal whether the worker still wants its handler's result.</summary>
    /// <returns>Null without an answer.</returns>
    Task<bool?> IsWantedAsync(ProjectionBatch batch, CancellationToken stop);

    /// <summary>Shows the status of an event that runs long, until the worker stores again.</summary>
    Task<Interruption?> ReportAsync(
        ProjectionBatch batch, PendingEvent running, RecordFailure status, CancellationToken stop);
}

/// <summary>
/// Waits for a handler to get through one batch. Meanwhile it enforces the time limit, names an event that
/// runs long, and cancels the handler when the claim ends. A quick batch costs one timer.
/// </summary>
internal sealed class HandlerWatch(
    HandlerPlan plan, IWatchedWorker worker, ScopedHandler handler, ProjectionBatch batch)
{
    /// <summary>A worker that waits for a handler or a back-off checks its claim this often.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    // Both are shorter than the 10 s after which a predecessor takes the worker for dead.
    private static readonly TimeSpan LongTime = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LookMin = TimeSpan.FromMilliseconds(1);
    private static readonly Task<Interruption?> NoInterruption = Task.FromResult<Interruption?>(null);

    private readonly TimeSpan _longTime = plan.Limits.MaxLag < LongTime ? plan.Limits.MaxLag : LongTime;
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
            if (plan.Limits.HandlerTimeout is { } limit && batch.TryTimeOut(limit))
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
        var rest = plan.Limits.HandlerTimeout - (batch.Running?.Time ?? TimeSpan.Zero);
        if (rest is not { } time || time > CheckInterval) return CheckInterval;

        return time > LookMin ? time : LookMin;
    }

    private void WarnIfLong()
    {
        if (batch.Running is not var (running, time) || time < _longTime || time < _nextWarning) return;

        _nextWarning = time * 4;
        plan.Log.Warning(
            LogId.EventHandlerSlow, "The {0} {1} {2}", plan.Noun, plan.Name, Describe(running, time));
    }

    private async Task<Interruption?> CheckAsync(CancellationToken stop)
    {
        var interruption = await worker.IsWantedAsync(batch, stop).ConfigureAwait(false) switch
        {
            true => await ReportIfLongAsync(stop).ConfigureAwait(false),
            false => new ClaimLost(),
            null => null,
        };
        if (interruption is not null) _ = handler.Cancel();
        return interruption;
    }

    private Task<Interruption?> ReportIfLongAsync(CancellationToken stop)
    {
        if (batch.Running is not var (running, time) || time < _longTime || time < _nextReport)
            return NoInterruption;

        _nextReport = time + ReportInterval;
        var status = ProjectionText.ForStatus($"It {Describe(running, time)}");
        return worker.ReportAsync(batch, running, status, stop);
    }

    private string Describe(PendingEvent running, TimeSpan time) => string.Create(
        CultureInfo.InvariantCulture,
        $"has been handling {running} for {time.TotalSeconds:0.#} s. {plan.CureFor(running)}");
}
