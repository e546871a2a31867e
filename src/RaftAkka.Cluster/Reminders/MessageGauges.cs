using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Publishes gauges for each class: its failing, parked and throttled messages, and whether it is paused.
/// </summary>
/// <param name="system">The name of the actor system.</param>
internal sealed class MessageGauges(string system)
{
    private static readonly ConcurrentDictionary<MessageGauges, Deliveries> Latest = new();
    private static readonly Meter Meter = new(RaftTelemetry.MeterName);

    private static readonly ObservableGauge<long>[] Gauges =
    [
        Create(
            "raft.message.failing", "{message}", "The messages with an error that are not parked.",
            (_, queues) => queues.Sum(one => one.Failing)),
        Create(
            "raft.message.parked", "{message}", "The messages that get no attempt until a retry.",
            (_, queues) => queues.Sum(one => one.Parked)),
        Create(
            "raft.message.paced", "{message}", "The messages that wait for the limit of their type.",
            (_, queues) => queues.Sum(one => one.Paced)),
        Create(
            "raft.message.paused", unit: null, "1 if the deliveries to the class are paused, or else 0.",
            (pauses, queues) => queues.Any(one => pauses.Covers(one.Queue)) ? 1 : 0),
    ];

    public static bool AreCollected => Gauges.Any(gauge => gauge.Enabled);

    private string System => system;

    public void Show(Deliveries deliveries) => Latest[this] = deliveries;

    public void Clear() => Latest.TryRemove(this, out _);

    // Named actors share one series, because their names may contain ids.
    private static ObservableGauge<long> Create(
        string name, string? unit, string description, Func<Pauses, IEnumerable<QueueCounts>, long> read) =>
        Meter.CreateObservableGauge(
            name,
            () => from latest in Latest
                  from same in latest.Value.Queues.GroupBy(one => DeliveryFindings.RegionOf(one.Queue))
                  select new Measurement<long>(
                      read(latest.Value.Pauses, same),
                      new KeyValuePair<string, object?>("akka.system", latest.Key.System),
                      new KeyValuePair<string, object?>("raft.class", same.Key)),
            unit, description);
}
