using System.Text;
using Akka.Event;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Delivering;

/// <summary>
/// When an instance stops responding, its claims are lost, and so are the notices sent to its shards. The
/// affected messages would wait for their back-off. So this class finds the recently claimed messages of all
/// instances that are still pending, and resends their notices. Thread-safe.
/// </summary>
internal sealed class LostNotices(
    AggregateDelivery delivery, EngineServices services, ReminderStore store, ReminderSettings settings)
{
    // The minimum look-back period. An unresponsive instance is detected well within this time.
    private static readonly TimeSpan RecentMin = TimeSpan.FromSeconds(3);

    // Look back further, because a long outage can lose older claims too. Skip only messages that are due
    // again within this time.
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

    // A reminder runs only on a notice that ends its back-off, so first check that it has not failed.
    private async Task NotifyUnlessFailedAsync(StoredReminder reminder)
    {
        if (!await delivery.AwaitsRetryAsync(reminder).ConfigureAwait(false)) delivery.Notify(reminder);
    }

    // Finds claims by due time: a first claim sets it to MinBackoff after the earlier of the instance's and
    // the journal's clocks.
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
