using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Client;

/// <summary>Measures and traces the calls of a client. Without a listener, a call costs two comparisons.</summary>
internal sealed class CallTelemetry(RaftClientSettings settings, ITimeProvider clock, ILoggingAdapter log)
{
    private readonly KeyValuePair<string, object?>[] _tags =
        [new(TelemetryNames.Cluster, settings.Cluster.Value), new(TelemetryNames.Group, settings.Group.Value)];

    private readonly TypeWarnings _typeWarnings = new TypeWarnings().LogTo(log, "client");

    /// <summary>Whether anything listens to metrics or traces.</summary>
    public static bool IsEnabled => Instruments.CallDuration.Enabled || Traces.IsListening;

    /// <summary>Where a typed client warns; null over a client of the application, which has no log.</summary>
    public static TypeWarnings? TypeWarningsOf(IRaftClient raft) =>
        raft is RaftClient own ? own.Telemetry?._typeWarnings : (raft as IHasTypeWarnings)?.TypeWarnings;

    /// <summary>Call before a call is submitted.</summary>
    /// <param name="call">The call.</param>
    /// <param name="beginsTrace">See <see cref="RaftClient.BeginsTrace"/>.</param>
    public void Observe(ClientCall call, Predicate<ClientCall>? beginsTrace)
    {
        if (IsEnabled) Begin(call, beginsTrace);
    }

    // A separate method, because C# allocates a closure at the start of its method, before any check.
    private void Begin(ClientCall call, Predicate<ClientCall>? beginsTrace)
    {
        var (began, type) = (clock.HighResMonotonicClock, call.Noun);

        // If the host has started within an activity, its background loops keep that one after its end.
        var isInTrace = Activity.Current is { IsStopped: false };
        if (Traces.IsListening && (isInTrace || beginsTrace?.Invoke(call) != false))
            call.Trace = Traces.Start(
                call.Kind == ClientCallKind.Query ? "raft.query" : "raft.command", ActivityKind.Client);
        call.Outcome.ContinueWith(
            ended => OnEnded(ended, type, clock.HighResMonotonicClock - began, call.Trace),
            CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    private void OnEnded(Task ended, string type, TimeSpan duration, Activity? trace)
    {
        var outcome = ended.Exception?.InnerException switch
        {
            null => "done",
            CommandNotAppliedException => "not_applied",
            OutcomeUnknownException => "unknown",
            CallCanceledException => "canceled",
            _ => "failed",
        };
        if (trace is not null)
        {
            foreach (var (name, value) in _tags) trace.SetTag(name, value);
            trace.SetTag(TelemetryNames.Outcome, outcome);
            if (outcome != "done") Traces.Fail(trace, outcome, ended.Exception!.InnerException!.Message);
            Traces.End(trace);
        }

        // Last, as a listener may throw.
        Instruments.CallDuration.Record(
            duration.TotalSeconds,
            new TagList(_tags) { { TelemetryNames.RequestType, type }, { TelemetryNames.Outcome, outcome } });
    }
}
