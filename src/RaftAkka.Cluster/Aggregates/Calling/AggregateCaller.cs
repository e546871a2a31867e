using System.Diagnostics;
using System.Runtime.Serialization;
using RaftAkka.Cluster.Aggregates.Copies;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>The placeholder answer type for a command that has no answer.</summary>
internal abstract class NoAnswer;

/// <summary>Makes the calls of one instance to one class of aggregates. Thread-safe.</summary>
/// <param name="services">The services of the class at this instance.</param>
/// <param name="calls">Gets the replies.</param>
/// <param name="router">Sends the attempts.</param>
internal sealed class AggregateCaller(EngineServices services, CallTable calls, ICallRouter router)
{
    private static readonly Failed TooManyCalls = new(
        AggregateFailure.Overloaded,
        $"This instance has {RequestBudget.LimitsOf(RequestBudget.CallsMax)} open to aggregates.");

    private static readonly string TooManyCallsWarning =
        $"A request was refused as overload: {TooManyCalls.Reason}";

    private readonly FullAggregates _full = new(services.Scheduler);
    private readonly CallMeter _meter = new(services);
    private readonly SharedPolls _polls = new(services.Journal, services.Scheduler);

    /// <summary>Whether this instance may run the handlers of the class now.</summary>
    public Func<bool> MayHost { get; init; } = () => false;

    /// <summary>Null unless this instance has a journal server. Set it before the first call.</summary>
    public LocalQueries? Local { get; set; }

    private AggregateType Type => services.Type;

    private InputValues Values => services.Instance.Values;

    /// <summary>Serializes the input before it returns.</summary>
    public Task<TAnswer> CallAsync<TAnswer>(
        InputKind kind, string id, object input, string? key, CancellationToken token)
    {
        if (token.IsCancellationRequested || FindOverload(id, input) is not { } overload)
            return _meter.MeasureAsync(
                kind, input, trace => AskAsync<TAnswer>(kind, id, input, key, trace, token));

        // Return a faulted task instead of throwing: under overload, a refusal must cost far less than a
        // call.
        var refusal = new CallFailures(Type, kind, id, input, key is not null)
            .Of(AggregateFailure.Overloaded, overload.Reason);
        _meter.OnRefused(kind, input, refusal);
        return Task.FromException<TAnswer>(refusal);
    }

    /// <summary>Answers a query on this instance, from the state at an earlier version.</summary>
    public Task<TAnswer> QueryAtAsync<TAnswer>(
        string id, long version, object input, CancellationToken token) =>
        _meter.MeasureAsync(
            InputKind.Query, input, trace => AskAtAsync<TAnswer>(id, version, input, trace, token));

    public IAsyncEnumerable<AggregateEvent> ReadEventsAsync(
        string id, long after, bool follows, CancellationToken token) =>
        new HistoryReader(services, _polls, id, follows, token).ReadAsync(after);

    /// <summary>
    /// Runs a call that goes directly to the journal, and counts it towards the limit of open calls.
    /// </summary>
    /// <param name="subject">Describes the call at the start of the overload error message.</param>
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

    private Failed? FindOverload(string id, object input) =>
        calls.Budget.IsFull ? Refuse() : _full.FindRefusal(id, input.GetType());

    private async ValueTask<CallResult<TAnswer>> AskAsync<TAnswer>(
        InputKind kind, string id, object input, string? key, ActivityContext trace, CancellationToken token)
    {
        var timeout = Type.Options.CallTimeout;
        var deadline = services.Scheduler.Now + timeout;
        var failures = new CallFailures(Type, kind, id, input, key is not null);
        if (token.IsCancellationRequested) throw failures.OfCancellation(mayCount: false, token);

        var (body, fingerprint) = Encode(kind, id, input, key, failures);
        if (kind == InputKind.Command && HandlerRun.FindCurrent(services, id) is { HasEnded: false })
            throw failures.Of(
                AggregateFailure.Invalid,
                "It comes from a handler of that aggregate, so each would wait for the other. Let the "
                + "handler return a message with Send instead.");

        if (kind == InputKind.Query && TryAskHere(id, body, trace) is { } query)
        {
            // After a timeout or a cancellation, the attempt below ends at once, and reports the failure.
            await ((Task)query.Ended.WaitAsync(timeout, services.Scheduler.Clock, token))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (TakeOutcome(query, id, input) is { } local) return ResultOf<TAnswer>(local, failures);
        }

        var firstId = calls.NextId();
        for (var callId = firstId; ; callId = calls.NextId())
        {
            var request = new AggregateRequest(
                callId, kind, id, key is null ? calls.NewKey(firstId, timeout) : new CommandKey(key),
                fingerprint, deadline, trace);
            using var call = new OpenCall(request, router, services.Scheduler)
            {
                QueueTime = OverloadTimes.QueueTimeOf(calls.Budget),
            };
            var outcome = await RunAsync(call, request, body, token).ConfigureAwait(false);
            if (outcome is not null && !ReferenceEquals(outcome, TooManyCalls))
                _full.OnOutcome(id, input.GetType(), outcome);
            if (outcome is KeyExpired expired) calls.OnKeyExpired(expired);
            if (outcome is Failed { Failure: AggregateFailure.Invalid } unread)
                outcome = JudgeUnread(unread, body);

            // If the generated key has expired and the command is certainly not stored, retry with a later
            // expiry.
            if (outcome is not KeyExpired || call.MayCount)
                return ResultOf<TAnswer>(outcome, call, failures, token);
        }
    }

    private async ValueTask<CallResult<TAnswer>> AskAtAsync<TAnswer>(
        string id, long version, object input, ActivityContext trace, CancellationToken token)
    {
        var failures = new CallFailures(Type, InputKind.Query, id, input, hasKey: false);
        var (body, _) = Encode(InputKind.Query, id, input, key: null, failures);
        var query = new EarlierQuery(services, id, version, new LocalQuery(body, trace, services));
        var outcome = await RunAsync(query, token).ConfigureAwait(false);
        if (token.IsCancellationRequested) throw failures.OfCancellation(mayCount: false, token);
        return ResultOf<TAnswer>(outcome, failures);
    }

    private (TypedBytes Body, byte[] Fingerprint) Encode(
        InputKind kind, string id, object input, string? key, CallFailures failures)
    {
        var headers = kind == InputKind.Command ? ReadHeaders(failures) : null;
        try
        {
            Type.RequireId(id);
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
            // Omit the cause's message: it may quote a header, and this message is recorded in a trace span.
            var failure = failures.Of(
                AggregateFailure.Faulted, $"The function of AddEventHeaders has thrown {e.GetType().Name}.");
            throw new AggregateCallException(failure.Failure, failure.Message, e);
        }
    }

    /// <returns>
    /// Null if the query cannot run locally. Otherwise it counts as an open call until <c>TakeOutcome</c>.
    /// </returns>
    private LocalQuery? TryAskHere(string id, TypedBytes body, ActivityContext trace)
    {
        if (Local is not { } local || !MayHost() || calls.IsClosed || services.Instance.IsStopping())
            return null;

        var query = new LocalQuery(body, trace, services);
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
    private Outcome? TakeOutcome(LocalQuery query, string id, object input)
    {
        query.Abandon();
        calls.Budget.Return(query.Bytes);
        if (query.Ended is not { IsCompleted: true, Result: { } outcome }) return null;

        _full.OnOutcome(id, input.GetType(), outcome);
        return outcome;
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

    // The aggregate's home cannot deserialize the input. If this instance can, the two run different
    // releases.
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

    private CallResult<TAnswer> ResultOf<TAnswer>(
        Outcome? outcome, OpenCall call, CallFailures failures, CancellationToken token)
    {
        if (typeof(TAnswer) == typeof(NoAnswer) && outcome is Answered or AnswerExpired) return default;
        if (outcome is null && token.IsCancellationRequested)
            throw failures.OfCancellation(call.MayCount, token);
        return outcome is Answered
            ? ResultOf<TAnswer>(outcome, failures)
            : CallResult<TAnswer>.Of(failures.Of(outcome, call, calls.IsClosed));
    }

    private CallResult<TAnswer> ResultOf<TAnswer>(Outcome outcome, CallFailures failures)
    {
        if (outcome is Failed failed)
            return CallResult<TAnswer>.Of(failures.Of(failed.Failure, failed.Reason));

        try
        {
            return new(((Answered)outcome).Answer.ToAnswer<TAnswer>(Values.Serializer));
        }
        catch (SerializationException e)
        {
            throw failures.OfUnreadableAnswer(e);
        }
    }
}
