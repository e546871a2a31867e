using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Sends the reminders of one queue to an actor or shard region of this node. Every node that has the
/// recipient does so, and the journal gives each attempt to one of them. So no node needs to be elected, and
/// the reminders that a dead node has claimed come again after their back-off.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Neither has a handle, and calls outlast them.")]
internal sealed class ReminderDelivery(
    string queue, IActorRef target, ReminderStore store, ReminderSettings settings, ILoggingAdapter log)
{
    // Reminders that are due in quick succession share a claim.
    private const long PauseMin = 10 * TimeSpan.TicksPerMillisecond;

    // A jump of the wall clock is noticed after this time.
    private const long PauseMax = TimeSpan.TicksPerSecond;

    // While so many messages wait for the target, more reminders and their retries would only fill the heap.
    private const int MailboxMax = 5000;

    private readonly byte[] _queue = Encoding.UTF8.GetBytes(queue);
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _claiming = new(1);
    private bool _isFailing;

    public IActorRef Target => target;

    public bool IsToRegion { get; init; }

    public bool IsStopped => _stop.IsCancellationRequested;

    public void Stop() => _stop.Cancel();

    /// <summary>Delivers until <see cref="Stop"/>, or until the target terminates.</summary>
    public async Task RunAsync()
    {
        _ = target.WatchAsync(_stop.Token).ContinueWith(_ => Stop(), TaskScheduler.Default);
        while (!IsStopped)
            try
            {
                await DeliverAsync(_stop.Token).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                if (!_isFailing && !IsStopped)
                    log.Warning(
                        "The reminders of {0} wait, and this node keeps trying: {1}", queue, e.Message);
                _isFailing = true;
                await Task.Delay(new TimeSpan(PauseMax), _stop.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
    }

    /// <summary>Sends all that are due, regardless of the rate.</summary>
    public async Task DrainAsync(CancellationToken token)
    {
        while (!IsStopped && (await ClaimAsync(token).ConfigureAwait(false)).First <= store.Now.UtcTicks)
            continue;
    }

    private async Task DeliverAsync(CancellationToken token)
    {
        // A poll stays open across claims, because the server would keep a canceled one.
        var (first, poll, isOutdated) = (long.MaxValue, (Task<long>?)null, false);
        while (true)
        {
            token.ThrowIfCancellationRequested();
            var now = store.Now.UtcTicks;
            if (first <= now && (target as ActorRefWithCell)?.Underlying.NumberOfMessages >= MailboxMax)
            {
                await Task.Delay(Whole(PauseMin), token).ConfigureAwait(false);
                continue;
            }

            if (first <= now)
            {
                var start = Stopwatch.GetTimestamp();
                (var count, first, var leaderTime) = await ClaimAsync(token).ConfigureAwait(false);
                (isOutdated, _isFailing) = (poll is not null, false);

                // If the leader's clock is behind, it says how long to wait.
                var pause = count > 0 || store.HasTestClock
                    ? count * TimeSpan.TicksPerSecond / settings.MaxRate
                    : Math.Min(Math.Min(first, now) - leaderTime, PauseMax);
                var rest = Math.Max(pause, PauseMin) - Stopwatch.GetElapsedTime(start).Ticks;
                await Task.Delay(Whole(rest), token).ConfigureAwait(false);
                continue;
            }

            poll ??= store.PollAsync(_queue, first, token);
            await ((Task)poll).WaitAsync(Whole(Math.Min(first - now, PauseMax)), token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!poll.IsCompleted) continue;

            var told = await poll.ConfigureAwait(false);
            (first, poll, isOutdated) = (isOutdated ? first : told, null, false);
            _isFailing &= told <= now;   // If one is due, its claim shows whether the failure has ended.
        }
    }

    private async Task<(int Count, long First, long LeaderTime)> ClaimAsync(CancellationToken token)
    {
        await _claiming.WaitAsync(token).ConfigureAwait(false);
        try
        {
            var (due, first, leaderTime) = await store.ClaimAsync(_queue, token).ConfigureAwait(false);
            var unread = due.Select(Send).OfType<Exception>().ToList();
            if (unread is [var cause, ..])
                log.Error(cause, "{0} reminders were not sent. {1}", unread.Count, cause.Message);
            return (due.Count, first, leaderTime);
        }
        finally
        {
            _claiming.Release();
        }
    }

    private SerializationException? Send(StoredReminder stored)
    {
        var reminder = new Reminder(stored, store);
        try
        {
            _ = reminder.Message;
        }
        catch (SerializationException e)
        {
            return e;
        }

        target.Tell(
            IsToRegion ? new ShardingEnvelope(reminder.Recipient.EntityId!, reminder) : reminder,
            ActorRefs.NoSender);
        return null;
    }

    // Timers round down to milliseconds.
    private static TimeSpan Whole(long ticks) =>
        TimeSpan.FromMilliseconds(Math.Ceiling(new TimeSpan(Math.Max(ticks, 0)).TotalMilliseconds));
}
