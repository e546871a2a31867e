using System.Diagnostics.CodeAnalysis;
using System.Text;
using Akka.Event;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Claims the due reminders of one queue, at no more than the configured rate. Every node that has the
/// recipient does so, and the journal gives each attempt to one of them. So no node needs to be elected, and
/// the reminders that a dead node has claimed come again after their back-off.
/// </summary>
/// <param name="queue">An actor's name; or a shard type's name and a slash.</param>
/// <param name="store">The journal, and the clock for all waits.</param>
/// <param name="settings">The rate and the back-off.</param>
/// <param name="log">The application's log.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and calls outlast it.")]
internal abstract class ClaimLoop(
    string queue, ReminderStore store, ReminderSettings settings, ILoggingAdapter log)
{
    // Reminders that are due in quick succession share a claim.
    private const long PauseMin = 10 * TimeSpan.TicksPerMillisecond;

    // This many reminders fit in one journal response, even with the longest names.
    private const int ClaimMax = 500;

    // The longest pause, so that a jump of the wall clock is noticed within this time.
    private const long PauseMax = TimeSpan.TicksPerSecond;

    private readonly SemaphoreSlim _claiming = new(1);
    private bool _isFailing;

    public string Queue => queue;

    /// <summary>Gets the oldest reminder of each claim.</summary>
    public Action<StoredReminder>? OnClaimed { get; set; }

    protected byte[] QueueBytes { get; } = Encoding.UTF8.GetBytes(queue);

    protected ReminderStore Store => store;

    protected ReminderSettings Settings => settings;

    protected ILoggingAdapter Log => log;

    private long MonotonicTicks => store.Clock.GetElapsedTime(0).Ticks;

    /// <summary>Delivers until the token is canceled. It never fails.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await BeginAsync(stop).ConfigureAwait(false);
                await DeliverAsync(stop).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                if (!_isFailing && !stop.IsCancellationRequested && !ReleaseRefusedException.HasCaused(e))
                    log.Warning(
                        LogId.RemindersWait,
                        "The messages and reminders of {0} wait, and this node keeps trying: {1}",
                        MessageText.Line(queue), MessageText.Line(e.Message));
                _isFailing = true;
            }

            await PauseAsync(PauseMax, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Sends all that are due, regardless of the rate and of any pause.</summary>
    public async Task DrainAsync(CancellationToken token)
    {
        while ((await ClaimAsync(token).ConfigureAwait(false)).Claim.First <= store.Now.UtcTicks) continue;
    }

    /// <summary>
    /// Whether the recipient says that its handler has failed, and waits for the next attempt.
    /// </summary>
    public virtual Task<bool> AwaitsRetryAsync(StoredReminder reminder) => Task.FromResult(false);

    /// <summary>Runs at the start, and after each failure.</summary>
    protected virtual Task BeginAsync(CancellationToken token) => Task.CompletedTask;

    /// <summary>The minimum time from the start of this claim to the next one.</summary>
    protected virtual TimeSpan PauseAfter(RemindersClaimed claim) => TimeSpan.Zero;

    /// <summary>
    /// Whether the next claim must wait. It never runs concurrently with <see cref="SendAsync"/>.
    /// </summary>
    protected abstract Task<bool> IsPausedAsync(CancellationToken token);

    /// <summary>Reads and sends the reminders of a claim that has found some.</summary>
    /// <returns>The number of those that were still pending.</returns>
    protected abstract Task<int> SendAsync(RemindersClaimed claim, CancellationToken token);

    protected void ReportOldest(IEnumerable<StoredReminder> claimed)
    {
        if (claimed.MinBy(one => one.Due) is { } oldest) OnClaimed?.Invoke(oldest);
    }

    // Rounds up, because timers round down to milliseconds.
    private static TimeSpan Whole(long ticks) =>
        TimeSpan.FromMilliseconds(Math.Ceiling(new TimeSpan(Math.Max(ticks, 0)).TotalMilliseconds));

    private Task PauseAsync(long ticks, CancellationToken token) => store.DelayAsync(Whole(ticks), token);

    private async Task DeliverAsync(CancellationToken token)
    {
        // The earliest time at which the queue has a reminder to claim.
        var first = long.MaxValue;

        // A poll stays open across claims, because the server would keep a canceled one.
        Task<long>? poll = null;
        var isPollOutdated = false;

        // The monotonic time at which that reminder is due by the leader's clock, which may be behind this
        // node's. Until then the loop polls, because a new message may be due earlier.
        var dueAtLeader = 0L;
        while (true)
        {
            token.ThrowIfCancellationRequested();
            var now = store.Now.UtcTicks;
            var wait = first > now ? first - now : dueAtLeader - MonotonicTicks;
            if (wait <= 0)
            {
                (first, dueAtLeader) = await SendDueAsync(first, token).ConfigureAwait(false);
                isPollOutdated = poll is not null;
                continue;
            }

            poll ??= store.PollAsync(QueueBytes, first, token);
            await ((Task)poll).WaitAsync(Whole(Math.Min(wait, PauseMax)), store.Clock, token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!poll.IsCompleted) continue;

            var polled = await poll.ConfigureAwait(false);
            if (!isPollOutdated && polled != first) (first, dueAtLeader) = (polled, 0);
            poll = null;
            isPollOutdated = false;

            // If a reminder is due, only its claim shows that the failure has ended.
            if (polled > now) _isFailing = false;
        }
    }

    /// <summary>Sends one batch unless claims are paused, and waits to keep the rate.</summary>
    /// <returns>
    /// The time of the queue's next claim, and the monotonic time before which a claim is useless.
    /// </returns>
    private async Task<(long First, long DueAtLeader)> SendDueAsync(long first, CancellationToken token)
    {
        var (start, pause, dueAtLeader) = (MonotonicTicks, PauseMin, 0L);
        if (!await MustWaitAsync(token).ConfigureAwait(false))
        {
            var (claim, sent) = await ClaimAsync(token).ConfigureAwait(false);
            first = claim.First;
            _isFailing = false;
            if (!store.HasTestClock) dueAtLeader = start + Math.Min(first - claim.LeaderTime, PauseMax);

            // Skip the minimum pause during a backlog. A claim holds only a few large messages, and they must
            // still reach the configured rate.
            var hasBacklog = sent > 0 && first <= Math.Min(store.Now.UtcTicks, claim.LeaderTime);
            pause = Math.Max(sent * TimeSpan.TicksPerSecond / settings.MaxRate, hasBacklog ? 0 : PauseMin);
            pause = Math.Max(pause, PauseAfter(claim).Ticks);
        }

        await PauseAsync(start + pause - MonotonicTicks, token).ConfigureAwait(false);
        return (first, dueAtLeader);
    }

    private async Task<bool> MustWaitAsync(CancellationToken token)
    {
        await _claiming.WaitAsync(token).ConfigureAwait(false);
        try
        {
            return await IsPausedAsync(token).ConfigureAwait(false);
        }
        finally
        {
            _claiming.Release();
        }
    }

    // One claim takes a tenth of a second's worth of reminders at the maximum rate.
    private async Task<(RemindersClaimed Claim, int Sent)> ClaimAsync(CancellationToken token)
    {
        await _claiming.WaitAsync(token).ConfigureAwait(false);
        try
        {
            var countMax = Math.Clamp(settings.MaxRate / 10, 1, ClaimMax);
            var claim = await store.ClaimAsync(QueueBytes, countMax, token).ConfigureAwait(false);
            return (claim, claim.Positions is [] ? 0 : await SendAsync(claim, token).ConfigureAwait(false));
        }
        finally
        {
            _claiming.Release();
        }
    }
}
