using Akka.Actor;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Writes the smallest memory capacity among the voters to the log, as the state's memory limit. So all
/// servers refuse the same commands, whatever their heap sizes.
/// </summary>
internal sealed class MemoryLimit(
    ServerContext server, Members members, Followers followers, Applier applier, ProposalQueue proposals)
{
    // The first limit is written only when the state reaches this fraction (1/n) of it.
    private const int NeededFromOneIn = 4;

    // The smallest capacity known before this leadership. It is assumed for members that do not answer.
    private readonly long? _inherited = server.Capacity.Smallest > 0 ? server.Capacity.Smallest : null;
    private long? _proposed;

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        if (server.Parts.Managed?.Usage is not { } usage) return;

        // Until this leader's first entry is applied, the usage may be that of an earlier state.
        if (!ReadRule.KnowsCommitted(server.State.Log.Terms, applier.AppliedIndex, server.State.Term)) return;

        var logged = _proposed ?? usage.MemoryLimit;
        if (Smallest(logged) is not { } limit) return;

        server.Capacity.Learn(limit);
        var isNeeded = logged > 0 || usage.Memory + usage.HistoryBytes >= limit / NeededFromOneIn;
        if (limit == 0 || limit == logged || !isNeeded || usage.BytesMax is not null) return;

        // Propose it even if the leader is busy, because that is when the state grows fastest.
        _proposed = limit;
        var command = new LeaderCommand(LeaderCommandKind.LimitMemory, limit);
        proposals.Add(new Proposal(ActorRefs.Nobody, Batch: 0, EntryKind.LeaderCommand, command.Encode()));
    }

    // The smallest capacity of a voter: 0 for no limit; null while a member may still report its capacity.
    private long? Smallest(long logged)
    {
        var smallest = server.Capacity.Own;
        foreach (var follower in followers.All)
        {
            var isSilent = server.Now - follower.LastHeard >= server.Settings.ElectionTimeoutMax;
            if (follower.Capacity is null && !isSilent) return null;

            var capacity = follower.Capacity ?? _inherited ?? (logged > 0 ? logged : smallest);
            if (members.Current.IsVoter(follower.Peer)) smallest = Math.Min(smallest, capacity);
        }

        return smallest;
    }
}
