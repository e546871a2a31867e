using RaftAkka.Digests;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Healing;

/// <summary>
/// The leader compares the states of all servers, one round at a time. It asks for the digests at its commit
/// index, which no follower has passed yet, so a comparison need not wait for a log entry.
/// </summary>
internal sealed class ReplicaComparisons(
    ServerContext server, Members members, Followers followers, OwnReplica own, SnapshotInstalls installs,
    DigestLog log)
{
    private const int RequestsMax = 1024;
    private const int AttemptsMax = 3;

    private readonly List<Requester> _requesters = [];
    private DigestRound? _round;
    private TimeSpan _nextAttempt;
    private long _rounds;
    private int _incomplete;

    /// <summary>Asks for a comparison that begins after this call.</summary>
    /// <param name="key">Identifies the requester. Its repeated requests are ignored while it waits.</param>
    /// <param name="answer">Gets the result, unless the leadership ends first.</param>
    public void Request(object key, Action<ReplicaComparison> answer)
    {
        if (_requesters.Count < RequestsMax && !_requesters.Exists(waiting => waiting.Key.Equals(key)))
            _requesters.Add(new Requester(key, answer, _rounds));
    }

    public void OnReply(DigestReply reply)
    {
        if (reply.Header.Term == server.State.Term && reply.Round == _rounds)
            _round?.Add(reply.Header.Sender, reply.Digest);
    }

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        if (_round is null && server.State.HasCommittedInTerm)
        {
            if (IsDue()) Begin();
            else if (IsDueAlone() && log.TryAddResults()) own.Schedule.OnComparison(server.Now);
        }

        if (_round is not { } round) return;

        if (own.Digest is { } digest) round.Add(server.Id, digest);
        round.Pursue();
        if (round.HasEnded) End(round);
    }

    /// <summary>Tells a follower that its state is wrong, because an operator says so.</summary>
    public void Overrule(ServerId follower) => Send(follower, new DigestVerdict(
        server.Header, _rounds, ReplicaState.Outvoted, $"differs from {server.Id}", IsConfirmed: false));

    private bool IsDue()
    {
        if (_requesters.Count > 0) return server.Now >= _nextAttempt;

        var (hasPeer, isUrgent) = (false, own.State == ReplicaState.Restored);
        foreach (var follower in followers.All)
        {
            if (follower.IsBeingRemoved || !DigestRound.CanAsk(follower, server)) continue;

            hasPeer = true;
            isUrgent |= follower.Replica == ReplicaState.Restored;
        }

        return (hasPeer || log.IsBehind) && own.Schedule.IsDue(server.Now, isUrgent, _incomplete);
    }

    private bool IsDueAlone() =>
        own.Schedule.IsDue(server.Now, isUrgent: false, incomplete: 0) && !members.OtherVoters.Any();

    private void Begin()
    {
        var ask = new AskDigest(server.Header, ++_rounds, server.State.CommitIndex);
        _round = new DigestRound(server, followers, ask, [server.Id, .. members.Others]);
        own.OnAsk(ask);
    }

    private void End(DigestRound round)
    {
        _round = null;
        var vote = new DigestVote(members.Current, round.Digests);
        var comparison = new ReplicaComparison(
            round.Ask.Index, [.. round.Digests.Keys.Select(id => Announce(round, vote, id))]);
        if (own.IsOutvoted)
            foreach (var follower in followers.All) installs.End(follower);

        if (vote.Supports(server.Id))
            log.OnConfirmed(round.Ask.Index, round.Digests[server.Id], isAlone: round.Digests.Count == 1);

        var isComplete = !round.Digests.Values.Any(digest => digest.IsTemporary);
        _incomplete = isComplete ? 0 : _incomplete + 1;
        _nextAttempt = isComplete ? server.Now : server.Now + server.Settings.ElectionTimeoutMax;

        var answered = _requesters.FindAll(one => _rounds - one.AfterRound >= (isComplete ? 1 : AttemptsMax));
        _requesters.RemoveAll(answered.Contains);
        foreach (var requester in answered) requester.Answer(comparison);
    }

    private ComparedReplica Announce(DigestRound round, DigestVote vote, ServerId id)
    {
        var judged = vote.Judge(id);
        var before = followers.TryFind(id, out var follower) ? follower.Replica : ReplicaState.Unknown;
        if (id == server.Id) before = own.State;
        if (before == ReplicaState.Outvoted && !round.Digests[id].HasHash)
            return judged with { State = before, Remark = "is outvoted or damaged, and awaits its repair" };
        if (round.Digests[id].IsTemporary) return judged;

        var isNews = judged.State is ReplicaState.Differs or ReplicaState.Outvoted && judged.State != before;
        if (isNews && id != server.Id) server.Events.PeerDiffers(judged, round.Ask.Index);
        Send(id, new DigestVerdict(server.Header, _rounds, judged.State, judged.Remark, vote.Confirms(id)));
        return judged;
    }

    private void Send(ServerId to, DigestVerdict verdict)
    {
        if (to == server.Id)
            own.OnVerdict(verdict);
        else if (followers.TryFind(to, out var peer) && DigestRound.CanAsk(peer, server))
            server.Tell(to, verdict);
    }

    private sealed record Requester(object Key, Action<ReplicaComparison> Answer, long AfterRound);
}
