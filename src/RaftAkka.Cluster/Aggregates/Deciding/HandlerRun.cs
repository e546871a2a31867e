using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>One run of the application's code: its constructor, a handler, and <c>Apply</c>.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and handlers may outlast it.")]
internal sealed class HandlerRun(string id, Work work, EngineServices services) : IHandlerInput, IOwnHandler
{
    private static readonly AsyncLocal<HandlerRun?> Current = new();

    private readonly TimeSpan _start = services.Scheduler.Now;
    private readonly CancellationTokenSource _limit = new();
    private long _erasesOfId;
    private volatile Spans? _span;

    // A handler need not await its erase, so a lock guards these fields.
    private readonly Lock _ending = new();
    private bool _hasEnded;
    private bool _erases;
    private Func<Task>? _eraseBeforeLevel7;

    public Work Work => work;

    public TimeSpan Duration => services.Scheduler.Now - _start;

    public bool IsOverdue => Duration >= services.Type.Options.HandlerTimeout;

    public string Subject => $"The handler of {work.Name} at the {services.Type.Describe(id)}";

    public StoredReminder? Message => (work as PendingMessage)?.Stored;

    /// <summary>Whether the handler has returned. Tasks that it has started may still run.</summary>
    public bool HasEnded => Volatile.Read(ref _hasEnded);

    private InstanceServices Instance => services.Instance;

    /// <summary>
    /// The handler run of the caller's async context; null unless that run belongs to the given id.
    /// </summary>
    public static HandlerRun? FindCurrent(EngineServices ofClass, string ofId) =>
        Current.Value is { } run && run.IsOf(ofClass, ofId) ? run : null;

    /// <summary>Never throws. Nothing is stored yet, and the state that it got is unchanged.</summary>
    public async ValueTask<Proposal> RunAsync(CommittedState state)
    {
        RecordWait();
        if (AfterErase.InPlaceOfRun(work, state, services.Type, id) is { } withheld)
            return new Proposal(withheld, state);

        _erasesOfId = state.Erases;
        using var span = _span = Traces.IsListening ? StartSpan() : null;
        object? input = null;
        if (work.Kind != InputKind.Query) Current.Value = this;
        try
        {
            input = work.ReadInput();
            await using var scoped = await services.Type.CreateAsync().ConfigureAwait(false);
            var context = MakeContext(state.Highest, state.IsErased);
            var steps = await scoped.Aggregate.Handlers.RunAsync(work.Kind, state.Value, input, context)
                .ConfigureAwait(false);
            End();
            if (!_erases && AfterErase.InPlaceOf(steps, work, state) is { } dropped)
                return new Proposal(dropped, state);

            var proposal = new DecisionEncoder(id, scoped.Aggregate, context.Now, services)
                .Encode(work, steps, state, span?.Context ?? default);
            if (_eraseBeforeLevel7 is not null) await EraseBeforeLevel7Async(steps).ConfigureAwait(false);
            else if (_erases) proposal = proposal with { Erases = services.Type.RecipientOf(id).ToString() };
            (work as PendingMessage)?.OnDecided();
            return proposal;
        }
        catch (Exception e)
        {
            if (e is not RetryAfterException || work is not PendingMessage) span?.Fail(e);
            return new Proposal(FailureOf(e, input), state);
        }
        finally
        {
            End();
        }
    }

    public bool TryDeferErase(Func<Task>? eraseBeforeLevel7)
    {
        lock (_ending)
        {
            if (!_hasEnded) (_erases, _eraseBeforeLevel7) = (true, eraseBeforeLevel7);
            return !_hasEnded;
        }
    }

    public string MakeKey() => work.KeyFor(services.Type.PersistenceIdOf(id), _erasesOfId);

    public EventHeaders ReadHeaders() => HeaderCodec.Decode(work.Headers);

    public string? FindSender() =>
        work is PendingMessage message && MessageKeys.SenderOf(message.Stored.Key) is { } sender
            ? Instance.Types.Values.Select(type => type.Naming.OwnerOf(sender)?.EntityId)
                .FirstOrDefault(own => own is not null) ?? sender
            : null;

    /// <summary>
    /// Cancels the token on the scheduler, because its callbacks run the application's code.
    /// </summary>
    public void Cancel() => services.Scheduler.Post(() =>
    {
        try
        {
            _limit.Cancel();
        }
        catch (AggregateException)
        {
            // The run's result is ignored anyway.
        }
    });

    /// <summary>Gives up on an overdue run.</summary>
    public Failed TimeOut()
    {
        var reason = FormattableString.Invariant(
            $"{Subject} has not ended within {services.Type.Options.HandlerTimeout.TotalSeconds} s, ")
            + "so its result is ignored, but the calls that it has made may still take effect. If two "
            + "handlers await commands to each other's aggregates, send a message instead. Otherwise pass "
            + "its CancellationToken to its calls, or raise HandlerTimeout.";
        services.Scheduler.Post(() =>
        {
            _span?.Abandon(reason);   // Listeners must not run under the shard's lock.
            Cancel();
        });
        services.Warnings.Add(LogId.AggregateHandlerHangs, reason + Spans.Mention(work.Trace));
        return new Failed(AggregateFailure.Faulted, reason);
    }

    // Another instance may have claimed the reminder. If Now were before its due time, a handler that
    // schedules the next occurrence of a job would schedule the same one again.
    private HandlerContext MakeContext(long version, bool isErased)
    {
        var now = services.Instance.Now();
        if (work is not PendingMessage message)
            return new(id, version, now, this, _limit.Token) { IsErased = isErased };

        return new(id, version, message.PassedDue is { } due && due > now ? due : now, this, _limit.Token)
        {
            Attempt = message.OnRun(services.Attempts),
            IsErased = isErased,
        };
    }

    private bool IsOf(EngineServices ofClass, string ofId) => ofClass == services && ofId == id;

    private void End()
    {
        lock (_ending) _hasEnded = true;
    }

    // Before level 7, the erase is a separate command. The journal then refuses this decision as outdated,
    // so the decision's messages would be lost.
    private Task EraseBeforeLevel7Async(List<Step> steps) => !steps.Exists(step => step is SendStep)
        ? _eraseBeforeLevel7!()
        : throw new InvalidOperationException(
            "It erases its own aggregate and sends messages, which needs the journal's feature level 7. "
            + "Nothing is erased. Let the journal adopt that level.");

    private Outcome FailureOf(Exception cause, object? input)
    {
        // During shutdown the handler's services are disposed, so a failure then only postpones the work.
        var reason = Outcome.ReasonOf(cause);
        if (services.Instance.IsStopping()) return new Postponed(reason);

        var (failure, fact) = input is not null
            ? (AggregateFailure.Faulted, $"Its handling has thrown {cause.GetType().Name}")
            : (AggregateFailure.Invalid, "The instance with the aggregate cannot read it");

        // A caller sends only inputs that its own release handles, so a missing handler means another
        // release.
        return new Failed(failure, $"{fact}: {reason}")
        {
            Cause = cause,
            IsOfOtherRelease =
                input is not null && !services.Type.IsAsyncByInput.ContainsKey((work.Kind, input.GetType())),
        };
    }

    private Spans? StartSpan() => Spans.Start(
        $"handle {services.Type.Name} {work.Name}", services.Type.Name, [work],
        work.Kind == InputKind.Message ? ActivityKind.Consumer : ActivityKind.Server);

    private void RecordWait()
    {
        if (work.WaitsSince is not { } since) return;

        work.WaitsSince = null;
        services.Metrics.OnWait(work.Kind, _start - since);
        Spans.Record("wait", services.Type.Name, work, since, services.Scheduler);
    }
}
