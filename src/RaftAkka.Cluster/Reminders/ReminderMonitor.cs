using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Reminders;

/// <summary>Reports overdue, parked and paused reminders through gauges and a health check.</summary>
/// <param name="system">The name of the actor system.</param>
/// <param name="overdue">Finds the oldest overdue reminder.</param>
/// <param name="deliveries">Reads what is parked or paused.</param>
/// <param name="store">Provides the reminders' clock.</param>
/// <param name="settings">Provides the reminders' back-off.</param>
internal sealed class ReminderMonitor(
    string system, OverdueReminders overdue, DeliveryReader deliveries, ReminderStore store,
    ReminderSettings settings)
{
    public const string HealthCheckName = "raft-reminders";

    // Long enough for a fail-over and three attempts.
    private static readonly TimeSpan LatenessMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LookTimeout = TimeSpan.FromSeconds(5);
    private static readonly ConcurrentDictionary<ReminderMonitor, Measurement<double>> Latest = new();
    private static readonly Meter Meter = new(RaftTelemetry.MeterName);

    private static readonly ObservableGauge<double> Gauge = Meter.CreateObservableGauge(
        "raft.reminder.overdue", () => Latest.Values, "s",
        "The time since the oldest unacknowledged reminder was due.");

    private readonly MessageGauges _messages = new(system);
    private volatile bool _isStopped;

    /// <summary>Keeps the gauge current, while something collects it.</summary>
    public async Task RunAsync()
    {
        while (!_isStopped)
        {
            var isCollected = Gauge.Enabled || MessageGauges.AreCollected;
            if (Gauge.Enabled) await MeasureAsync().ConfigureAwait(false);
            else Latest.TryRemove(this, out _);
            if (MessageGauges.AreCollected) await CountMessagesAsync().ConfigureAwait(false);
            else _messages.Clear();
            await store.DelayAsync(isCollected ? LookInterval : IdleInterval, default).ConfigureAwait(false);
        }

        Stop();
    }

    public void Stop()
    {
        _isStopped = true;
        _messages.Clear();
        Latest.TryRemove(this, out _);
    }

    /// <summary>Never unhealthy: a node with late reminders can still serve.</summary>
    public async Task<HealthCheckResult> CheckHealthAsync(CancellationToken token)
    {
        try
        {
            var oldest = await LookAsync(token).ConfigureAwait(false);
            var late = oldest is not null && LatenessOf(oldest) > LatenessMax ? Describe(oldest) : null;
            var held = DeliveryFindings.TextOf(await ReadDeliveriesAsync(token).ConfigureAwait(false));
            return (late ?? held) is not null
                ? HealthCheckResult.Degraded($"{held} {late}".Trim())
                : HealthCheckResult.Healthy("No reminder is overdue by more than a minute.");
        }
        catch (Exception e) when (!token.IsCancellationRequested)
        {
            var cause = e is OperationCanceledException ? "no answer within 5 s." : e.Message;
            return HealthCheckResult.Degraded(
                $"The journal did not tell whether reminders are overdue: {MessageText.Line(cause)}");
        }
    }

    private TimeSpan LatenessOf(StoredReminder reminder) => new(store.Now.UtcTicks - reminder.Due);

    private string Describe(StoredReminder oldest)
    {
        var cure = oldest.CountedAttempts == 0
            ? "No node has tried to send it. Check that a node has its recipient, and that the recipient "
                + "acknowledges those before it."
            : $"It is not acknowledged after attempt {oldest.CountedAttempts}. Check that a node has its "
                + "recipient, and that the recipient acknowledges it. If its handler or its delivery fails, "
                + "one node's log has the cause.";
        var isMessage = MessageKeys.IsMessage(oldest.Key);
        if (isMessage) cure = $"A wrong clock, here or at its sender, counts as lateness, too. {cure}";
        var (noun, verb) = isMessage ? ("message", "messages drop") : ("reminder", "reminders cancel");
        return $"The oldest overdue {noun} is {(long)LatenessOf(oldest).TotalSeconds} s late: "
            + $"{ReminderText.Of(oldest)}. {cure} Or run `{MessageAdvice.Command(verb, oldest)}`, which "
            + "loses its effect for good.";
    }

    private async Task CountMessagesAsync()
    {
        try
        {
            _messages.Show(await ReadDeliveriesAsync(CancellationToken.None).ConfigureAwait(false));
        }
        catch (Exception)
        {
            _messages.Clear();   // The health check has the cause.
        }
    }

    private async Task<Deliveries> ReadDeliveriesAsync(CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(LookTimeout);
        return await deliveries.ReadAsync(limit.Token).ConfigureAwait(false);
    }

    private async Task MeasureAsync()
    {
        try
        {
            var oldest = await LookAsync(CancellationToken.None).ConfigureAwait(false);
            var seconds = oldest is null ? 0 : LatenessOf(oldest).TotalSeconds;
            Latest[this] = new Measurement<double>(seconds, [new("akka.system", system)]);
        }
        catch (Exception)
        {
            Latest.TryRemove(this, out _);   // The health check has the cause.
        }
    }

    private async Task<StoredReminder?> LookAsync(CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(LookTimeout);
        return await overdue.FindOldestAsync(store.Now, settings.MaxBackoff, limit.Token)
            .ConfigureAwait(false);
    }
}
