using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using RaftAkka.Client.Connections;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;
using RaftAkka.Wire;

namespace RaftAkka.Client;

/// <summary>
/// Carries out the calls of one <see cref="RaftClient"/>: finds the leader, sends the calls in batches,
/// retries under the same session and sequence numbers, and reports each outcome. The actor delegates to the
/// current <c>ClientState</c>, and itself handles only the messages that are the same in every state. Calls
/// and connections are separate objects.
/// </summary>
internal sealed class RaftClientActor : UntypedActor, IClientFrame
{
    // Akka's scheduler has no shorter delays.
    private static readonly TimeSpan DrainCheckInterval = TimeSpan.FromMilliseconds(10);

    private readonly ClientParts _parts;
    private readonly SubmissionQueue _submissions;
    private readonly KnownFounding _founding = new();
    private ClientState _state;
    private bool _hasFailed;

    public RaftClientActor(
        RaftClientSettings settings, IServers servers, string client, Random random, Func<SessionToken> drawToken,
        SubmissionQueue submissions)
    {
        var events = new ClientEvents(Context.GetLogger(), client);
        var context = new ClientContext(settings, client, servers, events, Self, Context.System.Scheduler)
        {
            FrameBatchBytes = FrameSize.BatchBytesOf(Context.System),
            Aliases = RaftHost.Of(Context.System).Aliases,
            Failures = RaftHost.Of(Context.System).Dials,
            BusyLinks = RaftHost.Of(Context.System).BusyLinks,
            RunsNoUserCode = submissions.RunsNoUserCode,
        };
        _parts = new ClientParts(context, this, random, drawToken);
        _submissions = submissions;
        _state = new Searching(_parts, left: null, "");
        Become(_state.Receive);
    }

    /// <param name="settings">Valid settings.</param>
    /// <param name="servers">Finds the servers' actors.</param>
    /// <param name="client">The client's unique name. A restarted client has another one.</param>
    /// <param name="random">Adds jitter to the retries. Only this actor uses it.</param>
    /// <param name="drawToken">
    /// Creates a session's token, which is unique and cannot be guessed.
    /// </param>
    /// <param name="submissions">
    /// The queue of requests from <c>RaftClient</c>; the actor also accepts calls as messages.
    /// </param>
    public static Props Props(
        RaftClientSettings settings, IServers servers, string client, Random random, Func<SessionToken> drawToken,
        SubmissionQueue submissions) =>
        Akka.Actor.Props.Create(() => new RaftClientActor(settings, servers, client, random, drawToken, submissions));

    IActorRef IClientFrame.Sender => Sender;

    protected override SupervisorStrategy SupervisorStrategy() =>
        Akka.Actor.SupervisorStrategy.StoppingStrategy;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AliasFound));
        _state.Begin();
    }

    // Stop instead of restarting: a restarted client would have lost its open calls, while the servers still
    // know its name and sequence numbers. The open calls end, and RaftClient reports that it is stopped.
    protected override void PreRestart(Exception reason, object message)
    {
        _hasFailed = true;
        _parts.Context.Events.Failed(reason);
        base.PreRestart(reason, message);
    }

    protected override void PostRestart(Exception reason) => Context.Stop(Self);

    protected override void PostStop()
    {
        _parts.Timer.Cancel();
        Context.System.EventStream.Unsubscribe(Self);
        _submissions.Close();
        _parts.Expiry.EndAll(_hasFailed);
        _parts.Polls.EndAll(static poll => poll.Refuse("The client was stopped while the query waited for a change."));
        _parts.KnownServers.Disconnect(_parts.Session.Id, Self);
    }

    protected override void OnReceive(object message) => Unhandled(message);

    protected override bool AroundReceive(Receive receive, object message) =>
        _founding.Check(message) is not { } admitted || base.AroundReceive(receive, admitted);

    void IClientFrame.Watch(IActorRef actor) => Context.Watch(actor);

    void IClientFrame.Enter(ClientState state)
    {
        _state = state;
        Become(state.Receive);
        state.Begin();
    }

    void IClientFrame.ReceiveInEveryState(object message)
    {
        switch (message)
        {
            case BatchResults { Quorum: null } results: _parts.Accept(results, Sender); break;
            case BatchResults unconfirmed: _parts.WitnessedReads.OnAnswer(unconfirmed, Sender); break;
            case TermReply reply: _parts.WitnessedReads.OnReply(reply, Sender); break;
            case RequestsSubmitted: OnSubmitted(); break;
            case ClientCall call: OnCall(call); break;
            case SessionRegistered registered: OnRegistered(registered); break;
            case AssociatedEvent connected: _parts.Error.OnAssociated(connected); break;
            case AssociationErrorEvent failed: _parts.Error.OnAssociationError(failed); break;
            case Terminated stopped: _parts.Polls.OnLocalStopped(stopped.ActorRef); break;
            case AliasFound found: _parts.Error.OnAlias(found); break;
            case IFacadeRequest request: OnRequest(request); break;
            case StopClient stop: StopOnceDrained(_parts.Context.Now + stop.DrainTimeout); break;
            case CheckDrained check: StopOnceDrained(check.Deadline); break;
            case WakeTimer.Tick: break;   // The timer was rescheduled after this tick was sent.
            default: Unhandled(message); break;
        }
    }

    private void StopOnceDrained(TimeSpan deadline)
    {
        if (_parts.Calls.Count == 0 || _parts.Context.Now >= deadline) Context.Stop(Self);
        else Context.System.Scheduler.TellAfter(DrainCheckInterval, Self, new CheckDrained(deadline));
    }

    private void OnSubmitted()
    {
        _submissions.OnNotified();
        AcceptSubmitted(_parts.Context.Now);
        _state.OnCallsAccepted();
    }

    private void AcceptSubmitted(TimeSpan now)
    {
        // Limit the requests per message, so that during a flood the actor handles replies before it refuses
        // the excess calls.
        for (var taken = 0; taken <= _parts.Context.Settings.CallsInFlightMax; taken++)
        {
            if (!_submissions.TryTake(out var request)) return;

            if (request is ClientCall call) Accept(call, now);
            else OnRequest(request);   // Self.Tell could lose it in a stop.
        }

        Self.Tell(RequestsSubmitted.Instance);
    }

    private void OnCall(ClientCall call)
    {
        Accept(call, _parts.Context.Now);
        _state.OnCallsAccepted();
    }

    private void Accept(ClientCall call, TimeSpan now)
    {
        if (call.IsLongPoll)
        {
            _parts.Polls.Add(call);
            _parts.Timer.WakeBy(now + OpenPolls.CheckInterval);
            return;
        }

        if (!_parts.Calls.TryAdd(call, now)) return;

        _parts.Context.ScheduleFlush();
        _parts.Timer.WakeBy(now + DeadlineWheel.Tick);
    }

    private void OnRegistered(SessionRegistered registered)
    {
        if (!_parts.Session.TryOpen(registered)) return;

        _parts.Pace.Reset();
        _parts.Context.ScheduleFlush();
    }

    private void OnFailedCalls(EndFailedCalls failed)
    {
        foreach (var call in _parts.Calls.All.Concat(_parts.Polls.All).ToList())
            if (failed.FailureOf(call) is { } failure) _parts.Expiry.EndWith(failure, call);
    }

    // Most of these requests get a child actor, which always completes its request, even if this actor stops.
    private void OnRequest(IFacadeRequest request)
    {
        var (settings, servers, map) = (_parts.Context.Settings, _parts.Context.Servers, _parts.Context.Map);
        switch (request)
        {
            case StatusCall call: Context.ActorOf(StatusCollector.Props(call, settings, servers, map.Members)); break;
            case EndFailedCalls failed: OnFailedCalls(failed); break;
            case not CanceledCall when _state is Searching && _founding.Refusal is { } refusal: request.Refuse(refusal); break;
            case SnapshotCall call: Context.ActorOf(SnapshotRequest.Props(call, settings, servers)); break;
            case VerifyCall call:
                Context.ActorOf(VerifyRequest.Props(call, settings, servers, [.. map.LeaderFirst]));
                break;
            case FullBackupCall call:
                Context.ActorOf(FullBackupRequest.Props(call, settings, servers, [.. map.LeaderFirst]));
                break;
            case InitCall call: Context.ActorOf(InitRequest.Props(call, settings, servers)); break;
            case BackupCall call: Context.ActorOf(BackupDownload.Props(call, settings, servers)); break;
            case MembersCall call: Context.ActorOf(MembershipRequest.Props(call, settings, servers, [.. map.LeaderFirst])); break;
            case CanceledCall canceled: _parts.Expiry.OnCanceled(canceled.Call); break;
            default: request.Refuse($"The client does not support requests of type {request.GetType().Name}."); break;
        }
    }
}
