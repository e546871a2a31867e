using System.Diagnostics;
using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Diagnosis;

/// <summary>
/// One step, as a span in the trace of each request that shares it. The last span is current until the
/// disposal, so the calls and log lines of that step belong to it.
/// </summary>
internal sealed class Spans : IDisposable
{
    private const int TraceStateBytesMax = 512;

    private readonly List<Activity> _all;
    private readonly Activity? _outer = Activity.Current;

    private Spans(List<Activity> all)
    {
        _all = all;
        Activity.Current = all[^1];
    }

    public ActivityContext Context => _all[^1].Context;

    /// <returns>Null unless a request has a trace, and this instance has a listener.</returns>
    public static Spans? Start<T>(
        string name, IEnumerable<T> requests, Func<T, ActivityContext> traceOf,
        ActivityKind kind = ActivityKind.Internal)
    {
        if (!Traces.IsListening) return null;

        var all = requests.Select(traceOf).Where(parent => parent != default)
            .Select(parent => Traces.Start(name, kind, parent)).OfType<Activity>().ToList();
        return all is [] ? null : new Spans(all);
    }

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

    public void Fail(Exception cause) =>
        _all.ForEach(span => span.SetStatus(ActivityStatusCode.Error, cause.Message).AddException(cause));

    public void Dispose()
    {
        _all.ForEach(span => Traces.End(span));
        Activity.Current = _outer;
    }
}
