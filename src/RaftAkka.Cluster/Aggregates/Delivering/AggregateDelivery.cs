using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Delivering;

/// <summary>
/// Notifies the aggregates of one class that messages or reminders are due. A notice does not contain the
/// message, and an aggregate merges the notices of one sender. So unhandled messages use little memory, and
/// claims never wait for a load or a handler.
/// </summary>
/// <param name="services">The services of the class at this instance.</param>
/// <param name="route">Routes the notices to their shards.</param>
/// <param name="store">The journal, and the clock for all waits.</param>
/// <param name="settings">The rate and the back-off.</param>
internal sealed class AggregateDelivery(
    EngineServices services, IShardRoute route, ReminderStore store, ReminderSettings settings)
    : ClaimLoop($"{services.Type.Options.Region}/", store, settings, services.Instance.Log)
{
    private readonly LostClaims _lostClaims = new();

    private bool HasPaces => services.Type.Options.Paces.Count > 0;

    /// <summary>Lets a pending message run now, whatever its back-off.</summary>
    public void Notify(StoredReminder message) => route.Notify(NoticeOf(message));

    /// <summary>
    /// Lets a sender's messages up to this one run now, unless they wait behind a failed one.
    /// </summary>
    public void NotifyUnlessFailed(StoredReminder message) =>
        route.Notify(NoticeOf(message).KeepingBackoff());

    public override Task<bool> AwaitsRetryAsync(StoredReminder reminder) =>
        route.AwaitsRetryAsync(NoticeOf(reminder));

    // An empty claim only fetches the leader's time, on which the due time of a new message depends. An empty
    // report finds out whether the journal supports lanes.
    protected override async Task BeginAsync(CancellationToken token)
    {
        await Store.ClaimAsync(QueueBytes, countMax: 0, token).ConfigureAwait(false);
        if (HasPaces) _ = services.Reports.SendAsync([]);
    }

    protected override TimeSpan PauseAfter(RemindersClaimed claim) =>
        HasPaces && !Store.HasTestClock ? _lostClaims.PauseAfter(claim) : TimeSpan.Zero;

    protected override Task<bool> IsPausedAsync(CancellationToken token) => Task.FromResult(!route.IsOpen);

    protected override async Task<int> SendAsync(RemindersClaimed claim, CancellationToken token)
    {
        var claimed = await Store.ReadAsync(QueueBytes, [.. claim.Positions], token).ConfigureAwait(false);
        ReportOldest(claimed);

        var paced = new List<(List<StoredReminder> Messages, Pace Pace)>();
        foreach (var ofSender in claimed.GroupBy(one => (one.Recipient, MessageKeys.PrefixOf(one.Key))))
        {
            var ordered = ofSender.OrderBy(one => one.Key, StringComparer.Ordinal).ToList();
            if (FindPace(ordered[0]) is { } pace) paced.Add((ordered, pace));
            else NotifySender(ordered);
        }

        // The senders of these messages did not know the limit. Enqueue a fan-out in its lane before any
        // recipient is loaded. A single message goes straight to its recipient, because it may not have to
        // wait.
        var edits = paced.ConvertAll(
            one => new MessageEdit(MessageAction.Enqueue, one.Messages[0]) { Pace = one.Pace });
        if (edits.Count < 2
            || await services.Reports.SendAsync(edits).ConfigureAwait(false) != ReportResult.Applied)
            paced.ForEach(one => NotifySender(one.Messages));
        return claimed.Count;
    }

    // Notify for the oldest message, which may have failed, and for the newest, whose notice covers all
    // earlier ones.
    private void NotifySender(List<StoredReminder> ordered)
    {
        Notify(ordered[0]);
        if (ordered.Count > 1) Notify(ordered[^1]);
    }

    // Finds the limit by the stored type name, because only the recipient deserializes a message. If the name
    // is unknown here, the recipient applies the limit.
    private Pace? FindPace(StoredReminder message) =>
        HasPaces && message.Status?.Step != LaneStep.Invited
        && StoredMessage.FindClass(message.Message, services.Instance.Events.Payloads) is { } type
            ? services.Instance.PaceOf(services.Type, type)
            : null;

    private DueNotice NoticeOf(StoredReminder reminder) =>
        new(reminder.Recipient[Queue.Length..], reminder.Key, reminder.Token, reminder.Due);
}
