using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Reads;
using RaftAkka.Server.Startup;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Roles;

/// <summary>Sends and answers vote requests, in every role (§5.2, dissertation §9.6).</summary>
internal sealed class Elections(
    ServerContext server, Members members, Bootstrap bootstrap, Starter starter, VoteLease lease,
    DiskMonitor disk, SnapshotKeeper snapshots)
{
    public Bootstrap Bootstrap => bootstrap;

    public LogDoubt Doubt { get; } = new(server, members);

    public ElectionTimeouts Timeouts { get; } =
        new(server.Settings.ElectionTimeoutMin, server.Settings.ElectionTimeoutMax, server.Parts.Random);

    /// <summary>Whether the latest term or vote is still being written.</summary>
    public bool IsSyncing => !server.State.Ledger.IsDurable(server.State.HardStateWrite);

    // The checksum of the backup from which this server was restored, while it awaits bootstrap; otherwise 0.
    // Restores to different points in time may start from the same backup, so the last restored entry is
    // mixed in.
    private uint RestoredFrom => members.AwaitsBootstrap && snapshots.Newest is { } snapshot
        ? snapshot.Checksum ^ unchecked((uint)(server.State.Restored?.Last.Index.Value ?? 0))
            ^ ((uint)(server.State.Restored?.Appended ?? 0) << 24)
        : 0;

    /// <inheritdoc cref="ElectionTimeouts.DrawBackoff"/>
    public TimeSpan DrawBackoff() => Timeouts.DrawBackoff(server.State.CommitIndex, disk.SyncAllowance);

    public void RequestPreVotes(Term proposed)
    {
        var request = new RequestPreVote(server.Header, proposed, server.State.Log.Last)
        {
            Bootstrap = bootstrap.List, RestoredFrom = RestoredFrom,
        };
        foreach (var peer in members.OtherVoters) server.Tell(peer, request);
    }

    /// <summary>
    /// Requests votes after the server's own vote is durable. If a candidate crashed before that, it could
    /// forget its candidacy, and vote for another server in the same term while requests for itself are in
    /// flight.
    /// </summary>
    /// <param name="ownVote">The write of the server's own vote.</param>
    /// <param name="isTransfer">Whether the leader requested the election.</param>
    public void RequestVotes(WriteTicket ownVote, bool isTransfer)
    {
        Timeouts.OnElection(server.State.CommitIndex);
        AskForVotes(members.OtherVoters, ownVote, isTransfer);
    }

    /// <summary>Sends the requests of a running election, for the first time or again.</summary>
    public void AskForVotes(IEnumerable<ServerId> voters, WriteTicket ownVote, bool isTransfer)
    {
        var request = new RequestVote(server.Header, server.State.Log.Last)
        {
            IsTransfer = isTransfer, Bootstrap = bootstrap.List, RestoredFrom = RestoredFrom,
        };
        foreach (var peer in voters) server.TellOnceDurable(ownVote, peer, request);
    }

    /// <returns>Whether this server has granted the pre-vote.</returns>
    public bool OnRequestPreVote(RequestPreVote request, bool refusesElections)
    {
        // Refuse while this server syncs its term or vote: the running election is waiting for that sync, and
        // has not failed.
        var granted = IsOfSameCluster(request.Header.Sender, request.Bootstrap, request.RestoredFrom, request.LastLog)
            && !refusesElections && !lease.IsGranted && !disk.IsImpaired && !IsSyncing
            && VoteRule.WouldGrant(server.State.Term, server.State.Log.Last, request.ProposedTerm, request.LastLog);
        var reply = new PreVoteReply(server.Header, request.ProposedTerm, Granted: false);
        if (granted) reply = reply with { Granted = IsSureOf(request.LastLog), Doubt = Doubt.Term };
        server.Tell(request.Header.Sender, reply with { Candidate = request.Header.Sender });
        return granted;
    }

    /// <returns>Whether this server has granted its vote.</returns>
    public bool OnRequestVote(RequestVote request)
    {
        // A request with a newer term only gets here if this server still hears from a leader. Ignore it.
        if (request.Header.Term > server.State.Term) return false;

        // Ignore the request during a vote lease. Another message has raised the term, but the old leader may
        // still rely on the lease.
        if (lease.IsGranted && !request.IsTransfer) return false;

        var (state, candidate) = (server.State, request.Header.Sender);
        if (!IsOfSameCluster(candidate, request.Bootstrap, request.RestoredFrom, request.LastLog)
            || !server.Rules.Vote(state.HardState, state.Log.Last, candidate, request.Header.Term, request.LastLog))
        {
            server.Tell(candidate, new VoteReply(server.Header, Granted: false) { Candidate = candidate });
            return false;
        }

        if (state.HardState.Vote is null)
        {
            state.Vote(candidate);
            Timeouts.OnElection(state.CommitIndex);
        }

        var vote = new VoteReply(server.Header, IsSureOf(request.LastLog)) { Doubt = Doubt.Term };
        server.TellOnceDurable(state.HardStateWrite, candidate, vote with { Candidate = candidate });
        return true;
    }

    private bool IsSureOf(EntryId candidateLast) => DoubtRule.Covers(Doubt.Term, candidateLast);

    private bool IsOfSameCluster(ServerId candidate, Configuration? list, uint restoredFrom, EntryId last) =>
        bootstrap.AgreesOnMembers(candidate, list)
        && (last.Index > LogIndex.Zero || starter.Decision.MayElectEmpty)
        && IsOfSameBackup(candidate, restoredFrom);

    // Servers restored from different backups have different states, and must not elect each other.
    private bool IsOfSameBackup(ServerId candidate, uint restoredFrom)
    {
        var own = RestoredFrom;
        if (restoredFrom == 0 || own == 0 || restoredFrom == own) return true;

        server.Events.RefusesBackup(candidate, restoredFrom, own);
        return false;
    }
}
