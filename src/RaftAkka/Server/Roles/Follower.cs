using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Messages;
using RaftAkka.Server.Reads;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;
using RaftAkka.Wire;

namespace RaftAkka.Server.Roles;

/// <summary>Accepts entries from the leader of its term, or waits for a leader (§5.2, §5.3).</summary>
internal sealed class Follower : Role
{
    private const int TimeoutsBeforeLastResort = 3;

    private readonly LeaderWatch _watch;
    private readonly FollowerReads _reads;
    private readonly HeldCommits _held;
    private bool _awaitsSync;

    public Follower(RoleContext context, ServerId? leader) : base(context)
    {
        _watch = new LeaderWatch(leader, Server.Now, Timeouts.Draw(), context.VoteLease.Duration);
        _reads = new FollowerReads(Server, context.Reads);
        _held = new HeldCommits(Server, context.Applier, context.Reads);
    }

    /// <inheritdoc cref="PreCandidate.Election"/>
    public Ballot? Election { get; init; }

    public override ServerRole Name => ServerRole.Follower;

    public override ServerId? KnownLeader => _watch.Leader;

    public override bool RefusesElections => _watch.HasLiveLeader(Server.Now, Timeouts.Min) || IsReceiving;

    private ElectionTimeouts Timeouts => Context.Elections.Timeouts;

    // Whether bytes from the leader keep arriving, so its next message is only delayed behind them.
    private bool IsReceiving =>
        _watch is { Leader: { } leader, IsDisconnected: false }
        && Server.Parts.Peers.IsBusy(leader) && Server.Now - _watch.LastHeard < LinkProgress.BusyMax;

    public override void Begin()
    {
        _awaitsSync = Context.Elections.IsSyncing;
        Frame.StartTimer(_watch.ElectionTimeout, new ElectionTimer(this, IsConfirmation: false));
    }

    // Restart the election timeout once the term or vote is synced. The candidate was waiting for that sync,
    // so the time does not count as its silence.
    public override void OnLogWritten()
    {
        if (!_awaitsSync || Context.Elections.IsSyncing) return;

        _awaitsSync = false;
        if (_watch.Leader is null) _watch.AwaitElection(Server.Now, Context.Elections.DrawBackoff());
    }

    // All initial members have just reported that they are empty, so no leader exists. Campaign without
    // waiting for the election timeout.
    public override void OnToldToFound()
    {
        if (State.Term == Term.Zero && MayCampaign(Server.Now)) Frame.BecomePreCandidate();
    }

    public override void Leave()
    {
        _held.Release();
        _reads.RefuseAll();
    }

    public override void Receive(object message)
    {
        // Apply the held commits first, because any other message may need the state: a read, a snapshot, a
        // digest, an election or the stop.
        if (message is not (AppendEntries or LogWritten or ClientAsksTerm)) _held.Release();

        switch (message)
        {
            case AppendEntries append: OnAppendEntries(append); break;
            case InstallSnapshot install: OnInstallSnapshot(install); break;
            case ChunkReceived received: OnChunkReceived(received); break;
            case RequestVote request: OnRequestVote(request); break;
            case RequestPreVote request: OnRequestPreVote(request); break;
            case VoteReply vote when Election is not null && _watch.Leader is null:
                CountVote(Election, vote);
                break;
            case TimeoutNow now: OnTimeoutNow(now); break;
            case ElectionTimer timer when timer.Role == this: OnElectionTimer(timer); break;
            case PeerConnectionLost lost: OnConnectionLost(lost); break;
            case ValidatedQueries({ Consistency: not ReadConsistency.Stale } read) when _watch.Leader is not null:
                _reads.OnRead(read, Sender);
                break;
            case SelfTick tick when tick == _reads.AskTick: _reads.OnAsk(_watch.Leader); break;
            case ReadIndexReply reply: _reads.OnReply(reply); Context.Doubt.OnReply(reply); break;
            case ReadIndexRefused refused: _reads.OnRefused(refused); break;
            case AskDigest ask: Context.Replica.OnAsk(ask); break;
            case DigestVerdict verdict: Context.Replica.OnVerdict(verdict); break;
            default: Frame.ReceiveInEveryRole(message); break;
        }
    }

    private void OnAppendEntries(AppendEntries append)
    {
        if (append.Header.Term < State.Term)
        {
            RejectOldLeader(append);
            return;
        }

        var leader = append.Header.Sender;
        var now = Server.Now;
        _watch.OnHeard(leader, now);
        Context.VoteLease.Grant(now);
        Server.View.PublishLeader(State.Term, leader);
        _reads.OnLeaderHeard(leader);
        if (!append.IsAnnouncement)
        {
            Server.Capacity.Learn(append.MemoryLimit);
            Server.View.SharedLevel = append.SharedLevel;
            Server.OldPeers.OnLeader(leader, append);
        }

        if (Context.StopSnapshot.HasBegun)
        {
            LearnCommit(append);
            return;
        }

        switch (Server.Rules.Match(State.Log.Terms, append.Previous, append.Entries))
        {
            case LogMatch.Gap or LogMatch.NewEntries when Disk.IsBacklogged:
                // The disk is backlogged, so drop the entries; the leader resends them later. The reply shows
                // that this server is alive and which entries it has. It does not report the gap, because the
                // leader would then resend everything from there with every heartbeat.
                AcceptKnown(leader, append.Round, LogIndex.Min(State.CommitIndex, State.Ledger.Durable));
                break;

            case LogMatch.Gap gap:
                Server.Tell(leader, new AppendRejected(
                    Server.Header, append.Previous, gap.Conflict, append.Round, Context.VoteLease.Milliseconds));
                break;

            case LogMatch.NewEntries match:
                // PeerAdmission has dropped messages that would replace a committed entry (§5.4).
                Invariant.Holds(match.Entries.First.Index > State.CommitIndex, "a committed entry is never replaced");
                var write = Context.Log.Append(match.Entries);
                Server.AcceptOnceDurable(write, leader, Accepted(append.Round, match.Entries.Last.Index));
                Commit(append.LeaderCommit, proven: match.Entries.Last.Index);
                break;

            case LogMatch.Known known:
                if (!append.IsAnnouncement) AcceptKnown(leader, append.Round, known.Through);
                Commit(append.LeaderCommit, proven: known.Through);
                break;
        }

        _held.OnAppend(append.Entries);
        Context.Reads.OnLeaderCommit(append.LeaderCommit);
    }

    // A log that ends with an entry of the leader's term is a prefix of the leader's (Log Matching, §5.3).
    private void LearnCommit(AppendEntries append)
    {
        var known = State.Log.Last.Term == State.Term ? State.Log.Last : append.Previous;
        if (State.Log.Terms.Holds(known)) Commit(append.LeaderCommit, proven: known.Index);
        _held.Release();
    }

    private AppendAccepted Accepted(ReadRound round, LogIndex matched) =>
        new(Server.Header, matched, round, Context.VoteLease.Milliseconds)
        {
            Applied = Context.Applier.AppliedIndex,
            Replica = Context.Replica.State,
            Need = Context.Replica.Need,
            Capacity = Server.Capacity.Own,
            Room = Context.Snapshots.MeasureRoom(),
            Backlog = Context.Applier.Backlog.SlowingPercent,
            FeatureLevel = Server.FeatureLevel,
            IsSpare = Server.Settings.IsSpare,
            Fitness = Context.Fitness,
            WantsCommits = Context.Reads.WantsCommits,
            Clock = Server.Settings.BackupTarget is null ? null : Server.CalendarTime,
        };

    private void AcceptKnown(ServerId leader, ReadRound round, LogIndex through)
    {
        // Acknowledge the durable entries at once, so that the leader knows that this server is alive even if
        // its disk is slow, and the rest when it is durable. The term must be durable, too: a server that
        // forgot the term could let an older leader replace entries that the current leader considers
        // matched.
        var ledger = State.Ledger;
        var durable = Accepted(round, LogIndex.Min(through, ledger.Durable));
        if (ledger.IsDurable(State.HardStateWrite)) Server.Tell(leader, durable);
        else Server.AcceptOnceDurable(State.HardStateWrite, leader, durable);
        if (through > ledger.Durable) Server.AcceptOnceDurable(ledger.Last, leader, Accepted(round, through));
    }

    private void Commit(LogIndex leaderCommit, LogIndex proven)
    {
        Context.Doubt.OnMatched(_watch.Leader!.Value, proven);
        var commit = Server.Rules.FollowCommit(State.CommitIndex, leaderCommit, proven);
        if (commit == State.CommitIndex) return;

        State.Commit(commit);
        Members.OnCommitted();
        _held.OnCommitted();
    }

    private void OnRequestVote(RequestVote request)
    {
        if (!Context.Elections.OnRequestVote(request)) return;

        _awaitsSync = Context.Elections.IsSyncing;
        _watch.OnVoteRequested(Server.Now);
    }

    private void OnRequestPreVote(RequestPreVote request)
    {
        // The leader has stepped down, so its busy connection proves nothing any more.
        if (request.Header.Sender == _watch.Leader && request.Header.Term == State.Term && IsReceiving) ForgetLeader();
        Context.Elections.OnRequestPreVote(request, RefusesElections);
    }

    /// <summary>Handles the leader's request to take over leadership.</summary>
    private void OnTimeoutNow(TimeoutNow now)
    {
        if (now.Header.Term != State.Term || _watch.Leader != now.Header.Sender || !Identity.IsVoter || !State.HasNextTerm) return;

        // Decline if this server could not store its own vote or could not answer clients. The leader
        // continues, and chooses another target.
        if (Disk.IsImpaired || Server.MachineHealth.IsImpaired || State.IsRetired) return;

        Server.Events.CampaignsForTransfer(now.Header.Sender);
        Frame.BecomeCandidate(isTransfer: true);
    }

    // Restarting the timer at every message would cost more than the message. Instead, the timer checks when
    // the leader was last heard. If the timeout has passed, it checks once more after the messages in the
    // mailbox, because after a stall of this process the leader's messages are waiting there.
    private void OnElectionTimer(ElectionTimer timer)
    {
        CheckWaiting();
        var now = Server.Now;
        if (IsReceiving || (_awaitsSync && _watch.Leader is null))
        {
            Frame.StartTimer(Timeouts.Min, timer with { IsConfirmation = false });
        }
        else if (!MayCampaign(now))
        {
            if (now - _watch.LastHeard >= Server.Settings.ElectionTimeoutMax) ForgetLeader();
            // It may be allowed to campaign later.
            Frame.StartTimer(Server.Settings.ElectionTimeoutMax, timer with { IsConfirmation = false });
        }
        else if (!_watch.HasElapsed(now))
        {
            // Check again within one election timeout, because a new leader may end the back-off early.
            var rest = _watch.Deadline - now;
            if (rest > _watch.ElectionTimeout) rest = _watch.ElectionTimeout;
            Frame.StartTimer(rest, timer with { IsConfirmation = false });
        }
        else if (!timer.IsConfirmation)
        {
            Server.Self.Tell(timer with { IsConfirmation = true });
        }
        else
        {
            Context.Bootstrap.WarnIfDue();
            if (_watch.Leader is { } leader)
                Timeouts.OnLeaderLost(now, _watch.IsDisconnected ? null : Server.Parts.Peers.RoundTripTo(leader));
            Frame.BecomePreCandidate(_watch.IsDisconnected, Election);
        }
    }

    // Voters campaign first; non-voters and outvoted servers wait longer. A non-voter that wins only commits
    // its own removal, and then steps down. An outvoted server may be the only one with all entries. If it
    // wins, it replicates them and transfers leadership.
    private bool MayCampaign(TimeSpan now) => !Disk.IsImpaired && Identity.CampaignRight switch
    {
        _ when State.IsRetired || !Context.Starter.Decision.MayCampaign => false,
        CampaignRight.Full when !Context.Replica.IsOutvoted => true,
        CampaignRight.Full or CampaignRight.LastResort =>
            now - _watch.LastHeard >= TimeoutsBeforeLastResort * Server.Settings.ElectionTimeoutMax,
        _ => false,
    };

    // A voter leaves this role when its leader is silent. A server that may not campaign stays a follower, so
    // it must refuse its reads and stop naming the silent leader to clients.
    private void ForgetLeader()
    {
        if (_watch.Leader is null) return;

        _watch.Forget();
        Server.View.PublishLeader(State.Term, leader: null);
        _reads.RefuseAll();
    }

    private void OnConnectionLost(PeerConnectionLost lost)
    {
        if (lost.Peer != _watch.Leader) return;

        // Either the leader's process has died, or only the connection is broken. A pre-vote is safe in both
        // cases, because a server that still hears the leader refuses it.
        _watch.OnDisconnected();
        var timer = new ElectionTimer(this, IsConfirmation: true);
        var now = Server.Now;
        if (_watch.HasElapsed(now)) Server.Self.Tell(timer);
        else Frame.StartTimer(_watch.Deadline - now, timer with { IsConfirmation = false });
    }

    private void OnInstallSnapshot(InstallSnapshot install)
    {
        if (install.Header.Term < State.Term)
        {
            RejectOldLeader(install);
            return;
        }

        var leader = install.Header.Sender;
        if (_watch.Leader != leader) return;   // The leader's heartbeat must arrive first.

        _watch.OnHeard(leader, Server.Now);
        Context.Replica.OnChunk(install);

        // Pass the committed members only for a newer snapshot. A snapshot for a repair may predate them.
        var known = install.Last.Index > State.CommitIndex ? Members.At(State.CommitIndex) : null;

        // If the snapshot is not needed, skip it, because the state never moves back. Acknowledge the
        // committed entries instead, which are also in the leader's log (§5.4).
        if (Context.Snapshots.Needs(install.Last))
            Server.Parts.Streams.Tell(new ReceiveChunk(install) { Known = known });
        else
            AcceptKnown(leader, ReadRound.None, State.CommitIndex);
    }

    private void OnChunkReceived(ChunkReceived received)
    {
        if (received.Term == State.Term && _watch.Leader is { } leader)
            Server.Tell(leader, new SnapshotChunkStored(Server.Header, received.Last, received.NextOffset)
            {
                TakesFiles = received.TakesFiles,
            });
    }

    private sealed record ElectionTimer(Role Role, bool IsConfirmation) : RoleTimer(Role);
}
