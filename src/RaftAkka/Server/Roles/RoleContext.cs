using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Reads;
using RaftAkka.Server.Startup;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Roles;

/// <summary>The services that the server's actor offers to its roles.</summary>
internal interface IRoleFrame
{
    /// <summary>The sender of the current message.</summary>
    IActorRef Sender { get; }

    /// <param name="leader">The leader of the term, if it is known.</param>
    /// <param name="election">The votes of the server's timed-out election in this term, if any.</param>
    void BecomeFollower(ServerId? leader, Ballot? election = null);

    /// <param name="isDisconnected">
    /// Whether the connection to the leader is broken, which shortens the time to the next attempt.
    /// </param>
    /// <param name="election">The votes of the server's timed-out election in this term, if any.</param>
    void BecomePreCandidate(bool isDisconnected = false, Ballot? election = null);

    /// <param name="isTransfer">Whether the leader asked for the election, and gave up its lease.</param>
    void BecomeCandidate(bool isTransfer = false);

    void BecomeLeader(Ballot won);

    /// <summary>Starts the role's timer, and cancels the previous one.</summary>
    void StartTimer(TimeSpan delay, RoleTimer timer);

    /// <summary>Starts a timer that outlasts the role.</summary>
    ICancelable TellSelfAfter(TimeSpan delay, object message);

    /// <summary>Handles a message whose handling does not depend on the role.</summary>
    void ReceiveInEveryRole(object message);
}

/// <summary>The parts of a server that all roles share.</summary>
internal sealed class RoleContext
{
    public RoleContext(ServerContext server, IRoleFrame frame, ILogArchive? archive)
    {
        (Server, Frame) = (server, frame);
        Trusted = new TrustedPeers(server.Settings, server.Parts.Peers);
        Members = new Members(server, Trusted);
        Inquiry = new MemberInquiry(server, Members, Trusted);
        Identity = new DiskIdentity(server, Members);
        Kinds = new KindGuard(server, Members);
        Applicant = new Applicant(server, Members, Identity, Kinds, Trusted, frame.TellSelfAfter);
        Log = new LogWriter(server, Members);
        VoteLease = new VoteLease(server, Members);
        Disk = new DiskMonitor(server);
        Reads = new WaitingReads(server, Disk);
        var applier = new Applier(server, Reads);
        Snapshots =
            new SnapshotKeeper(server, Members, Log, applier, new OwnReplica(server, applier), archive);
        StopSnapshot = new StopSnapshot(server, Snapshots, Kinds, frame.TellSelfAfter);
        Scrub = new ScrubFindings(server, Members, Applier, Snapshots);
        var bootstrap = new Bootstrap(server, Members, () => Starter.Decision.MayCampaign);
        Elections = new Elections(server, Members, bootstrap, Starter, VoteLease, Disk, Snapshots);
    }

    public ServerContext Server { get; }

    public IRoleFrame Frame { get; }

    public TrustedPeers Trusted { get; }

    public Members Members { get; }

    public MemberInquiry Inquiry { get; }

    public DiskIdentity Identity { get; }

    public KindGuard Kinds { get; }

    public Applicant Applicant { get; }

    public Starter Starter => Applicant.Starter;

    public Bootstrap Bootstrap => Elections.Bootstrap;

    public LogWriter Log { get; }

    public VoteLease VoteLease { get; }

    public WaitingReads Reads { get; }

    public Applier Applier => Snapshots.Applier;

    public OwnReplica Replica => Snapshots.Replica;

    public SnapshotKeeper Snapshots { get; }

    public StopSnapshot StopSnapshot { get; }

    public ScrubFindings Scrub { get; }

    public DiskMonitor Disk { get; }

    public LogDoubt Doubt => Elections.Doubt;

    public Elections Elections { get; }

    public Fitness Fitness =>
        Disk.IsImpaired ? Fitness.StoresNothing
        : Doubt.Term != Term.Zero || Server.MachineHealth.IsImpaired ? Fitness.StoresOnly
        : Fitness.Full;
}
