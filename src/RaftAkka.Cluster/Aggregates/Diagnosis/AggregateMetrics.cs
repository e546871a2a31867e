using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Diagnosis;

/// <summary>The metrics of one class of aggregates at one instance. No id becomes an attribute.</summary>
internal sealed class AggregateMetrics(string system, string name)
{
    public const string AggregateTag = "raft.aggregate";

    private static readonly ConcurrentDictionary<AggregateMetrics, Func<int>> Live = new();

    private static readonly Meter Meter = CreateMeter();

    private static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 30],
    };

    private static readonly Histogram<double> Calls = Meter.CreateHistogram(
        "raft.aggregate.call.duration", "s", "The time of a command or query at its caller.",
        advice: Seconds);

    private static readonly Histogram<double> Waits = Meter.CreateHistogram(
        "raft.aggregate.wait.duration", "s", "The time from a request's arrival until its handler begins.",
        advice: Seconds);

    private static readonly Counter<long> Loads = Meter.CreateCounter<long>(
        "raft.aggregate.loads", "{load}", "The states that were read from the journal.");

    private static readonly Counter<long> Messages = Meter.CreateCounter<long>(
        "raft.aggregate.messages", "{message}", "The messages and reminders that were handled, or failed.");

    private readonly KeyValuePair<string, object?> _system = new("akka.system", system);
    private readonly KeyValuePair<string, object?> _name = new(AggregateTag, name);

    public static string NameOf(AggregateFailure? failure) => failure switch
    {
        null => "done",
        AggregateFailure.Refused => "refused",
        AggregateFailure.KeyReused => "key_reused",
        AggregateFailure.DoneWithoutAnswer => "done_without_answer",
        AggregateFailure.Invalid => "invalid",
        AggregateFailure.Faulted => "faulted",
        AggregateFailure.Overloaded => "overloaded",
        AggregateFailure.Unavailable => "unavailable",
        AggregateFailure.EventsDeleted => "events_deleted",
        AggregateFailure.HistoryReplaced => "history_replaced",
        _ => "unknown",
    };

    public static string NameOf(InputKind kind) => kind switch
    {
        InputKind.Command => "command",
        InputKind.Query => "query",
        _ => "message",
    };

    public void ObserveLive(Func<int> count) => Live[this] = count;

    public void StopObserving() => Live.TryRemove(this, out _);

    public void OnCall(InputKind kind, string outcome, TimeSpan duration) =>
        Record(Calls, duration, _system, _name, KindOf(kind), OutcomeOf(outcome));

    public void OnWait(InputKind kind, TimeSpan duration) =>
        Record(Waits, duration, _system, _name, KindOf(kind));

    public void OnLoad() => Count(Loads, _system, _name);

    public void OnMessage(AggregateFailure? failure) =>
        Count(Messages, _system, _name, OutcomeOf(NameOf(failure)));

    private static void Record(
        Histogram<double> metric, TimeSpan duration, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        try
        {
            metric.Record(duration.TotalSeconds, tags);
        }
        catch (Exception)
        {
            // A listener is the application's code, and must not fail a stored command.
        }
    }

    private static void Count(Counter<long> metric, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        try
        {
            metric.Add(1, tags);
        }
        catch (Exception)
        {
            // A listener is the application's code, and must not stop an aggregate.
        }
    }

    private static KeyValuePair<string, object?> OutcomeOf(string outcome) => new("raft.outcome", outcome);

    private static KeyValuePair<string, object?> KindOf(InputKind kind) =>
        new(TelemetryNames.RequestType, NameOf(kind));

    private static IEnumerable<Measurement<int>> CountLive() =>
        Live.Select(one => new Measurement<int>(one.Value(), one.Key._system, one.Key._name));

    private static Meter CreateMeter()
    {
        var meter = new Meter(RaftTelemetry.MeterName);
        const string InMemory = "The aggregates whose state is in this instance's memory.";
        meter.CreateObservableUpDownCounter("raft.aggregate.count", CountLive, "{aggregate}", InMemory);

        // OpenTelemetry wants no gauge for a value that is summed, but 0.7.0 has released this one.
        meter.CreateObservableGauge("raft.aggregate.live", CountLive, "{aggregate}", InMemory);
        return meter;
    }
}
