using System.Diagnostics;
using System.Text;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Formats;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Diagnosis;

/// <summary>
/// One step, as a span in the trace of each request that shares it. One span is current until the
/// disposal, so the calls and log lines of that step belong to it.
/// </summary>
internal sealed class Spans : IDisposable
{
    private const int TraceStateBytesMax = 512;

    private readonly List<Activity> _all;
    private readonly Activity? _outer = Activity.Current;
    private bool _hasEnded;

    private Spans(List<Activity> all)
    {
        _all = all;

        // Below a span that is not sampled, the step's calls would be in no trace at all.
        Activity.Current = all.FindLast(static span => span.Recorded) ?? all[^1];
    }

    public ActivityContext Context => _all[^1].Context;

    /// <returns>Null unless a request has a trace, and this instance has a listener.</returns>
    public static Spans? Start(
        string name, string aggregate, IEnumerable<ITracedRequest> requests,
        ActivityKind kind = ActivityKind.Internal)
    {
        if (!Traces.IsListening) return null;

        var all = new List<Activity>();
        foreach (var request in requests)
            if (StartFor(request, name, aggregate, kind) is { } span) all.Add(span);
        return all is [] ? null : new Spans(all);
    }

    /// <summary>Records a step that has just ended, and that has found the requests which share it.</summary>
    public static void Record(
        string name, string aggregate, IEnumerable<ITracedRequest> requests, TimeSpan start,
        WorkScheduler scheduler)
    {
        if (!Traces.IsListening) return;

        foreach (var request in requests) Record(name, aggregate, request, start, scheduler);
    }

    /// <summary>Records a step of one request that has just ended, and began at a monotonic time.</summary>
    public static void Record(
        string name, string aggregate, ITracedRequest request, TimeSpan start, WorkScheduler scheduler)
    {
        if (!Traces.IsListening) return;

        var now = scheduler.Clock.GetUtcNow();
        var began = now - (scheduler.Now - start);
        if (StartFor(request, name, aggregate, ActivityKind.Internal, began) is { } span)
            Traces.End(span, now);
    }

    /// <summary>Adds the attributes that all spans of aggregates share with their metrics.</summary>
    public static Activity? Describe(Activity? span, string aggregate, InputKind kind) => span
        ?.SetTag(AggregateMetrics.AggregateTag, aggregate)
        .SetTag(TelemetryNames.RequestType, AggregateMetrics.NameOf(kind));

    /// <summary>
    /// The context that a request carries. A sampler may create no span for a call. Its handler still needs
    /// the caller's trace: otherwise its log lines lack the id, and its own calls begin new traces.
    /// </summary>
    public static ActivityContext ContextOf(Activity? call) =>
        Traces.IsListening && (call ?? Activity.Current) is { } span ? AsRemote(span.Context) : default;

    /// <summary>
    /// Begins the trace of a due reminder, with a link to the handler that has scheduled it. If it continued
    /// that handler's trace, a reminder that schedules the next would make one trace without an end.
    /// </summary>
    public static ActivityContext BeginReminder(string aggregate, ActivityContext scheduled, TimeSpan waited)
    {
        if (!Traces.IsListening) return default;

        var outer = Activity.Current;
        Activity.Current = null;
        var noticed = TimeProvider.System.GetUtcNow() - waited;
        var root = Traces.Start($"{aggregate} reminder", ActivityKind.Internal, parent: default, noticed);
        Activity.Current = outer;
        if (root is null) return default;

        if (scheduled != default) root.AddLink(new ActivityLink(scheduled));
        Traces.End(Describe(root, aggregate, InputKind.Message)!);
        return AsRemote(root.Context);
    }

    /// <summary>A sentence for the end of a warning; empty unless the trace is sampled.</summary>
    public static string Mention(ActivityContext trace) =>
        trace.TraceFlags.HasFlag(ActivityTraceFlags.Recorded) ? $" Its trace is {trace.TraceId}." : "";

    /// <summary>The bytes of a context in a request or with a message. The default has none.</summary>
    public static byte[] Encode(ActivityContext trace)
    {
        if (trace == default) return [];

        var state = Encoding.UTF8.GetBytes(trace.TraceState ?? "");
        using var fields = new Packer();
        fields.Text($"00-{trace.TraceId}-{trace.SpanId}-{(int)trace.TraceFlags:x2}");
        return fields.Bytes(state.Length <= TraceStateBytesMax ? state : []).ToArray();
    }

    public static ActivityContext Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty) return default;

        var fields = new Unpacker(bytes);
        var (parent, state) = (fields.Text(), fields.Text());
        return ActivityContext.TryParse(parent, state is "" ? null : state, isRemote: true, out var trace)
            ? trace
            : default;
    }

    public void Fail(Exception cause)
    {
        if (Volatile.Read(ref _hasEnded)) return;

        try
        {
            foreach (var span in _all)
                Traces.Fail(span, cause.GetType().ToString(), cause.Message).AddException(cause);
        }
        catch (Exception)
        {
            // The exception's members and the listeners are the application's code.
        }
    }

    /// <summary>Ends the spans of a step that hangs, from any thread. An open span is not exported.</summary>
    public void Abandon(string reason)
    {
        if (!Interlocked.Exchange(ref _hasEnded, true))
            _all.ForEach(span => Traces.End(Traces.Fail(span, "timeout", reason)));
    }

    public void Dispose()
    {
        if (!Interlocked.Exchange(ref _hasEnded, true)) _all.ForEach(span => Traces.End(span));
        Activity.Current = _outer;
    }

    private static Activity? StartFor(
        ITracedRequest request, string name, string aggregate, ActivityKind kind,
        DateTimeOffset at = default) =>
        request.Trace is var parent && parent != default
            ? Describe(Traces.Start(name, kind, parent, at), aggregate, request.Kind)
            : null;

    // OpenTelemetry passes an unsampled trace on only below a remote parent. Local calls must do the same.
    private static ActivityContext AsRemote(ActivityContext trace) =>
        new(trace.TraceId, trace.SpanId, trace.TraceFlags, trace.TraceState, isRemote: true);
}
