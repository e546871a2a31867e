using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using System.Text;
using Akka.Event;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Sends the reminders of one queue to an actor or shard region of this node. Every node that has the
/// recipient does so, and the journal gives each attempt to one of them. So no node needs to be elected, and
/// the reminders that a dead node has claimed come again after their back-off.
/// </summary>
/// <param name="queue">An actor's name; or a shard type's name and a slash.</param>
/// <param name="send">Hands a reminder over, or throws a <see cref="ReminderRefusedException"/>.</param>
/// <param name="store">The journal, and the clock for all waits.</param>
/// <param name="settings">The rate and the back-off.</param>
/// <param name="log">The application's log.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and calls outlast it.")]
internal sealed class ReminderDelivery(
    string queue, Action<Reminder> send, ReminderStore store, ReminderSettings settings, ILoggingAdapter log)
{
    // Reminders that are due in quick succession share a claim.
    private const long PauseMin = 10 * TimeSpan.TicksPerMillisecond;

    // A jump of the wall clock is noticed after this time.
    private const long PauseMax = TimeSpan.TicksPerSecond;

    private readonly byte[] _queue = Encoding.UTF8.GetBytes(queue);
    private readonly SemaphoreSlim _claiming = new(1);
    private readonly ReminderBrake _brake = new(queue, store, settings);
    private bool _isFailing;

    /// <summary>Gets the oldest reminder of each claim.</summary>
    public Action<StoredReminder>? OnClaimed { get; init; }

    /// <summary>Delivers until the token is canceled. It never fails.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await DeliverAsync(stop).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                if (!_isFailing && !stop.IsCancellationRequested)
                    log.Warning(
                        LogId.RemindersWait,
                        "The reminders of {0} wait, and this node keeps trying: {1}", MessageText.Line(queue),
                        MessageText.Line(e.Message));
                _isFailing = true;
            }

            await PauseAsync(PauseMax, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Sends all that are due, regardless of the rate and the brake.</summary>
    public async Task DrainAsync(CancellationToken token)
    {
        while ((await ClaimAsync(token).ConfigureAwait(false)).First <= store.Now.UtcTicks) continue;
    }

    // Timers round down to milliseconds.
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
        while (true)
        {
            token.ThrowIfCancellationRequested();
            var now = store.Now.UtcTicks;
            if (first <= now)
            {
                first = await SendDueAsync(first, token).ConfigureAwait(false);
                isPollOutdated = poll is not null;
                continue;
            }

            poll ??= store.PollAsync(_queue, first, token);
            await ((Task)poll).WaitAsync(Whole(Math.Min(first - now, PauseMax)), store.Clock, token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!poll.IsCompleted) continue;

            var polled = await poll.ConfigureAwait(false);
            if (!isPollOutdated) first = polled;
            poll = null;
            isPollOutdated = false;

            // If a reminder is due, only its claim shows that the failure has ended.
            if (polled > now) _isFailing = false;
        }
    }

    /// <summary>Sends one batch unless the brake is on, and pauses to keep the rate.</summary>
    /// <returns>The queue's first time afterwards.</returns>
    private async Task<long> SendDueAsync(long first, CancellationToken token)
    {
        var start = store.Clock.GetTimestamp();
        var pause = 0L;
        if (!await IsBrakingAsync(token).ConfigureAwait(false))
        {
            var now = store.Now.UtcTicks;
            var claim = await ClaimAsync(token).ConfigureAwait(false);
            first = claim.First;
            _isFailing = false;

            // If the leader's clock is behind, it says how long to wait.
            pause = claim.Reminders.Count > 0 || store.HasTestClock
                ? claim.Reminders.Count * TimeSpan.TicksPerSecond / settings.MaxRate
                : Math.Min(Math.Min(first, now) - claim.LeaderTime, PauseMax);
        }

        var rest = Math.Max(pause, PauseMin) - store.Clock.GetElapsedTime(start).Ticks;
        await PauseAsync(rest, token).ConfigureAwait(false);
        return first;
    }

    private async Task<bool> IsBrakingAsync(CancellationToken token)
    {
        await _claiming.WaitAsync(token).ConfigureAwait(false);
        try
        {
            return await _brake.IsOnAsync(token).ConfigureAwait(false);
        }
        finally
        {
            _claiming.Release();
        }
    }

    private async Task<ReminderClaim> ClaimAsync(CancellationToken token)
    {
        await _claiming.WaitAsync(token).ConfigureAwait(false);
        try
        {
            var claim = await store.ClaimAsync(_queue, token).ConfigureAwait(false);
            if (claim.Reminders.MinBy(one => one.Reminder.Due) is { } oldest)
                OnClaimed?.Invoke(oldest.Reminder);
            var failures = claim.Reminders.Select(TrySend).OfType<Exception>().ToList();
            if (failures is [var first, ..])
                log.Error(
                    LogId.RemindersNotSent,
                    "{0} reminders were not sent. {1}", failures.Count, first.Message);
            return claim;
        }
        finally
        {
            _claiming.Release();
        }
    }

    /// <returns>Why the reminder cannot be sent; null if it can.</returns>
    private Exception? TrySend(ClaimedReminder claimed)
    {
        var reminder = new Reminder(claimed.Reminder, store);
        try
        {
            _ = reminder.Message;

            // The test kit promises every reminder that is due.
            var isSent = _brake.MaySend(claimed) || store.HasTestClock;
            if (isSent) send(reminder);
            _brake.Add(claimed, isSent);
            return null;
        }
        catch (Exception e) when (e is SerializationException or ReminderRefusedException)
        {
            return e;
        }
    }
}
