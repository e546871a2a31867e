using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Admission;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Handlers;
using RaftAkka.Server.Roles;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Server;

/// <summary>
/// One server of a Raft group. This actor applies the rule for terms (§5.1), and switches between the roles
/// (figure 4). Each role is a class with its own state and handlers.
/// <code>
///                         timeout               pre-votes            votes
/// Recovering ──► Follower ──────► PreCandidate ──────────► Candidate ─────► Leader
///                   ▲                  │                       │              │
///                   └──────────────────┴───────────────────────┴──────────────┘
///                             a newer term, or another leader of this term
/// </code>
/// A peer's message must first pass the <see cref="PeerAdmission"/>. Messages that are the same in every
/// role, such as those of disks, snapshots and backups, go to the <see cref="MessageHandlers"/>.
/// </summary>
internal sealed class RaftServer : UntypedActor, IRoleFrame
{
    private readonly RoleContext _context;
    private readonly PeerAdmission _admission;
    private readonly MessageHandlers _handlers;
    private readonly ServerReading _gauges;
    private Role _role;
    private ICancelable _roleTimer = Cancelable.CreateCanceled();

    public RaftServer(RaftNodeSettings settings, ServerParts parts, BackupActors? backups)
    {
        _context = new RoleContext(CreateContext(settings, parts), this, backups);
        _admission = new PeerAdmission(_context);
        _handlers = new MessageHandlers(_context, backups?.Health);
        _role = new Recovering(_context);
        _gauges = new ServerReading(_context, () => _role, backups?.Health);
        Become(_role.Receive);
    }

    IActorRef IRoleFrame.Sender => Sender;

    private ServerContext Server => _context.Server;

    private RaftState State => Server.State;

    public static Props Props(RaftNodeSettings settings, ServerParts parts, BackupActors? backups = null) =>
        Akka.Actor.Props.Create(() => new RaftServer(settings, parts, backups));

    /// <summary>Sees each message before the role, whose behaviour is <paramref name="receive"/>.</summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is not IPeerMessage peer)
            return IsForAnotherGroup(message) || base.AroundReceive(receive, message);

        switch (_admission.Decide(peer, Sender, _role))
        {
            case PeerVerdict.Admitted when BringsNewerTerm(peer):
                // §5.1: a server that hears of a newer term enters it as a follower.
                State.EnterTerm(peer.Header.Term, vote: null);
                BecomeFollower(leader: null);
                Self.Forward(message);   // `receive` still belongs to the role that has just ended.
                break;
            case PeerVerdict.Admitted:
                return base.AroundReceive(receive, message);
            case PeerVerdict.AdmittedInAnyTerm:
                ReceiveInEveryRole(message);
                break;
            case PeerVerdict.Dropped:
                break;
        }

        return true;
    }

    private bool BringsNewerTerm(IPeerMessage message) => message.Header.Term > State.Term && message switch
    {
        // A pre-vote never changes a term, which is its purpose (dissertation §9.6).
        RequestPreVote => false,

        // A partitioned or removed server must not depose a leader that the others hear (dissertation
        // §4.2.3). A vote lease applies in every role, because the old leader may rely on it.
        RequestVote { IsTransfer: false } => !_role.RefusesElections && !_context.VoteLease.IsGranted,

        _ => true,
    };

    public void BecomeFollower(ServerId? leader, Ballot? election = null) =>
        Enter(new Follower(_context, leader) { Election = election });

    public void BecomePreCandidate(bool isDisconnected = false, Ballot? election = null) =>
        Enter(new PreCandidate(_context, isDisconnected) { Election = election });

    public void BecomeCandidate(bool isTransfer = false)
    {
        Invariant.Holds(
            isTransfer || !_context.VoteLease.IsGranted,
            "a server does not vote, not even for itself, before its vote lease ends");

        // §5.2: a candidate begins a new term, and votes for itself.
        State.EnterTerm(State.Term.Next, vote: Server.Id);
        Enter(new Candidate(_context, isTransfer));
    }

    public void BecomeLeader(Ballot won)
    {
        Server.Pace.OnElected(Server.Now - won.AskedAt ?? TimeSpan.Zero);
        Enter(new Leader(_context, won));
    }

    private void Enter(Role next)
    {
        var previous = _role;
        _role = next;
        Become(next.Receive);
        _roleTimer.Cancel();

        // The view comes first, because the previous role sends it to the clients that it refuses.
        Server.View.PublishLeader(State.Term, next.KnownLeader);
        previous.Leave();
        next.Begin();
    }

    public void ReceiveInEveryRole(object message)
    {
        if (!_handlers.TryHandle(message, _role)) Unhandled(message);
    }

    public void StartTimer(TimeSpan delay, RoleTimer timer)
    {
        _roleTimer.Cancel();
        _roleTimer = TellSelfAfter(delay, timer);
    }

    public ICancelable TellSelfAfter(TimeSpan delay, object message) =>
        Context.System.Scheduler.TellAfter(delay, Self, message);

    protected override void PreStart()
    {
        ObservedServers.Add(_gauges);
        _role.Begin();
    }

    protected override void PostStop()
    {
        ObservedServers.Remove(_gauges);
        _context.Applicant.Stop();
        _context.StopSnapshot.OnStopped();
        _roleTimer.Cancel();
    }

    // Akka requires this behaviour, but the constructor replaces it with the first role's.
    protected override void OnReceive(object message) => Unhandled(message);

    // Drops a request for another cluster or group. The sessions refuse those, so this one has bypassed them.
    private bool IsForAnotherGroup(object message) =>
        message is IClusterRequest request
        && (request.Cluster != Server.Settings.Cluster || request.Group != Server.Settings.Group);

    private ServerContext CreateContext(RaftNodeSettings settings, ServerParts parts)
    {
        var clock = Context.System.Scheduler;
        var events = new ServerEvents(
            Context.GetLogger(), settings.Server, () => (_role.Name, State.Term), () => clock.MonotonicClock);
        var metrics = new ServerMetrics(settings.Cluster.Value, settings.Group.Value, settings.Server.Value);
        return new ServerContext(settings, parts, events, metrics, Self, clock);
    }
}
