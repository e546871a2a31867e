using System.Diagnostics;
using System.Runtime.Serialization;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>The type of the answer to a command that has none.</summary>
internal abstract class NoAnswer;

/// <summary>Makes the calls of one instance to one class of aggregates. Thread-safe.</summary>
/// <param name="services">Those of the class at this instance.</param>
/// <param name="calls">Gets the replies.</param>
/// <param name="send">Sends an attempt at most once, and never throws.</param>
internal sealed class AggregateCaller(EngineServices services, CallTable calls, Action<AggregateRequest> send)
{
    private AggregateType Type => services.Type;

    private InputValues Values => services.Instance.Values;

    /// <summary>Serializes the input before it returns.</summary>
    public async Task<TAnswer> CallAsync<TAnswer>(
        InputKind kind, string id, object input, string? key, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        var (start, span) = (services.Scheduler.Now, StartSpan(input));
        var failures = new CallFailures(Type, kind, id, input, key is not null);
        AggregateFailure? failure = null;
        try
        {
            var (body, fingerprint) = Encode(kind, id, input, key, failures);
            while (true)
            {
                var (callId, timeout) = (calls.NextId(), Type.Options.CallTimeout);
                var request = new AggregateRequest(
                    callId, kind, id, key is null ? calls.NewKey(callId, timeout) : new CommandKey(key),
                    fingerprint, start + timeout, span?.Context ?? default);
                using var call = new OpenCall(request, send, services.Scheduler);
                var outcome = await RunAsync(call, request, body, token).ConfigureAwait(false);
                if (outcome is KeyExpired expired) calls.OnKeyExpired(expired);

                // A command that surely is not stored can begin again with a later key.
                if (outcome is not KeyExpired || call.MayCount)
                    return AnswerOf<TAnswer>(outcome, call, failures, token);
            }
        }
        catch (Exception e)
        {
            failure = (e as AggregateCallException)?.Failure ?? AggregateFailure.OutcomeUnknown;
            if (failure != AggregateFailure.Refused) span?.SetStatus(ActivityStatusCode.Error, e.Message);
            throw;
        }
        finally
        {
            services.Metrics.OnCall(kind, failure, services.Scheduler.Now - start);
            if (span is not null) Traces.End(span.SetTag("raft.outcome", AggregateMetrics.NameOf(failure)));
        }
    }

    private Activity? StartSpan(object input) => Traces.IsListening
        ? Traces.Start($"{Type.Name} {input.GetType().Name}", ActivityKind.Client)
            ?.SetTag("raft.aggregate", Type.Name)
        : null;

    private (TypedBytes Body, byte[] Fingerprint) Encode(
        InputKind kind, string id, object input, string? key, CallFailures failures)
    {
        try
        {
            AggregateType.RequireId(id);
            if (key is not null && Packer.Name(key, "idempotency key", JournalLimits.CommandIdBytesMax) is [])
                throw new ArgumentException("The idempotency key is empty. Give it a text, or pass null.");
            Type.RequireHandler(kind, input.GetType());
            var body = TypedBytes.Of(input, Values.Serializer);
            Values.RequireNoIgnoredValue(input);
            return (body, key is null ? [] : Fingerprint.Of(input, Values.Serializer));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw failures.Of(AggregateFailure.Invalid, Outcome.ReasonOf(e));
        }
    }

    private async ValueTask<Outcome?> RunAsync(
        OpenCall call, AggregateRequest request, TypedBytes body, CancellationToken token)
    {
        if (!calls.Budget.TryTake(body.Bytes.Length))
        {
            var reason = $"This instance has {RequestBudget.Limits} open to aggregates.";
            services.Warnings.Add(LogId.AggregatesOverloaded, $"A request was refused as overload: {reason}");
            return new Failed(AggregateFailure.Overloaded, reason);
        }

        try
        {
            request.Body = body;
            calls.Add(request.CallId, call);
            using var cancellation = token.UnsafeRegister(static open => ((OpenCall)open!).Dispose(), call);
            return await call.RunAsync().ConfigureAwait(false);
        }
        finally
        {
            calls.Remove(request.CallId);
            calls.Budget.Return(body.Bytes.Length);
        }
    }

    private TAnswer AnswerOf<TAnswer>(
        Outcome? outcome, OpenCall call, CallFailures failures, CancellationToken token)
    {
        if (typeof(TAnswer) == typeof(NoAnswer) && outcome is Answered or AnswerExpired) return default!;
        if (outcome is null && token.IsCancellationRequested)
            throw new CallCanceledException(
                failures.Of(AggregateFailure.Unavailable, "It was canceled.", call.MayCount).Message,
                call.MayCount, token);
        if (outcome is not Answered answered) throw failures.Of(outcome, call, calls.IsClosed);

        try
        {
            return answered.Answer.ToAnswer<TAnswer>(Values.Serializer);
        }
        catch (SerializationException e)
        {
            throw failures.OfUnreadableAnswer(e);
        }
    }
}
