using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.Messages;
using RaftAkka.Server.Reads;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;
using RaftAkka.Wire;

namespace RaftAkka.Server.Roles;

/// <summary>Accepts, replicates and commits proposals, until there is a newer term or no majority answers.</summary>
internal sealed class Leader : Role
{
    private readonly Ballot _ballot;
    private readonly Followers _followers;
    private readonly SnapshotInstalls _installs;
    private readonly Replicator _replicator;
    private readonly ProposalQueue _proposals;
    private readonly MachineUpkeep _upkeep;
    private readonly LeaderReads _reads;
    private readonly VoterReadiness _readiness;
    private readonly MembershipChanges _changes;
    private readonly LeadershipTransfer _transfer;
    private readonly TransferRequests _transferRequests;
    private readonly TransferPolicy _transferPolicy;
    private readonly LeaderHealing _healing;

    // The role is complete before the server enters it, so that it can handle queued commands at once.
    public Leader(RoleContext context, Ballot ballot) : base(context)
    {
        var (server, members, rounds) = (context.Server, context.Members, new ReadIndexRounds());
        var lease = new LeaderLease(server, members);
        _ballot = ballot;
        _followers = new Followers(members, State.Log.Last.Index, server.Now, server.Settings.ElectionTimeoutMin);
        _installs = new SnapshotInstalls(server, context.Snapshots);
        _replicator = new Replicator(server, members, context.Log, _followers, _installs, rounds);
        _proposals = new ProposalQueue(server, context.Disk, context.Applier.Awaited);
        var diskGate = new DiskGate(server, members, _followers, context.Snapshots, context.Applier, _proposals);
        var sessions = new SessionExpiry(server, context.Applier, _proposals);
        var memoryLimit = new MemoryLimit(server, members, _followers, context.Applier, _proposals);
        _reads = new LeaderReads(
            server, members, context.Identity, context.Reads, lease, rounds, _followers, _replicator);
        _readiness = new VoterReadiness(server, members, _followers, context.Applier, () => context.Fitness);
        Tolerance = new FailureTolerance(server, members, _readiness);
        _changes = new MembershipChanges(server, members, _replicator, _followers, _readiness);
        _transfer = new LeadershipTransfer(server, _followers, lease);
        _transferRequests = new TransferRequests(server, members, _followers, _readiness, _replicator, _transfer);
        _transferPolicy = new TransferPolicy(
            server, members, _followers, context.Disk, context.Applier, _readiness, _transfer);
        var rollbacks = new RollbackDetection(server, members, rounds, _reads, _installs, _replicator, _changes);
        var digests = new DigestLog(server, _proposals, context.Applier);
        var comparisons = new ReplicaComparisons(
            server, members, _followers, context.Replica, _installs, digests);
        RepairStream Stream(PeerProgress to) =>
            new(server, context.Applier, context.Snapshots, _proposals, to, _installs.OfferTo(to));
        var repairs = new AutomaticRepairs(server, members, _followers, context.Replica, Stream);
        var verifications = new VerifyRequests(server, _followers, context.Replica, comparisons, repairs, Stream);
        Adoption = new LevelAdoption(server, _followers, context.Applier);
        var features = new FeatureGate(server, _followers, Adoption);
        var rate = new WriteRate(server, members, _followers, context.Applier.Backlog);
        var logins = new LoginGate(server, context.Applier);
        var admission = new ProposalAdmission(server, features, logins, diskGate, _proposals, rate);
        _upkeep = new MachineUpkeep(sessions, memoryLimit, features, diskGate, admission);
        _healing = new LeaderHealing(
            new Autopilot(server, members, _followers, _changes), rollbacks, comparisons, verifications);
    }

    public override ServerRole Name => ServerRole.Leader;

    public override ServerId? KnownLeader => Server.Id;

    public override bool RefusesElections => true;

    public override IReadOnlyCollection<EntryId> SnapshotsInUse => _followers.SnapshotsInUse;

    public override IEnumerable<LogIndex> LogNeededAfter =>
        _followers.LogNeededAfter(Server.Now, AnswerTimeout);

    public override CheckpointNeeds CheckpointNeeds => _followers.CheckpointNeedsAt(Server.Now, AnswerTimeout);

    public override IEnumerable<string> FollowerProblems => _readiness.Lags.Problems.Concat(Autopilot.Problems);

    public override IReadOnlyList<MemberProgress> Progress => _followers.ProgressAt(Server.Now);

    public override Autopilot Autopilot => _healing.Autopilot;

    public override WriteRate WriteRate => _upkeep.Admission.Rate;

    public override FailureTolerance Tolerance { get; }

    public override LevelAdoption Adoption { get; }

    // Allow extra time while a client's upload saturates this server's link, because the followers' packets
    // get lost, too.
    private TimeSpan AnswerTimeout => Server.Settings.ElectionTimeoutMax + Server.Pace.Allowance
        + (Server.Parts.Peers.IsCongested ? LinkProgress.StallMax : TimeSpan.Zero);

    public override void Begin()
    {
        Frame.StartTimer(Server.Settings.HeartbeatInterval, new HeartbeatTimer(this));

        Context.Doubt.OnElected();
        var random = Server.Parts.Start.NewFounding;
        var founders = Members.AwaitsBootstrap
            ? Members.Current.WithDisks(_ballot.DiskOf).WithFounding(State.Restored?.FoundingFrom(random) ?? random)
            : null;
        _replicator.Append(FirstEntries.Of(Server, Members, founders, Context.Applier.EarlierEnd));
        _upkeep.Admission.Beat();
    }

    public override void Leave()
    {
        _upkeep.Admission.RefuseAll();
        _changes.Abandon();
        _healing.Verifications.Stop();
        foreach (var follower in _followers.All) _installs.End(follower);
        _transfer.End();
        _transferRequests.Abandon();
        _reads.RefuseAll();
    }

    public override void Receive(object message)
    {
        switch (message)
        {
            case Propose propose: _upkeep.Admission.OnPropose(propose, Sender); break;
            case SelfTick tick when tick == _proposals.FlushTick: OnFlush(); break;
            case AppendAccepted accepted: OnAppendAccepted(accepted); break;
            case AppendRejected rejected: OnAppendRejected(rejected); break;
            case HeartbeatTimer timer when timer.Role == this: OnHeartbeatTimer(timer); break;
            case ValidatedQueries queries: _reads.OnRead(queries, Sender); break;
            case AskReadIndex ask: _reads.OnAskReadIndex(ask); break;
            case ConfirmLeadership when !Context.Replica.IsOutvoted: _reads.OnConfirmLeadership(Sender); break;
            case SelfTick tick when tick == _reads.RoundTick: _reads.OnRoundTick(); break;
            case SessionEvent activity: Server.Parts.Machine.Tell(activity); break;
            case SessionConfirmed confirmed: _upkeep.Sessions.OnConfirmed(confirmed.Event); break;
            case ChangeMembership change: _changes.OnRequest(change, Sender); break;
            case TransferLeadership request: _transferRequests.OnRequest(request, Sender); break;
            case PrepareToStop: OnPrepareToStop(); break;
            case SnapshotChunkStored stored: OnChunkStored(stored); break;
            case SnapshotMeasured measured when _followers.TryFind(measured.To, out var to):
                _installs.OnMeasured(to, measured.Snapshot);
                break;
            case DigestReply reply: _healing.Comparisons.OnReply(reply); break;
            case VerifyReplicas request: _healing.Verifications.OnRequest(request, Sender); break;
            case BackupSnapshotFailed(var problem): _healing.Verifications.OnSnapshotFailed(problem); break;
            default: Frame.ReceiveInEveryRole(message); break;
        }
    }

    // Send the commit index first: followers that are also stopping can only save the entries that they know
    // to be committed.
    public override void Retire()
    {
        if (Context.StopSnapshot.IsNeeded) _replicator.SendHeartbeats();
        base.Retire();
    }

    public override void OnLogWritten() => AdvanceCommit();

    public override void OnLogRead(LogRead read)
    {
        if (read.Token is ReplicationRead token) _replicator.OnLogRead(read, token);
    }

    public override void OnSnapshotReceived(SnapshotReceived received)
    {
        // Ignored, because the leader's log already has the snapshot's entries.
    }

    public override void OnCompacted()
    {
        foreach (var follower in _followers.All)
        {
            // A follower that is receiving the older snapshot continues with it. If it makes no progress, it
            // gets the new one.
            if (follower.Install?.IsStuck(Server.Now, AnswerTimeout) == true) _installs.Begin(follower);
            else _replicator.Replicate(follower);   // The log may have been compacted beyond its next entry.
        }
    }

    public override void OnSnapshotNotSent(SnapshotNotSent failed)
    {
        if (failed.To is { } to && _followers.TryFind(to, out var follower))
        {
            if (_installs.OfferTo(follower).TryWithdraw(failed.Snapshot.Last)) SendKeys(follower);
            else _installs.OnNotSent(follower, failed);
        }

        _healing.Verifications.Stream?.OnSnapshotUnusable();
    }

    private void SendKeys(PeerProgress follower)
    {
        _healing.Verifications.Stream?.OnFilesDeclined(follower);
        if (follower.Mode == PeerMode.Installing) _installs.Begin(follower);
    }

    private void OnFlush()
    {
        _proposals.FlushTick.Clear();
        if (_transfer.IsPending) return;   // The proposals wait for the next leader, or for the end of a failed transfer.

        _replicator.Append(_proposals.Take());
    }

    private void OnAppendAccepted(AppendAccepted accepted)
    {
        if (IsOfFutureRound(accepted, accepted.Round) || !TryHear(accepted, out var follower)) return;

        follower.Report = accepted;
        Server.OldPeers.OnFollower(follower.Peer, accepted);
        if (accepted.Clock is { } clock)
            Server.PeerClocks.OnHeard(follower.Peer, clock - Server.CalendarTime);
        if (follower.Doubt?.IsRefutedBy(accepted) == true) follower.EndDoubt();

        // A follower that has matched this index no longer needs the snapshot.
        var suffices = LogIndex.Min(State.Log.Base.Index, follower.Install?.Snapshot.Last.Index ?? LogIndex.Zero);
        if (accepted.Matched >= suffices)
        {
            _installs.End(follower);
            if (follower.OnAccepted(accepted.Matched) && !AdvanceCommit()) return;

            _replicator.Replicate(follower);
            _changes.PromoteIfCaughtUp(follower);
            _transferRequests.Check();
            _transfer.TellIfCaughtUp();
        }

        _reads.OnRoundAnswered(follower.Peer, accepted.Round, accepted.LeaseMilliseconds);
    }

    private void OnAppendRejected(AppendRejected rejected)
    {
        if (IsOfFutureRound(rejected, rejected.Round) || !TryHear(rejected, out var follower)) return;

        // The follower may have restarted with another release or state, so forget both.
        if (follower.Report is { } report)
            follower.Report = report with { Release = ReleaseLevel.Unknown, Replica = ReplicaState.Unknown };
        _reads.OnRoundAnswered(follower.Peer, rejected.Round, rejected.LeaseMilliseconds);
        _installs.OnRejected(follower);

        // The follower rejected an append from an earlier term of this leader. That says nothing about its
        // log, and must not cause the leader to send its whole log.
        if (rejected.Conflict == EntryId.Zero) return;

        if (RollbackDoubt.Lacks(rejected, follower.Match))
        {
            _healing.Rollbacks.OnRejectedMatch(follower, rejected);
            return;
        }

        var next = LogMatching.NextAfter(State.Log.Terms, rejected.Conflict);
        if (follower.OnRejected(rejected.Rejected.Index, next)) _replicator.Replicate(follower);
    }

    private void OnChunkStored(SnapshotChunkStored stored)
    {
        if (!_followers.TryFind(stored.Header.Sender, out var sender) || _installs.OfferTo(sender).IsLate(stored)) return;
        if (stored.Header.Term == State.Term && _installs.OfferTo(sender).TryDecline(stored))
        {
            SendKeys(sender);
            return;
        }

        if (SnapshotInstalls.IsImpossible(sender, stored))
        {
            Server.Events.IgnoresInvalid(
                stored, Sender.Path.Address, $"it has {stored.NextOffset} bytes of the {sender.Install!.Snapshot}");
            return;
        }

        _healing.Verifications.Stream?.OnStored(stored);
        if (TryHear(stored, out var follower) && _installs.OnStored(follower, stored)) _replicator.Replicate(follower);
    }

    // An invalid answer must not confirm a round that has not started yet.
    private bool IsOfFutureRound(IPeerMessage answer, ReadRound round)
    {
        if (answer.Header.Term != State.Term || round <= _reads.LatestRound) return false;

        Server.Events.IgnoresInvalid(
            answer, Sender.Path.Address, $"it answers round {round}, but the latest is {_reads.LatestRound}");
        return true;
    }

    private bool TryHear(IPeerMessage message, [NotNullWhen(true)] out PeerProgress? follower)
    {
        Invariant.Holds(message.Header.Term <= State.Term, "a newer term steps us down before any handler runs");

        if (!_followers.TryFind(message.Header.Sender, out follower)) return false;
        if (message.Header.Term < State.Term) return false;   // The answer belongs to an earlier leadership.

        if (!Identity.IsTrusted(message.Header)) _changes.NameDisk(message.Header);
        follower.OnHeard(Server.Now);
        return true;
    }

    /// <summary>Commits the entries that are durable on a majority (§5.3, §5.4).</summary>
    /// <returns>Whether this server still leads. A committed entry may have removed it.</returns>
    private bool AdvanceCommit()
    {
        var onMajority = Server.Rules.OnMajority(
            Members.Current, voter => voter == Server.Id ? State.Ledger.Durable : _followers.MatchOf(voter));
        var commit = Server.Rules.Commit(State.Log.Terms, onMajority, State.CommitIndex, State.Term);
        if (commit == State.CommitIndex) return true;

        State.Commit(commit);
        State.CommittedAsLeader = new EntryId(State.Term, commit);
        Server.Pace.OnCommitted(commit, Server.Now);
        Members.OnCommitted();
        _replicator.AnnounceCommitWhereWanted();
        Context.Applier.Dispatch();
        _reads.BeginRoundSoon();
        if (!_changes.OnCommitted() || Identity.IsVoter || _transfer.IsPending) return true;

        // The leader has committed its own removal (§6). It transfers leadership, or steps down if there is
        // no target, and the others elect a leader.
        if (_transferPolicy.TryTransferAtOnce()) return true;

        StepDown();
        return false;
    }

    private void OnHeartbeatTimer(HeartbeatTimer timer)
    {
        // A follower only answers complete messages. While it is still receiving a large one, count that as a
        // sign of life.
        foreach (var follower in _followers.All)
            if (Server.Parts.Peers.IsBusy(follower.Peer)) follower.OnReceiving(Server.Now);

        if (!HearsMajority())
        {
            Server.Events.LostMajority(AnswerTimeout);
            Frame.BecomeFollower(leader: null);
            return;
        }

        Autopilot.Beat();
        DropRemovedFollowers();
        CheckWaiting();
        if (!CheckTransfer()) return;

        _reads.RenewRound();
        _upkeep.Beat();
        _healing.CompareStates();
        _readiness.Beat();
        Tolerance.Beat();
        _changes.Beat();
        _transferRequests.Beat();
        _replicator.SendDueHeartbeats();
        Frame.StartTimer(Server.Settings.HeartbeatInterval, timer);
    }

    // CheckQuorum (dissertation §6.2): a partitioned leader steps down, so that clients look for another one.
    private bool HearsMajority() => Members.Current.HasMajority(voter =>
        voter == Server.Id
        || (_followers.TryFind(voter, out var follower)
            && (Server.Now - follower.LastHeard < AnswerTimeout || follower.MayBeReceiving(Server.Now))));

    // A removed server gets the log until it stops answering. Once its removal is committed, the leader
    // responds to its messages only with a removal notice, and the server stops.
    private void DropRemovedFollowers()
    {
        foreach (var follower in _followers.All)
        {
            if (!follower.IsBeingRemoved || Server.Now - follower.LastHeard < Server.Settings.ElectionTimeoutMax) continue;

            _installs.End(follower);
            _followers.Drop(follower);
        }
    }

    /// <returns>Whether this server still leads.</returns>
    private bool CheckTransfer()
    {
        if (!_transfer.IsPending)
        {
            if (_transferPolicy.Check()) return true;

            Frame.BecomeFollower(leader: null);
            return false;
        }

        if (!_transfer.TryGiveUp()) return true;

        Server.View.ReleaseShutdown();
        if (!Identity.IsVoter && Members.IsCommitted)
        {
            StepDown();
            return false;
        }

        _proposals.FlushSoon();
        return true;
    }

    private void OnPrepareToStop()
    {
        Server.View.DelayShutdown(Sender);
        if (Context.StopSnapshot.IsNeeded) _transfer.AnnounceCommitFirst(_replicator.SendHeartbeats);
        if (_transfer.IsPending) return;   // The transfer in progress is sufficient.

        if (!State.HasCommittedInTerm || !_transferPolicy.TryTransferAtOnce()) Server.View.ReleaseShutdown();
    }

    // The last heartbeats tell the followers that the removal is committed.
    private void StepDown()
    {
        _replicator.SendHeartbeats();
        Frame.BecomeFollower(leader: null);
    }

    private sealed record HeartbeatTimer(Role Role) : RoleTimer(Role);
}
