using System.Diagnostics;
using System.Runtime.Serialization;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Copies;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>The type of the answer to a command that has none.</summary>
internal abstract class NoAnswer;

/// <summary>Makes the calls of one instance to one class of aggregates. Thread-safe.</summary>
/// <param name="services">Those of the class at this instance.</param>
/// <param name="calls">Gets the replies.</param>
/// <param name="send">Sends an attempt at most once, and never throws.</param>
internal sealed class AggregateCaller(EngineServices services, CallTable calls, Action<AggregateRequest> send)
{
    // Otherwise a full queue would make each call send its request twice, and the attempts for a frozen
    // instance would soon fill the connection's buffer.
    private static readonly TimeSpan QueueTimeMax = TimeSpan.FromSeconds(4);

    private static readonly Failed TooManyCalls = new(
        AggregateFailure.Overloaded,
        $"This instance has {RequestBudget.LimitsOf(RequestBudget.CallsMax)} open to aggregates.");

    private static readonly string TooManyCallsWarning =
        $"A request was refused as overload: {TooManyCalls.Reason}";

    private readonly FullAggregates _full = new(services.Scheduler);

    /// <summary>Whether this instance may run the handlers of the class now.</summary>
    public Func<bool> MayHost { get; init; } = () => false;

    /// <summary>Null unless this instance has a journal server. Set it before the first call.</summary>
    public LocalQueries? Local { get; set; }

    private AggregateType Type => services.Type;

    private InputValues Values => services.Instance.Values;

    /// <summary>Serializes the input before it returns.</summary>
    public Task<TAnswer> CallAsync<TAnswer>(
        InputKind kind, string id, object input, string? key, CancellationToken token) =>
        MeasureAsync<TAnswer>(kind, id, input, key, token).Unwrap();

    /// <summary>Answers a query here, from the state after the event with a number.</summary>
    public async Task<TAnswer> QueryAtAsync<TAnswer>(
        string id, long version, object input, CancellationToken token)
    {
        var (start, span) = (services.Scheduler.Now, StartSpan(InputKind.Query, input));
        var failures = new CallFailures(Type, InputKind.Query, id, input, hasKey: false);
        try
        {
            var (body, _) = Encode(InputKind.Query, id, input, key: null, failures);
            var query = new LocalQuery(body, Spans.ContextOf(span), services);
            var outcome = await RunAsync(new EarlierQuery(services, id, version, query), token)
                .ConfigureAwait(false);
            if (token.IsCancellationRequested) throw failures.OfCancellation(mayCount: false, token);
            if (outcome is Failed failed) throw failures.Of(failed.Failure, failed.Reason);

            var answer = await AnswerOf<TAnswer>((Answered)outcome, failures).ConfigureAwait(false);
            Record(InputKind.Query, thrown: null, start, span);
            return answer;
        }
        catch (Exception e)
        {
            Record(InputKind.Query, e, start, span);
            throw;
        }
    }

    public IAsyncEnumerable<AggregateEvent> ReadEventsAsync(
        string id, long after, bool follows, CancellationToken token) =>
        new HistoryReader(services, id, follows, token).ReadAsync(after);

    /// <summary>Runs a call that goes to the journal directly, and counts it among the open ones.</summary>
    /// <param name="subject">Begins the sentence of a refusal.</param>
    /// <param name="call">Runs unless too many calls are open.</param>
    public async Task CountAsync(string subject, Func<Task> call)
    {
        if (!calls.Budget.TryTake(bytes: 0))
            throw new AggregateCallException(
                AggregateFailure.Overloaded, $"{subject} has not begun. {Refuse().Reason}");

        try
        {
            await call().ConfigureAwait(false);
        }
        finally
        {
            calls.Budget.Return(bytes: 0);
        }
    }

    // A failure is a task, and is not thrown here. In an overload, a refusal must cost far less than a call.
    private async Task<Task<TAnswer>> MeasureAsync<TAnswer>(
        InputKind kind, string id, object input, string? key, CancellationToken token)
    {
        var (start, span) = (services.Scheduler.Now, StartSpan(kind, input));
        var failures = new CallFailures(Type, kind, id, input, key is not null);
        Task<TAnswer>? result = null;
        try
        {
            if (token.IsCancellationRequested) throw failures.OfCancellation(mayCount: false, token);
            if ((calls.Budget.IsFull ? Refuse() : _full.FindRefusal(id, input.GetType())) is { } overload)
            {
                var refusal = failures.Of(AggregateFailure.Overloaded, overload.Reason);
                Record(kind, refusal, start, span);
                return Task.FromException<TAnswer>(refusal);
            }

            var (body, fingerprint) = Encode(kind, id, input, key, failures);
            if (kind == InputKind.Query && TryAskHere(id, body, span) is { } query)
            {
                // After a timeout or a cancellation, the attempt below ends at once, and words the failure.
                await ((Task)query.Ended.WaitAsync(Type.Options.CallTimeout, services.Scheduler.Clock, token))
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                result = ResultOf<TAnswer>(query, id, input, failures);
            }

            var firstId = calls.NextId();
            for (var callId = firstId; result is null; callId = calls.NextId())
            {
                var timeout = Type.Options.CallTimeout;
                var request = new AggregateRequest(
                    callId, kind, id, key is null ? calls.NewKey(firstId, timeout) : new CommandKey(key),
                    fingerprint, start + timeout, Spans.ContextOf(span));
                using var call = new OpenCall(
                    request, body is CommandWithHeaders ? SendWithHeaders : send, services.Scheduler)
                {
                    QueueTime = calls.Budget.Share * QueueTimeMax,
                };
                var outcome = await RunAsync(call, request, body, token).ConfigureAwait(false);
                if (outcome is not null && !ReferenceEquals(outcome, TooManyCalls))
                    _full.OnOutcome(id, input.GetType(), outcome);
                if (outcome is KeyExpired expired) calls.OnKeyExpired(expired);
                if (outcome is Failed { Failure: AggregateFailure.Invalid } unread)
                    outcome = JudgeUnread(unread, body);

                // A command that surely is not stored can begin again with a later expiry.
                if (outcome is not KeyExpired || call.MayCount)
                    result = ResultOf<TAnswer>(outcome, call, failures, token);
            }

            Record(kind, result.Exception?.InnerException, start, span);
            return result;
        }
        catch (Exception e)
        {
            Record(kind, e, start, span);
            throw;
        }
    }

    private void Record(InputKind kind, Exception? thrown, TimeSpan start, Activity? span)
    {
        var failure = thrown is null or AggregateCallException
            ? (thrown as AggregateCallException)?.Failure
            : AggregateFailure.OutcomeUnknown;

        // A caller with a thread of its own does not flood the pool.
        if (failure == AggregateFailure.Overloaded && Thread.CurrentThread.IsThreadPoolThread)
            services.Scheduler.Floods?.OnRefusal();
        var outcome = thrown is CallCanceledException ? "canceled" : AggregateMetrics.NameOf(failure);
        services.Metrics.OnCall(kind, outcome, services.Scheduler.Now - start);
        if (span is null) return;

        if (thrown is not null && failure != AggregateFailure.Refused)
            Traces.Fail(span, outcome, thrown.Message);
        Traces.End(span.SetTag("raft.outcome", outcome));
    }

    private Activity? StartSpan(InputKind kind, object input) => Traces.IsListening
        ? Spans.Describe(
            Traces.Start($"{Type.Name} {input.GetType().Display()}", ActivityKind.Client), Type.Name, kind)
        : null;

    private (TypedBytes Body, byte[] Fingerprint) Encode(
        InputKind kind, string id, object input, string? key, CallFailures failures)
    {
        var headers = kind == InputKind.Command ? ReadHeaders(failures) : null;
        try
        {
            AggregateType.RequireId(id);
            if (key is not null && Packer.Name(key, "idempotency key", JournalLimits.CommandIdBytesMax) is [])
                throw new ArgumentException("The idempotency key is empty. Give it a text, or pass null.");
            Type.RequireHandler(kind, input.GetType());
            var body = TypedBytes.Of(input, Values);
            Values.RequireNoIgnoredValue(input);
            services.Warnings.CheckSize("The", body.Name, body.Bytes.Length, TypedBytes.BytesMax);
            if (headers is { Count: > 0 }) body = new CommandWithHeaders(body, HeaderCodec.Encode(headers));
            return (body, key is null ? [] : Fingerprint.Of(input, Values.Serializer));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw failures.Of(AggregateFailure.Invalid, Outcome.ReasonOf(e));
        }
    }

    private EventHeaders? ReadHeaders(CallFailures failures)
    {
        try
        {
            return services.Instance.Headers?.Read();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw failures.Of(
                AggregateFailure.Faulted,
                $"The function of AddEventHeaders has thrown {e.GetType().Name}: {Outcome.ReasonOf(e)}");
        }
    }

    private void SendWithHeaders(AggregateRequest request)
    {
        if (services.Instance.Headers!.FindObstacle() is { } obstacle)
            calls.OnReply(new(request.CallId, Attempts: 1, new Postponed(obstacle)));
        else
            send(request);
    }

    /// <returns>Null, or a query that counts among the open calls until its result is taken.</returns>
    private LocalQuery? TryAskHere(string id, TypedBytes body, Activity? span)
    {
        if (Local is not { } local || !MayHost() || calls.IsClosed || services.Instance.IsStopping())
            return null;

        var query = new LocalQuery(body, Spans.ContextOf(span), services);
        if (!calls.Budget.TryTake(query.Bytes)) return null;

        try
        {
            local.Add(id, query);
            return query;
        }
        catch
        {
            calls.Budget.Return(query.Bytes);
            throw;
        }
    }

    /// <returns>Null if the aggregate's home must answer.</returns>
    private Task<TAnswer>? ResultOf<TAnswer>(LocalQuery query, string id, object input, CallFailures failures)
    {
        query.Abandon();
        calls.Budget.Return(query.Bytes);
        if (query.Ended is not { IsCompleted: true, Result: { } outcome }) return null;

        _full.OnOutcome(id, input.GetType(), outcome);
        return outcome is Failed failed
            ? Task.FromException<TAnswer>(failures.Of(failed.Failure, failed.Reason))
            : AnswerOf<TAnswer>((Answered)outcome, failures);
    }

    private async ValueTask<Outcome?> RunAsync(
        OpenCall call, AggregateRequest request, TypedBytes body, CancellationToken token)
    {
        if (!calls.Budget.TryTake(body.Bytes.Length)) return Refuse();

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

    private async Task<Outcome> RunAsync(EarlierQuery query, CancellationToken token)
    {
        if (!calls.Budget.TryTake(query.Bytes)) return Refuse();

        try
        {
            return await query.RunAsync(token).ConfigureAwait(false);
        }
        finally
        {
            calls.Budget.Return(query.Bytes);
        }
    }

    // Only the caller can tell whether its own release reads what the aggregate's instance cannot.
    private Failed JudgeUnread(Failed unread, TypedBytes body)
    {
        try
        {
            Values.Serializer.FromBinary(body.Bytes, body.Name);
        }
        catch (SerializationException)
        {
            return unread;
        }

        return unread with
        {
            Reason = $"{unread.Reason} This instance can read it, so retry when both run the same release.",
            IsOfOtherRelease = true,
        };
    }

    private Failed Refuse()
    {
        services.Warnings.Add(LogId.AggregatesOverloaded, TooManyCallsWarning);
        return TooManyCalls;
    }

    private Task<TAnswer> ResultOf<TAnswer>(
        Outcome? outcome, OpenCall call, CallFailures failures, CancellationToken token)
    {
        if (typeof(TAnswer) == typeof(NoAnswer) && outcome is Answered or AnswerExpired)
            return Task.FromResult<TAnswer>(default!);
        if (outcome is null && token.IsCancellationRequested)
            throw failures.OfCancellation(call.MayCount, token);
        return outcome is Answered answered
            ? AnswerOf<TAnswer>(answered, failures)
            : Task.FromException<TAnswer>(failures.Of(outcome, call, calls.IsClosed));
    }

    private Task<TAnswer> AnswerOf<TAnswer>(Answered answered, CallFailures failures)
    {
        try
        {
            return Task.FromResult(answered.Answer.ToAnswer<TAnswer>(Values.Serializer));
        }
        catch (SerializationException e)
        {
            throw failures.OfUnreadableAnswer(e);
        }
    }
}
