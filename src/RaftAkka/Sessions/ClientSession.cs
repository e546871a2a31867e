using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Messages;
using RaftAkka.Settings;

namespace RaftAkka.Sessions;

/// <summary>
/// One client's requests on one server: validates and proposes them, and sends the answers. Only the server
/// knows whether it leads: it refuses requests if not, and this actor forwards the refusal.
/// </summary>
/// <remarks>
/// The actor can stop at any time, because the replicated session table, not this actor, guarantees that
/// commands are executed exactly once. It stops when the client disconnects or is silent for <see
/// cref="RaftNodeSettings.ClientIdleTimeout"/>. A broken connection may recover quickly, so it only shortens
/// this timeout to a quarter; a client that reconnects finds its requests still in flight.
/// </remarks>
internal sealed class ClientSession : UntypedActor
{
    private const int ConnectionLostDivisor = 4;

    // Throttles session renewals, so that a client that renews too often cannot flood a busy state machine.
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(1);

    private readonly RaftNodeSettings _settings;
    private readonly IActorRef _server;
    private readonly ConnectedClient _client;
    private readonly CommandValidation _validation;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ReadQuota _allPolls;
    private readonly Func<string?> _oldClient;
    private readonly PlainPort _port;
    private readonly OpenRequests _inFlight;
    private readonly SeenRequests _seen = new();
    private readonly UnsentAnswers _unsent = new();
    private readonly RequestTelemetry _telemetry;
    private IActorRef _clientRef = ActorRefs.Nobody;
    private ClusterView _view = ClusterView.Empty;
    private string _obstacle = "";
    private bool _isExternal;
    private int _openQuestions;
    private ICancelable? _idleCheck;
    private TimeSpan _idleTimeout;
    private (SessionId Session, TimeSpan At)? _renewed;

    public ClientSession(
        RaftNodeSettings settings, IActorRef server, ConnectedClient client, CommandValidation validation,
        ReadQuota allPolls, Func<string?> oldClient)
    {
        _settings = settings;
        _server = server;
        _client = client;
        _validation = validation;
        _allPolls = allPolls;
        _oldClient = oldClient;
        _port = new PlainPort(Context.System, settings.Group);
        _inFlight = new OpenRequests(allPolls);
        _telemetry = new RequestTelemetry(settings, Context.System.Scheduler);
        _idleTimeout = settings.ClientIdleTimeout;
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static Props Props(
        RaftNodeSettings settings, IActorRef server, ConnectedClient client, CommandValidation validation,
        ReadQuota allPolls, Func<string?> oldClient) =>
        Akka.Actor.Props.Create(() => new ClientSession(settings, server, client, validation, allPolls, oldClient));

    protected override void PreStart()
    {
        _client.LastMessage = Now;
        CheckIdleAfter(_idleTimeout);
    }

    protected override void PostStop()
    {
        _idleCheck?.Cancel();
        _unsent.OnConnectionLost();
        _inFlight.EndAll();
    }

    protected override void OnReceive(object message)
    {
        // Accept requests only from this session's client. Any client can send messages to this actor, and to
        // all such actors at once if the server accepts Akka's wildcards.
        if (message is IClientRequest && !Sender.Equals(_clientRef))
        {
            Unhandled(message);
            return;
        }

        switch (message)
        {
            case SendCommands commands: OnCommands(commands); break;
            case SendQueries queries: OnQueries(queries); break;
            case AskTerm ask: OnAskTerm(ask); break;
            case TermTold told: OnTermTold(told); break;
            case RegisterSession register: OnRegister(register); break;
            case ProposalApplied applied: OnApplied(applied); break;
            case QueriesAnswered answered: OnAnswered(answered); break;
            case ProposalRefused refused: OnProposalRefused(refused); break;
            case KeepAlive alive: OnKeepAlive(alive); break;
            case ClientArrived arrived: OnArrived(arrived); break;
            case ViewChanged changed: OnViewChanged(changed); break;
            case ClientConnectionLost: OnConnectionLost(); break;
            case CheckIdle: OnCheckIdle(); break;
            case RequestDenied denied: OnDenied(denied); break;
            case DisconnectClient leaving: OnDisconnect(leaving); break;
            case Evict: OnEvict(); break;
            default: Unhandled(message); break;
        }
    }

    private void OnArrived(ClientArrived arrived)
    {
        ResetIdleTimer();
        _clientRef = arrived.Client;
        _isExternal = arrived.IsExternal;
        _view = Visible(arrived.View);
        _clientRef.Tell(new ClientConnected(_settings.Server, _view, _settings.BatchBytesMax, _settings.BatchesInFlightMax)
        {
            ReportsProgress = true, SplitsAnswers = true, InProgress = _inFlight.Numbers,
            CommandType = _validation.CommandType(),
            SupportsWitnesses = _settings.Reads != ReadMode.Lease,   // A leader with a lease needs none.
        });
    }

    // Hide the members from a client at the client-only address. It cannot reach their addresses, so it keeps
    // using its seeds.
    private ClusterView Visible(ClusterView view) => _isExternal ? view with { Members = [], Withheld = [] } : view;

    private void OnKeepAlive(KeepAlive alive)
    {
        ResetIdleTimer();
        if (alive.Session != SessionId.None) Renew(alive.Session);
        Sender.Tell(new KeepAliveReply(_view) { InProgress = _inFlight.Numbers, Obstacle = _obstacle });
    }

    private void Renew(SessionId session)
    {
        var now = Now;
        if (_renewed is var (renewed, at) && renewed == session && now - at < RenewalInterval) return;

        _renewed = (session, now);
        _server.Tell(new SessionAlive(session), Self);
    }

    // Pushes the new view to the client, so that it need not poll for a leader, and learns of new members
    // before the old ones leave.
    private void OnViewChanged(ViewChanged changed)
    {
        var isNews = changed.View.Leader is not null
            && (changed.View.Leader, changed.View.Term, changed.View.MembersIndex, changed.View.Founding)
            != (_view.Leader, _view.Term, _view.MembersIndex, _view.Founding);
        (_view, _obstacle) = (Visible(changed.View), changed.Obstacle);
        _port.OnViewChanged();
        if (isNews) Notify(new KeepAliveReply(_view));
    }

    // Notify only a connected client, or Akka.Remote would dial one that has left. Thousands of such dials
    // delay heartbeats, and cause an election.
    private void Notify(IClientReply notice)
    {
        if (_unsent.IsConnected) _clientRef.Tell(notice);
    }

    private void OnRegister(RegisterSession register)
    {
        ResetIdleTimer();
        if (!MayPropose(register.Batch)) return;

        if (register.Token == SessionToken.None)
        {
            Refuse(register.Batch, RefusalReason.Malformed,
                $"{_settings.Server} only registers sessions with a token from the client, and this client sent none: "
                + "its release is older than the server's. No session was registered. Update the client.");
        }
        else if (!_client.Host.MayRegister(Now))
        {
            Refuse(register.Batch, RefusalReason.Busy,
                $"The clients on this host registered {_settings.RegistrationsPerHostMax} sessions within "
                + $"{ClientHost.RefillTime.TotalSeconds} s, which is {_settings.Server}'s limit per host "
                + "(registrations-per-host-max). Create one client per process, and reuse it.");
        }
        else
        {
            Propose(
                register.Batch, EntryKind.OpenSession, new SessionOpening(register.Token, _client.Host.Name).Encode());
        }
    }

    // Closes the session of a disconnected client. If the server cannot do this now, for example because it
    // does not lead, the session expires later.
    private void OnDisconnect(DisconnectClient disconnect)
    {
        if (disconnect.Session.Token != SessionToken.None) _server.Tell(new SessionLeft(disconnect.Session), Self);
        Context.Stop(Self);
    }

    private void OnEvict()
    {
        Notify(new ClientRefused(
            _settings.Server,
            $"{_settings.Server} has reached its limit of clients. It replaced this client by one from a host with "
            + "fewer clients, or because this client seemed disconnected (clients-max, clients-per-host-max). Use "
            + "one client per process, or raise the limits on every server.",
            IsFinal: false));
        Context.Stop(Self);
    }

    private void OnCommands(SendCommands commands)
    {
        ResetIdleTimer();
        if (!MayPropose(commands.Batch, commands.IsUrgent) || Decode(commands.Batch, commands.Payload) is not { } batch
            || !HasRoom(commands.Batch, commands.IsUrgent)) return;

        if (_validation.FindInvalid(batch, out var why) is { Count: > 0 } invalid)
        {
            // Only the leader refuses permanently, because a leader with a newer release may know the
            // command.
            var isLeader = _view.Leader == _settings.Server;
            Refuse(commands.Batch, isLeader ? RefusalReason.Malformed : RefusalReason.NotLeader,
                $"{_settings.Server}'s state machine cannot apply it: {why.TrimEnd('.')}", isLeader ? invalid : []);
            return;
        }

        Propose(commands.Batch, EntryKind.Commands, _validation.WithFeatureLevel(batch), commands.TraceParent, commands.IsUrgent);
    }

    private void OnQueries(SendQueries queries)
    {
        ResetIdleTimer();
        var mayRead = queries.IsLongPoll ? MayPoll(queries.Batch) : MayPropose(queries.Batch);
        if (mayRead && Decode(queries.Batch, queries.Payload) is not null && (queries.IsLongPoll || HasRoom(queries.Batch)))
            Read(queries);
    }

    private void OnAskTerm(AskTerm ask)
    {
        ResetIdleTimer();
        if (_openQuestions >= _settings.BatchesInFlightMax || _port.Refuses(Sender)) return;   // The client falls back.

        _openQuestions++;
        _server.Tell(new ClientAsksTerm(ask.Batch), Self);
    }

    private void OnTermTold(TermTold told)
    {
        _openQuestions--;
        Notify(told.Reply);
    }

    private void OnApplied(ProposalApplied applied)
    {
        if (!_inFlight.TryEnd(applied.Batch, out var request)) return;   // A duplicate answer.

        IClientReply reply = request.IsRegistration
            ? new SessionRegistered(applied.Batch, applied.Index)
            : new BatchResults(applied.Batch, ResultFrames.Fit(applied.Results));
        request.From.Tell(reply, Self);
        _telemetry.OnDone(request.Observed);
    }

    private void OnAnswered(QueriesAnswered answered)
    {
        if (!_inFlight.TryEnd(answered.Batch, out var request)) return;   // A duplicate answer.

        // Check access again: a long poll may have been waiting since before passwords were turned on.
        if (_port.Refuses(request.From))
        {
            request.From.Tell(Denial(answered.Batch, _port.Refusal), Self);
            _telemetry.OnRefused(request.Observed, RefusalReason.NotPermitted);
            return;
        }

        // The machine limits the size of an answer. The whole answer counts against the quota until its last
        // part is serialized.
        var parts = ResultFrames.Split(answered.Results, request.AnswerPartBytes);
        var quorum = answered.Quorum;
        for (var at = 0; at < parts.Count - 1; at++)
            request.From.Tell(new BatchResults(answered.Batch, parts[at]) { Continues = true, Quorum = quorum }, Self);
        var last = _unsent.Count(answered with { Results = parts[^1] }, request.From);
        request.From.Tell(new BatchResults(answered.Batch, last) { Quorum = quorum }, Self);
        _telemetry.OnDone(request.Observed);
    }

    private void OnProposalRefused(ProposalRefused refused)
    {
        if (!_inFlight.TryEnd(refused.Batch, out var request)) return;   // A duplicate answer.

        var reply = new BatchRefused(refused.Batch, refused.Reason, Visible(refused.View), refused.Facts);
        request.From.Tell(reply with { Causes = refused.Causes }, Self);
        _telemetry.OnRefused(request.Observed, refused.Reason);
    }

    private void OnDenied(RequestDenied denied)
    {
        ResetIdleTimer();
        Sender.Tell(Denial(denied.Batch, denied.Reason) with { Causes = denied.Causes }, Self);
    }

    private BatchRefused Denial(long batch, string reason) =>
        new(batch, RefusalReason.NotPermitted, _view, $"{_settings.Server} does not permit this: {reason}");

    private bool IsPermitted(long batch)
    {
        if (!_port.Refuses(Sender)) return true;

        Sender.Tell(Denial(batch, _port.Refusal), Self);
        return false;
    }

    private bool MayPropose(long batch, bool isUrgent = false)
    {
        // Drop duplicates. To a client, "refused" means that the request is certainly not in the log. That
        // would be false if the server accepted a duplicate from the network after refusing the original.
        if (!_seen.IsNew(batch) || !IsPermitted(batch)) return false;
        if (_inFlight.Count < _settings.BatchesInFlightMax + (isUrgent ? SendCommands.UrgentInFlightMax : 0)) return true;

        Refuse(batch, RefusalReason.Busy,
            $"{_settings.Server} has {_inFlight.Count} unanswered requests from this client, which is "
            + "the maximum.");
        return false;
    }

    private bool MayPoll(long batch)
    {
        if (!_seen.IsNew(batch) || !IsPermitted(batch)) return false;
        if (_inFlight.HasRoomForPoll && _allPolls.IsBelowLimit) return true;

        Refuse(batch, RefusalReason.Busy, _inFlight.HasRoomForPoll
            ? _allPolls.Refusal
            : $"{_inFlight.Polls} queries of this client wait for a change at {_settings.Server}, which is the maximum.");
        return false;
    }

    // Null if the batch is invalid, and was refused.
    private CommandBatch? Decode(long batch, ReadOnlyMemory<byte> payload)
    {
        if (payload.Length > _settings.BatchBytesMax)
        {
            Refuse(batch, RefusalReason.TooLarge,
                $"The batch has {payload.Length} bytes; the maximum of {_settings.Server} is "
                + $"{_settings.BatchBytesMax}.");
            return null;
        }

        if (CommandBatch.TryDecode(payload, out var decoded) && decoded.Count > 0) return decoded;

        Refuse(batch, RefusalReason.Malformed,
            $"{_settings.Server} cannot decode the {payload.Length} bytes as a batch of one or more commands that are not "
            + "acknowledged yet. Check the client's version.");
        return null;
    }

    // Limits each host's share, because the server's limits on uncommitted entries and unanswered queries
    // apply to all clients together.
    private bool HasRoom(long batch, bool isUrgent = false)
    {
        if (_client.Host.Bytes < (_settings.UncommittedBytesMax / 2) + (isUrgent ? _settings.UrgentReserveBytes : 0)) return true;

        Refuse(batch, RefusalReason.Busy,
            $"{_settings.Server} has {_client.Host.Bytes} bytes of unanswered requests from the clients on this host. The limit for "
            + $"one host is {_settings.UncommittedBytesMax / 2}, half of uncommitted-bytes-max.");
        return false;
    }

    private void Propose(long batch, EntryKind kind, ReadOnlyMemory<byte> payload, string traceParent = "", bool isUrgent = false)
    {
        // The answer goes to the sender of this request, so that it also arrives if the client has
        // reconnected with another reference since.
        var observed = _telemetry.OnReceived(kind == EntryKind.OpenSession ? "registration" : "commands", traceParent);
        _inFlight.Begin(batch, new OpenRequest(Sender, observed, _client.Host, payload.Length)
        {
            IsRegistration = kind == EntryKind.OpenSession,
        });
        var isGuarded = kind == EntryKind.Commands && _port.Guards(Sender);
        var propose = new Propose(batch, kind, payload)
        {
            Trace = observed?.Trace, IsUrgent = isUrgent, IsGuarded = isGuarded, OldClient = _oldClient(),
        };
        _server.Tell(propose, Self);
    }

    private void Read(SendQueries queries)
    {
        // Long polls are not measured, because their duration says nothing about the server.
        var observed = queries.IsLongPoll ? null : _telemetry.OnReceived("queries");
        _inFlight.Begin(queries.Batch, new OpenRequest(Sender, observed, _client.Host, queries.Payload.Length)
        {
            IsLongPoll = queries.IsLongPoll, AnswerPartBytes = queries.AnswerPartBytes,
        });
        _server.Tell(new ValidatedQueries(queries), Self);
    }

    private void Refuse(long batch, RefusalReason reason, string facts, IReadOnlyList<SequenceNumber>? causes = null) =>
        Sender.Tell(new BatchRefused(batch, reason, _view, facts) { Causes = causes ?? [] }, Self);

    private void ResetIdleTimer()
    {
        _client.LastMessage = Now;
        _idleTimeout = _settings.ClientIdleTimeout;
        _unsent.OnConnected();
    }

    private void OnConnectionLost()
    {
        if (!_unsent.IsConnected) return;   // Akka.Remote also reports each failed attempt to reach the client.

        _unsent.OnConnectionLost();
        _idleTimeout = _settings.ClientIdleTimeout / ConnectionLostDivisor;
        _client.LastMessage = Now;
        CheckIdleAfter(_idleTimeout);
    }

    private void OnCheckIdle()
    {
        if (RaftHost.Of(Context.System).BusyLinks.Contains(_clientRef.Path.Address)) _client.LastMessage = Now;
        var rest = _client.LastMessage + _idleTimeout - Now;
        if (rest > TimeSpan.Zero)
        {
            CheckIdleAfter(rest);
            return;
        }

        _log.Debug("raft {0}: client {1} was silent for {2}; stopping its session actor.",
            _settings.Server, _clientRef.Path, _idleTimeout);
        Context.Stop(Self);
    }

    // One timer that checks a timestamp. Restarting a timer at every request would cost ten times as much.
    private void CheckIdleAfter(TimeSpan delay)
    {
        _idleCheck?.Cancel();
        _idleCheck = Context.System.Scheduler.TellAfter(delay, Self, CheckIdle.Instance);
    }
}
