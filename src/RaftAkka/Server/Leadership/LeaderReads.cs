using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Messages;
using RaftAkka.Server.Reads;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Linearizable reads at the leader (ReadIndex, dissertation §6.4): the leader notes its commit index and
/// asks the followers whether it still leads, once for all waiting reads. It skips that round while it holds
/// a lease, when it forms a majority with the follower that asks, and when the client confirms the read with
/// followers itself.
/// </summary>
internal sealed class LeaderReads(
    ServerContext server, Members members, DiskIdentity identity, WaitingReads reads, LeaderLease lease,
    ReadIndexRounds rounds, Followers followers, Replicator replicator)
{
    private readonly FastestMajority _fastest = new(server.Id, members);
    private (Configuration Members, ReadQuorum Quorum)? _named;

    /// <summary>The message that starts a round.</summary>
    public SelfTick RoundTick { get; } = new("BeginRound");

    /// <summary>The latest round. No follower can have answered a later one.</summary>
    public ReadRound LatestRound => rounds.Latest;

    public void OnRead(ValidatedQueries queries, IActorRef from)
    {
        var read = queries.Request;
        if (read.Consistency == ReadConsistency.Stale)
        {
            reads.AnswerStale(read, from);
            return;
        }

        if (!reads.TryAdmit(read, from, out var queued)) return;

        if (lease.IsHeld)
        {
            reads.Answer(server.State.CommitIndex, [queued]);
            return;
        }

        if (read is { HasWitnesses: true, IsLongPoll: false } && server.State.HasCommittedInTerm)
        {
            reads.Answer(server.State.CommitIndex, [queued with { Quorum = CurrentQuorum() }]);
            return;
        }

        if (MayAnswerEarly(queries)) rounds.Add(reads.AnswerAndHold(server.State.CommitIndex, queued));
        else rounds.Add(queued);
        BeginRoundSoon();
    }

    /// <summary>A follower requests a read index for its own reads.</summary>
    public void OnAskReadIndex(AskReadIndex ask)
    {
        var follower = ask.Header.Sender;
        if (lease.IsHeld || server.Rules.ConfirmsRequest(members.Current, FactsOf(ask.Header)))
        {
            // There is no round to carry the commit index, so send it to the follower separately.
            if (followers.TryFind(follower, out var progress)) replicator.AnnounceCommitToReader(progress);
            Reply(follower, ask.Id, server.State.CommitIndex);
            return;
        }

        rounds.Add(follower, ask.Id);
        BeginRoundSoon();
    }

    /// <summary>Code in this process asks whether the server leads.</summary>
    public void OnConfirmLeadership(IActorRef requester)
    {
        if (lease.IsHeld)
        {
            requester.Tell(LeadershipConfirmed.Instance);
            return;
        }

        rounds.Add(requester);
        BeginRoundSoon();
    }

    /// <summary>
    /// Schedules a round for all reads that are in the mailbox now. Only one round runs at a time, so under
    /// load each round serves all reads that arrived during the previous one.
    /// </summary>
    public void BeginRoundSoon()
    {
        if (rounds.HasWaiting && !rounds.IsInFlight && server.State.HasCommittedInTerm) RoundTick.Schedule(server.Self);
    }

    /// <summary>Call when <see cref="RoundTick"/> arrives.</summary>
    public void OnRoundTick()
    {
        RoundTick.Clear();
        if (rounds.HasWaiting && !rounds.IsInFlight) AskWhetherItLeads();
    }

    /// <summary>
    /// Call with each heartbeat. Repeats a round that was lost or was not sent to all followers, and renews
    /// the lease.
    /// </summary>
    public void RenewRound()
    {
        var isOverdue = !_fastest.IsRace(rounds.Latest) || server.Now - rounds.LatestBegan >= server.Settings.HeartbeatInterval;
        _fastest.Forget();
        if (rounds.IsInFlight && isOverdue) AskWhetherItLeads();
        else if (lease.IsUsed && !rounds.HasWaiting) NextRound();
    }

    /// <summary>Starts a round. All later messages to followers contain its number.</summary>
    public void NextRound()
    {
        var now = server.Now;
        rounds.Begin(server.State.CommitIndex, now);
        lease.OnRoundBegan(rounds.Latest, now);
    }

    /// <summary>Call when a follower has answered a round and granted a vote lease with the answer.</summary>
    public void OnRoundAnswered(ServerId follower, ReadRound round, long leaseMilliseconds)
    {
        rounds.OnAnswer(follower, round);
        _fastest.OnAnswer(follower, round);
        lease.OnPromised(follower, round, leaseMilliseconds);
        AnswerConfirmed();
    }

    /// <summary>Refuses all waiting reads at the end of the leadership.</summary>
    public void RefuseAll()
    {
        foreach (var readers in rounds.All)
        {
            if (readers.Held is { } held) reads.Refuse(held);
            reads.Refuse(readers.Local);
            foreach (var (follower, id) in readers.Followers) server.Tell(follower, new ReadIndexRefused(server.Header, id));
            foreach (var requester in readers.Requesters) requester.Tell(LeadershipNotConfirmed.Instance);
        }
    }

    // Deviation: the machine computes the answer during the round instead of after it, and the answer is held
    // until the round is confirmed. The answer reflects the commit index at the read's arrival, and the round
    // shows that no other server led by then. This applies only to the first read after an idle period, when
    // the machine has nothing else to do, so at most one answer is held.
    private bool MayAnswerEarly(ValidatedQueries queries) =>
        queries is { HasQueries: true, Request.IsLongPoll: false }
        && server.State.HasCommittedInTerm && !rounds.IsInFlight && !rounds.HasWaiting;

    private ReadQuorum CurrentQuorum()
    {
        if (_named?.Members != members.Current)
            _named = (members.Current, ReadQuorum.Of(server.Id, server.State.Term, members.Current));
        return _named!.Value.Quorum;
    }

    private ReadRequestFacts FactsOf(MessageHeader request) => new(
        server.Id, server.State.Term, server.State.HasCommittedInTerm, request.Sender, request.Term,
        identity.IsTrusted(request));

    private void AskWhetherItLeads()
    {
        NextRound();
        _fastest.OnRoundBegan(rounds.Latest);
        foreach (var follower in followers.All)
        {
            // A follower with reads of its own needs the commit index that the round carries.
            if (_fastest.Asks(follower.Peer, rounds.Latest) || rounds.IsAwaitedBy(follower.Peer)) replicator.SendHeartbeat(follower);
        }

        AnswerConfirmed();   // A single server is its own majority.
    }

    private void Reply(ServerId follower, ReadId id, LogIndex index) =>
        server.Tell(follower, new ReadIndexReply(server.Header, id, index) { LastIndex = server.State.Log.Last.Index });

    private void AnswerConfirmed()
    {
        while (rounds.TryTake(IsConfirmed, out var index, out var readers))
        {
            if (readers.Held is { } held) reads.Release(held);
            reads.Answer(index, readers.Local);
            foreach (var (follower, id) in readers.Followers) Reply(follower, id, index);
            foreach (var requester in readers.Requesters) requester.Tell(LeadershipConfirmed.Instance);
        }

        BeginRoundSoon();
    }

    private bool IsConfirmed(ReadRound round) => server.Rules.ConfirmsRound(
        members.Current, voter => voter == server.Id || rounds.HasAnswered(voter, round));
}
