using Akka.Actor;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Writes the capacity of the smallest voter to the log, as the state's memory limit. So all servers refuse
/// the same commands, whatever their heaps.
/// </summary>
internal sealed class MemoryLimit(
    ServerContext server, Members members, Followers followers, Applier applier, ProposalQueue proposals)
{
    // A state that is far below the limit needs no entry.
    private const int NeededFromOneIn = 4;

    // Stands for the members that do not answer this leader.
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

        // Also when the leader is busy, because that is when the state grows fastest.
        _proposed = limit;
        var command = new LeaderCommand(LeaderCommandKind.LimitMemory, limit);
        proposals.Add(new Proposal(ActorRefs.Nobody, Batch: 0, EntryKind.LeaderCommand, command.Encode()));
    }

    // 0 for no limit; null while a member may be about to tell.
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
