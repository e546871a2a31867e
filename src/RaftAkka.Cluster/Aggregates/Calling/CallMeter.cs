using System.Diagnostics;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>Gives each call to one class of aggregates its span and its metrics. Thread-safe.</summary>
internal sealed class CallMeter(EngineServices services)
{
    /// <param name="kind">Whether it is a command or a query.</param>
    /// <param name="input">Its type names the span.</param>
    /// <param name="call">Gets the context of the span, to pass it on.</param>
    public async Task<TAnswer> MeasureAsync<TAnswer>(
        InputKind kind, object input, Func<ActivityContext, ValueTask<CallResult<TAnswer>>> call)
    {
        var (start, span) = (services.Scheduler.Now, StartSpan(kind, input));
        CallResult<TAnswer> result;
        try
        {
            result = await call(Spans.ContextOf(span)).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            Record(kind, e, start, span);
            throw;
        }

        Record(kind, result.Failure, start, span);
        return result.Failure is null ? result.Answer : throw result.Failure;
    }

    /// <summary>Records a call that was refused before it began.</summary>
    public void OnRefused(InputKind kind, object input, AggregateCallException refusal) =>
        Record(kind, refusal, services.Scheduler.Now, StartSpan(kind, input));

    private Activity? StartSpan(InputKind kind, object input)
    {
        if (!Traces.IsListening) return null;

        var name = services.Type.Name;
        return Spans.Describe(
            Traces.Start($"{name} {input.GetType().Display()}", ActivityKind.Client), name, kind);
    }

    private void Record(InputKind kind, Exception? thrown, TimeSpan start, Activity? span)
    {
        var failure = thrown is null or AggregateCallException
            ? (thrown as AggregateCallException)?.Failure
            : AggregateFailure.OutcomeUnknown;

        // A caller with a thread of its own does not flood the pool.
        if (failure == AggregateFailure.Overloaded && Thread.CurrentThread.IsThreadPoolThread)
            services.Instance.Floods?.OnRefusal();
        var outcome = thrown is CallCanceledException ? "canceled" : AggregateMetrics.NameOf(failure);
        services.Metrics.OnCall(kind, outcome, services.Scheduler.Now - start);
        if (span is null) return;

        if (thrown is not null && failure != AggregateFailure.Refused)
            Traces.Fail(span, outcome, thrown.Message);
        Traces.End(span.SetTag("raft.outcome", outcome));
    }
}
