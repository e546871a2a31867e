using Akka.Actor;
using Akka.Event;
using RaftAkka.Digests;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Messages;
using RaftAkka.Server.Roles;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Server;

/// <summary>
/// One server of a Raft group. This actor is the frame around the server's roles: it checks for newer terms,
/// changes the role, and handles the messages that are the same in every role. Each role is a class with its
/// own state and handlers.
/// </summary>
internal sealed class RaftServer : UntypedActor, IRoleFrame
{
    private readonly RoleContext _context;
    private readonly PeerAdmission _admission;
    private readonly ServerReading _reading;
    private readonly Purges _purges;
    private readonly JoinAnswers _joins;
    private readonly BackupHealth? _backups;
    private Role _role;
    private ICancelable _timer = Cancelable.CreateCanceled();

    public RaftServer(RaftNodeSettings settings, ServerParts parts, BackupActors? backups)
    {
        _backups = backups?.Health;
        var scheduler = Context.System.Scheduler;
        var events = new ServerEvents(
            Context.GetLogger(), settings.Server, () => (_role!.Name, State.Term), () => scheduler.MonotonicClock);
        var trusted = new TrustedPeers(settings, parts.Peers);
        var metrics = new ServerMetrics(settings.Cluster.Value, settings.Group.Value, settings.Server.Value);
        var server = new ServerContext(settings, parts, events, metrics, Self, scheduler);
        _context = new RoleContext(server, trusted, this, backups);
        _admission = new PeerAdmission(_context.Server, _context.Members, _context.Identity, trusted);
        _reading = new ServerReading(_context, () => _role!, _backups);
        _purges = new Purges(_context.Server, _context.Applier, _context.Snapshots);
        _joins = new JoinAnswers(_context.Server, _context.Members, _context.Applicant);
        _role = new Recovering(_context);
        Become(_role.Receive);
    }

    public static Props Props(RaftNodeSettings settings, ServerParts parts, BackupActors? backups = null) =>
        Akka.Actor.Props.Create(() => new RaftServer(settings, parts, backups));

    IActorRef IRoleFrame.Sender => Sender;

    private ServerContext Server => _context.Server;

    private RaftState State => _context.Server.State;

    protected override void PreStart()
    {
        ObservedServers.Add(_reading);
        _role.Begin();
    }

    protected override void PostStop()
    {
        ObservedServers.Remove(_reading);
        _context.Applicant.Stop();
        _timer.Cancel();
    }

    protected override void OnReceive(object message) => Unhandled(message);

    /// <summary>
    /// The single check that applies in every role: an unacceptable message is dropped, and a newer term
    /// makes every server a follower (§5.1).
    /// </summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is IClusterRequest request && !IsForThisGroup(request)) return true;
        if (message is not IPeerMessage peer) return base.AroundReceive(receive, message);
        if (_context.Starter.OldCluster.HasSent(peer.Header, Sender)) return true;
        _context.Starter.Founding.OnMessage(peer.Header, Sender);
        if (TryHandleJoining(peer)) return true;
        if (!_role.HearsPeers) return base.AroundReceive(receive, message);
        if (!_admission.Admits(peer, Sender, HasOtherLiveLeader(peer.Header.Sender))) return true;
        if (TryHandleInAnyTerm(peer)) return true;
        if (!BringsNewerTerm(peer)) return base.AroundReceive(receive, message);

        State.EnterTerm(peer.Header.Term, vote: null);
        BecomeFollower();

        // The behaviour in `receive` was chosen before this method ran: it is that of the role just left.
        Self.Forward(message);
        return true;
    }

    // The sessions refuse requests for other clusters. This request has bypassed them.
    private bool IsForThisGroup(IClusterRequest request) =>
        request.Cluster == Server.Settings.Cluster && request.Group == Server.Settings.Group;

    // These messages come from or go to a server that is no member, and change no term.
    private bool TryHandleJoining(IPeerMessage message)
    {
        if (message is not (AskToJoin or JoinAnswer)) return false;
        if (!_admission.IsOfThisCluster(message.Header, Sender.Path.Address)) return true;

        if (message is AskToJoin ask) _joins.Answer(ask, Sender, _role.Autopilot);
        else _context.Applicant.OnAnswer((JoinAnswer)message, Sender);
        return true;
    }

    // These messages are handled regardless of their term, as the sender may be far ahead or removed.
    private bool TryHandleInAnyTerm(IPeerMessage message)
    {
        switch (message)
        {
            case RemovalNotice or DiskRefused when HasOtherLiveLeader(message.Header.Sender) && !EndsOldMajority(message):
                Server.Events.IgnoresInvalid(
                    message, Sender.Path.Address, $"{Server.View.Current.Leader} leads, and still counts this server as a member");
                return true;
            case RemovalNotice or DiskRefused:
                // A follower also starts over: it will no longer accept its leader's messages, so it must
                // refuse the waiting reads and stop naming that leader to clients.
                if (_context.Identity.OnRefused(message, Sender.Path.Address)) BecomeFollower();
                _context.Applicant.OnRefused();
                return true;
            case AskConfiguration ask:
                _admission.OnAskConfiguration(ask);
                return true;
            case ConfigurationReply reply:
                _admission.OnConfigurationReply(reply);
                return true;
            default:
                return false;
        }
    }

    // One faulty member must not shut out a server that works. A removed server soon has no live leader any more, and
    // gets the notice again when it asks for votes.
    private bool HasOtherLiveLeader(ServerId sender) => Server.View.Current.Leader != sender && _role.RefusesElections;

    // The live leader may be that of an old majority, which a recovery has removed as a whole.
    private bool EndsOldMajority(IPeerMessage message) =>
        message is RemovalNotice notice && SplitWatch.LeavesOutMajority(notice, _context.Members.Current);

    private bool BringsNewerTerm(IPeerMessage message)
    {
        if (message.Header.Term <= State.Term) return false;

        // A pre-vote request never changes a term, which is its purpose (dissertation §9.6).
        if (message is RequestPreVote) return false;

        // A partitioned or removed server must not depose a leader that the others hear (dissertation
        // §4.2.3). A vote lease applies in every role, because the old leader may rely on it.
        if (message is RequestVote { IsTransfer: false } && (_role.RefusesElections || _context.VoteLease.IsGranted)) return false;

        return true;
    }

    void IRoleFrame.Enter(Role role) => Enter(role);

    private void Enter(Role role)
    {
        var left = _role;
        _role = role;
        Become(role.Receive);
        _timer.Cancel();
        Server.View.PublishLeader(State.Term, role.KnownLeader);
        left.Leave();   // The old role's clients get the new view.
        role.Begin();
    }

    private void BecomeFollower() => Enter(new Follower(_context, leader: null));

    // The client repeats its order to the next leader.
    private void OnOrder(OrderFullBackup order)
    {
        if (_role.Name != ServerRole.Leader) return;

        Sender.Tell(_context.Snapshots.Archive?.Order(order.Id) ?? new FullBackupProgress(
            Server.Id, FullBackupStage.Failed, "It has no raft.backup.target. Set one on all servers."));
    }

    // A follower without a leader starts over, because late votes could still elect it.
    private void OnRetire()
    {
        var mayLead = _role.Name != ServerRole.Follower || _role.KnownLeader is null;
        if (!State.IsRetired && _role.HearsPeers && mayLead) BecomeFollower();
        State.IsRetired = true;
        Sender.Tell(new Retired(State.CommittedAsLeader.Index));
    }

    void IRoleFrame.StartTimer(TimeSpan delay, RoleTimer timer)
    {
        _timer.Cancel();
        _timer = Context.System.Scheduler.TellAfter(delay, Self, timer);
    }

    ICancelable IRoleFrame.TellSelfAfter(TimeSpan delay, object message) =>
        Context.System.Scheduler.TellAfter(delay, Self, message);

    void IRoleFrame.ReceiveInEveryRole(object message)
    {
        if (!TryHandleOwnParts(message) && !TryAnswerRequest(message) && !TryAnswerPeer(message)) Unhandled(message);
    }

    /// <summary>Messages from the log, the machine and the snapshot actors.</summary>
    private bool TryHandleOwnParts(object message)
    {
        var (applier, snapshots, disk) = (_context.Applier, _context.Snapshots, _context.Disk);
        switch (message)
        {
            case LogWritten written:
                disk.OnWritten();
                Server.OnDurable(written.Through);
                disk.Check();
                _role.OnLogWritten();
                return true;
            case Applied applied:
                snapshots.OnApplied(applier.OnApplied(applied), applied.WantsSnapshot);
                applier.Dispatch();
                return true;
            case BacklogMeasured measured: OnBacklog(measured); return true;
            case MachineSuspended suspended: applier.OnSuspended(suspended); return true;
            case ClientsNotServed clients: applier.OnNotServed(clients); return true;
            case DigestComputed computed: _context.Replica.OnComputed(computed); return true;
            case BackupSnapshot or BackupSnapshotFailed: return true;   // A repair has asked for it.
            case LogRead read:
                applier.OnLogRead(read);
                _role.OnLogRead(read);
                return true;
            case LogOutOfSpace full:
                disk.OnFull(full);
                snapshots.FreeSpace();
                _role.OnCompacted();
                return true;
            case Applicant.Tick: _context.Applicant.OnTick(); return true;
            case DiskReserved reserved: _context.Applicant.OnReserved(reserved); return true;
            case DiskNotReserved failed: _context.Applicant.Reservation.OnNotReserved(failed); return true;
            case LogHasSpace: disk.OnSpace(); return true;
            case SnapshotWritten written:
                snapshots.OnWritten(written, _role.LogNeededAfter, _role.CheckpointNeeds);
                _role.OnCompacted();
                snapshots.Prune(_role.SnapshotsInUse);
                return true;
            case BackupTick:
                if (snapshots.ResumeCompaction()) _role.OnCompacted();
                return true;
            case StatePurging purging: _purges.OnState(purging); return true;
            case LogPurging purging:
                if (_purges.OnLog(purging)) _role.OnCompacted();
                return true;
            case IScrubReport report:
                if (_role.HearsPeers && _context.Scrub.Receive(report, Sender, _role.Tolerance))
                    _role.OnCompacted();
                return true;
            case SnapshotNotWritten failed: snapshots.OnNotWritten(failed); return true;
            case SnapshotVerified verified: snapshots.OnVerified(verified); return true;
            case SnapshotReceived received: _role.OnSnapshotReceived(received); return true;
            case SnapshotRestored restored:
                snapshots.OnRestored(restored);
                snapshots.Prune(_role.SnapshotsInUse);
                return true;
            case SnapshotNotSent failed:
                snapshots.OnNotSent(failed);
                _role.OnSnapshotNotSent(failed);
                return true;
            // For an earlier role.
            case RoleTimer or SelfTick or ChunkReceived or SessionEvent or SessionConfirmed or SnapshotMeasured: return true;
            default: return false;
        }
    }

    private void OnBacklog(BacklogMeasured measured)
    {
        _context.Applier.Backlog.OnMeasured(measured.Backlog);
        if (_context.Server.MachineHealth.Suspension is null)
            _context.Snapshots.OnApplied(bytes: 0, measured.WantsSnapshot);
        _context.Applier.Dispatch();
    }

    /// <summary>Requests of clients, operators and the node to a server that does not lead.</summary>
    private bool TryAnswerRequest(object message)
    {
        var view = Server.View.Current;
        switch (message)
        {
            case Propose propose:
                Server.Refuse(Sender, propose.Batch, RefusalReason.NotLeader, _context.Identity.FactsForClients);
                return true;
            case ValidatedQueries({ Consistency: ReadConsistency.Stale } read): _context.Reads.AnswerStale(read, Sender); return true;
            case ValidatedQueries(var read):
                Server.Refuse(Sender, read.Batch, RefusalReason.NotLeader, _context.Identity.FactsForClients);
                return true;
            case ChangeMembership change: Sender.Tell(new MembersNotChanged(change.Id, null, "", view)); return true;
            case TransferLeadership request: Sender.Tell(new LeadershipNotTransferred(request.Id, "", view)); return true;
            case InitCluster when !_context.Applicant.HasBegun: return true;   // The client repeats it.
            case InitCluster: Sender.Tell(_context.Starter.OnInit()); return true;
            case ConfirmLeadership: Sender.Tell(LeadershipNotConfirmed.Instance); return true;
            case PrepareToStop: Sender.Tell(ReadyToStop.Instance); return true;
            case Retire: OnRetire(); return true;
            case TakeSnapshot { PurgesThrough: { } through }: _purges.OnRequest(through, Sender); return true;
            case TakeSnapshot: _context.Snapshots.OnRequest(Sender); return true;
            case VerifyReplicas: return true;   // The client repeats it to the next leader.
            case OrderFullBackup order: OnOrder(order); return true;
            case RequestBackupSnapshot: _context.Snapshots.OnBackupRequest(Sender); return true;
            case AskStatus ask:
                var status = ServerReports.Status(_context, _role, _backups);
                status = status with { Problems = [.. status.Problems, .. ask.HostProblems] };
                Sender.Tell(
                    status with { Clients = ask.Clients, EndpointUrl = ask.EndpointUrl, Groups = ask.Groups });
                return true;
            case AskProblems: Sender.Tell(ServerReports.Problems(_context, _role, _backups)); return true;
            case AskCommitState: Sender.Tell(ServerReports.ForBackups(_context, _role)); return true;
            case AskToken ask: Sender.Tell(_context.Members.Current.Marks.Tokens.TokenAt(ask.Index)); return true;
            case AskReplayProgress:
                Sender.Tell(new ReplayProgress(_context.Applier.AppliedIndex, Server.MachineHealth.Suspension));
                return true;
            case AskHealingStep: Sender.Tell(ServerReports.Healing(_context)); return true;
            case AskMembers: Sender.Tell(ServerReports.Members(_context, _role)); return true;
            default: return false;
        }
    }

    /// <summary>Messages from other servers, and from the transport about them.</summary>
    private bool TryAnswerPeer(object message)
    {
        switch (message)
        {
            case AppendEntries append: _role.RejectOldLeader(append); return true;
            case InstallSnapshot install: _role.RejectOldLeader(install); return true;
            case RequestPreVote request: _context.Elections.OnRequestPreVote(request, _role.RefusesElections); return true;
            case RequestVote request: _context.Elections.OnRequestVote(request); return true;
            case AskReadIndex ask: Server.Tell(ask.Header.Sender, new ReadIndexRefused(Server.Header, ask.Id)); return true;
            case PeerUnreachable lost: _context.Bootstrap.OnUnreachable(lost); return true;
            case IPeerMessage or PeerConnectionLost: return true;   // For another role.
            default: return false;
        }
    }
}
