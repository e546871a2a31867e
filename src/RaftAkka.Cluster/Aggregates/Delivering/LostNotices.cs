using System.Text;
using Akka.Event;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Delivering;

/// <summary>
/// When an instance goes silent, its own claims are lost, and so are the notices to its shards. Those
/// messages would wait for their back-off. This finds the recent claims of all instances that are still
/// pending, and sends their notices again. Thread-safe.
/// </summary>
internal sealed class LostNotices(
    AggregateDelivery delivery, EngineServices services, ReminderStore store, ReminderSettings settings)
{
    // A silence is noticed well within this time.
    private static readonly TimeSpan RecentMin = TimeSpan.FromSeconds(3);

    // After a long silence, an older claim may be lost, too. One that is due so soon can wait.
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly byte[] _queue = Encoding.UTF8.GetBytes(delivery.Queue);
    private readonly Lock _gate = new();
    private bool _isWanted;
    private bool _isRunning;

    /// <summary>Returns at once. Calls in quick succession share one search.</summary>
    public void Repeat()
    {
        lock (_gate)
        {
            _isWanted = true;
            if (Interlocked.Exchange(ref _isRunning, true)) return;
        }

        services.Scheduler.Post(() => _ = RunAsync());
    }

    private bool TakeWish()
    {
        lock (_gate) return _isRunning = Interlocked.Exchange(ref _isWanted, false);
    }

    private async Task RunAsync()
    {
        while (TakeWish())
        {
            try
            {
                if (!services.Instance.IsStopping()) await SendAsync().ConfigureAwait(false);
            }
            catch (Exception e)
            {
                // The search only shortens a wait, so it may fail, as in an outage of the journal.
                services.Instance.Log.Debug("Claimed messages wait for their next attempt: {0}", e.Message);
            }

            await store.DelayAsync(Pause, default).ConfigureAwait(false);
        }
    }

    // A reminder only runs with a notice that also ends its back-off.
    private async Task NotifyUnlessFailedAsync(StoredReminder reminder)
    {
        if (!await delivery.AwaitsRetryAsync(reminder).ConfigureAwait(false)) delivery.Notify(reminder);
    }

    // A first claim puts the next attempt one back-off ahead of the earlier of two clocks.
    private async Task SendAsync()
    {
        var next = Math.Min(store.Now.UtcTicks, store.JournalClock.Ticks ?? long.MaxValue)
            + settings.MinBackoff.Ticks;
        var recent = Math.Max(RecentMin.Ticks, (settings.MinBackoff - Soon).Ticks);
        var query = new ListClaimedOnce(_queue, Since: next - recent, Before: next + Pause.Ticks);
        do
        {
            var page = await services.Journal.QueryAsync(query, default).ConfigureAwait(false);
            foreach (var claimed in page.Messages)
                if (MessageKeys.IsMessage(claimed.Key)) delivery.NotifyUnlessFailed(claimed);
                else _ = NotifyUnlessFailedAsync(claimed);
            query = query with { From = page.Next };
        }
        while (!query.From.IsEmpty);
    }
}
