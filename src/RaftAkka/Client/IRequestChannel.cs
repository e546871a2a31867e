using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.Dispatch;

namespace RaftAkka.Client;

/// <summary>Passes requests to the client's actor. Every request ends, even if no actor accepts it.</summary>
internal interface IRequestChannel
{
    /// <summary>
    /// Whether calls end in batches, on other threads; otherwise each one ends as soon as it is answered.
    /// </summary>
    bool CompletesInBatches { get; }

    void Submit(IFacadeRequest request, TimeSpan timeout);

    /// <summary>
    /// The caller has canceled a call, perhaps before it was submitted. The channel ends it, as soon as no other thread reads
    /// the caller's bytes.
    /// </summary>
    void Withdraw(ClientCall call);

    /// <summary>Stops the actor once all open calls have ended, or after the timeout.</summary>
    Task StopAsync(TimeSpan drainTimeout);
}

/// <summary>
/// The channel to the client's own actor, which keeps the deadlines, and ends its open calls when it stops. Before there is an
/// actor, requests wait.
/// </summary>
internal sealed class OwnActorChannel : IRequestChannel
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromDays(1);

    private readonly Func<IActorRef> _getActor;
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile IActorRef _actor = ActorRefs.Nobody;

    public OwnActorChannel() => _getActor = () => _actor;

    public SubmissionQueue Submissions { get; } = new();

    public bool CompletesInBatches => true;

    /// <summary>Call it once, when the actor has started.</summary>
    public void Connect(IActorRef actor)
    {
        _actor = actor;
        _started.TrySetResult();

        // Requests that were submitted earlier could not notify the actor.
        actor.Tell(RequestsSubmitted.Instance, ActorRefs.NoSender);
    }

    public void Submit(IFacadeRequest request, TimeSpan timeout)
    {
        Submissions.Submit(request, _getActor);
        if (!_started.Task.IsCompleted) _ = RefuseUnlessStartedAsync(request, timeout);
    }

    public void Withdraw(ClientCall call) => Submissions.Submit(new CanceledCall(call), _getActor);

    public Task StopAsync(TimeSpan drainTimeout)
    {
        if (_actor.IsNobody())
        {
            Submissions.Close();
            return Submissions.Closed;
        }

        // A completion batch may still hold back the notification for calls that the actor has to wait for.
        _actor.Tell(RequestsSubmitted.Instance, ActorRefs.NoSender);
        _actor.Tell(new StopClient(drainTimeout), ActorRefs.NoSender);
        return Submissions.Closed;
    }

    // There is no actor yet that checks the deadline. The caller may even be the code that delays the application's start.
    private async Task RefuseUnlessStartedAsync(IFacadeRequest request, TimeSpan timeout)
    {
        var wait = timeout < WaitMax ? timeout : WaitMax;
        await _started.Task.WaitAsync(wait).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_started.Task.IsCompleted)
            request.Refuse(
                $"The client was not started within {wait.TotalSeconds:0.###} s, and sent nothing. It starts with the application's "
                + "host: call it after that, and do not let the start wait for the call.");
    }

    public override string ToString() => _actor.IsNobody() ? "that has not started" : $"{_actor.Path}";
}

/// <summary>
/// The channel to another actor, such as a probe, which may be dead or never answer: a timer for each request ends it.
/// Expensive, and only suitable for tests and small loads.
/// </summary>
internal sealed class AnyActorChannel(IActorRef actor) : IRequestChannel
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // A local actor knows its system. ActorRefs.Nobody and the like have none, and could never answer.
    private readonly IScheduler _scheduler = ActorAccess.IsOfAkka(actor)
        ? ActorAccess.SystemOf(actor).Scheduler
        : throw new ArgumentException(
            $"'{actor}' is not the reference of an actor in this process.", nameof(actor));

    // A test expects the task to be complete once it has answered the call.
    public bool CompletesInBatches => false;

    public void Submit(IFacadeRequest request, TimeSpan timeout)
    {
        var timer = _scheduler.RunAfter(timeout + Grace, () => GiveUp(request));
        actor.Tell(request, ActorRefs.NoSender);
        if (request is ClientCall call)
            call.Outcome.ContinueWith(_ => timer.Cancel(), TaskScheduler.Default);
    }

    public void Withdraw(ClientCall call) => call.EndCanceled();

    public Task StopAsync(TimeSpan drainTimeout) => Task.CompletedTask;

    public override string ToString() => $"{actor.Path}";

    private void GiveUp(IFacadeRequest request)
    {
        var why = $"{actor.Path} did not answer the request in time.";
        if (request is ClientCall call) call.LeaveUnknown(why);
        else request.Refuse(why);
    }
}
