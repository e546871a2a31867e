using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Roles;

/// <summary>
/// A role of a server: its state, and its message handlers. Each change of role creates a new object, so that
/// no state leaks into a later role.
/// </summary>
internal abstract class Role(RoleContext context)
{
    /// <summary>The role's name in status reports and log lines.</summary>
    public abstract ServerRole Name { get; }

    /// <summary>The leader of the term, if it is known when the role starts.</summary>
    public virtual ServerId? KnownLeader => null;

    /// <summary>Whether the server hears a leader, and so takes no part in elections.</summary>
    public virtual bool RefusesElections => false;

    /// <summary>Whether messages from peers are handled. They are ignored before the recovery is complete.</summary>
    public virtual bool HearsPeers => true;

    /// <summary>The role's problems, for the operator.</summary>
    public virtual IEnumerable<Problem> Problems => [];

    /// <summary>The problems of the followers, for the operator.</summary>
    public virtual IEnumerable<string> FollowerProblems => [];

    /// <summary>The progress of the followers; empty if there are none.</summary>
    public virtual IReadOnlyList<MemberProgress> Progress => [];

    /// <summary>Changes the members without an operator; null unless the server leads.</summary>
    public virtual Autopilot? Autopilot => null;

    /// <summary>How many failures the cluster can tolerate; null unless the server leads.</summary>
    public virtual FailureTolerance? Tolerance => null;

    /// <summary>Decides when a journal adopts a new feature level; null unless the server leads.</summary>
    public virtual LevelAdoption? Adoption => null;

    /// <summary>How fast commands are admitted; null unless the server leads.</summary>
    public virtual WriteRate? WriteRate => null;

    /// <summary>The snapshots that are being sent to followers.</summary>
    public virtual IReadOnlyCollection<EntryId> SnapshotsInUse => [];

    /// <summary>For each follower, the index after which it still needs the log.</summary>
    public virtual IEnumerable<LogIndex> LogNeededAfter => [];

    /// <summary>The followers' further requirements on the log, if the state is on disk.</summary>
    public virtual CheckpointNeeds CheckpointNeeds => default;

    protected RoleContext Context => context;

    protected IRoleFrame Frame => context.Frame;

    protected ServerContext Server => context.Server;

    protected RaftState State => context.Server.State;

    protected Members Members => context.Members;

    protected DiskIdentity Identity => context.Identity;

    protected DiskMonitor Disk => context.Disk;

    protected IActorRef Sender => context.Frame.Sender;

    public abstract void Receive(object message);

    /// <summary>Starts the role's timer and its work. Called after the server has entered the role.</summary>
    public abstract void Begin();

    /// <summary>Ends the role's work. Called when the server leaves the role.</summary>
    public virtual void Leave()
    {
    }

    /// <summary>Called when more writes are durable.</summary>
    public virtual void OnLogWritten()
    {
    }

    /// <summary>Called when entries were read from disk, also if the state machine needs them.</summary>
    public virtual void OnLogRead(LogRead read)
    {
    }

    /// <summary>Called when a snapshot from a leader is complete.</summary>
    public virtual void OnSnapshotReceived(SnapshotReceived received) =>
        Context.Snapshots.Install(received.Snapshot, received.Term);

    /// <summary>Called when there is a new snapshot, or the log was compacted.</summary>
    public virtual void OnCompacted()
    {
    }

    /// <summary>Called when the server has accepted a request to bootstrap a cluster.</summary>
    public virtual void OnToldToFound()
    {
    }

    /// <summary>Called when a snapshot file could not be read.</summary>
    public virtual void OnSnapshotNotSent(SnapshotNotSent failed)
    {
    }

    /// <summary>Called before a stop. The server never leads again.</summary>
    public virtual void Retire()
    {
        // Even a follower re-enters its role if it has no leader, because late votes could still elect it.
        var mayLead = Name != ServerRole.Follower || KnownLeader is null;
        if (!State.IsRetired && HearsPeers && mayLead) Frame.BecomeFollower(leader: null);
        State.IsRetired = true;
    }

    // PeerAdmission has already dropped appends from a second leader of the same term.
    public void RejectOldLeader(AppendEntries append)
    {
        if (append.Header.Term >= State.Term) return;

        // The answer contains no round: if the sender leads the current term by now, its rounds have
        // restarted, and an old number would confirm a future one.
        Server.Tell(append.Header.Sender, new AppendRejected(Server.Header, append.Previous, EntryId.Zero, ReadRound.None));
    }

    public void RejectOldLeader(InstallSnapshot install)
    {
        if (install.Header.Term < State.Term)
            Server.Tell(install.Header.Sender, new SnapshotChunkStored(Server.Header, install.Last, NextOffset: 0));
    }

    /// <summary>Call when the role's timer ends: checks how long the disk and the reads have been waiting.</summary>
    protected void CheckWaiting()
    {
        Disk.Check();
        context.Reads.RefuseOverdue();
    }

    /// <summary>
    /// Counts a vote in the server's own election of this term, and becomes leader if it has a quorum.
    /// </summary>
    protected void CountVote(Ballot ballot, VoteReply reply)
    {
        Invariant.Holds(reply.Header.Term <= State.Term, "a newer term steps us down before any handler runs");

        if (reply.Header.Term < State.Term) return;   // A vote from an earlier election.
        if (IsOtherServer(reply.Candidate)) return;

        ballot.WasRefused |= !reply.Supports;
        if (!reply.Supports || !Identity.IsTrusted(reply.Header)) return;

        ballot.Grant(reply.Header.Sender, reply.Header.Disk, reply.Doubt);
        if (ballot.HasQuorum) Frame.BecomeLeader(ballot);
    }

    /// <summary>Whether a reply was meant for another generation of this server's id.</summary>
    protected bool IsOtherServer(ServerId? candidate) => candidate is { } id && id != Server.Id;

    /// <summary>Follows the sender of an append of this term, and handles the append as its follower.</summary>
    protected void FollowAndHandle(AppendEntries append)
    {
        if (append.Header.Term < State.Term)
        {
            RejectOldLeader(append);
            return;
        }

        Frame.BecomeFollower(append.Header.Sender);
        Server.Self.Forward(append);
    }
}

/// <summary>A role's timer message. It contains its role, so that a later role can ignore it.</summary>
internal abstract record RoleTimer(Role Role);
