using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Membership changes (§6). A change of voters goes through a joint configuration. The leader in whose term
/// it commits completes the change. Learners are promoted when they have caught up.
/// </summary>
internal sealed class MembershipChanges(
    ServerContext server, Members members, Replicator replicator, Followers followers,
    VoterReadiness readiness)
{
    private readonly QuorumGuard _quorum = new(server, members, readiness);
    private (ChangeMembership Change, IActorRef From)? _held;   // Waits for a voter's acknowledgement.
    private (IActorRef From, long Id)? _request;   // The request that is in progress.

    public void OnRequest(ChangeMembership change, IActorRef from)
    {
        if (_held is { } held && !from.Equals(held.From))
        {
            from.Tell(new MembersNotChanged(
                change.Id, MembershipRefusal.ChangeUnderWay,
                "another change waits for a voter to catch up; try again in a moment", server.View.Current));
            return;
        }

        _held = null;

        // A new server passes on the addresses in the log, and a recovered copy has the original's there.
        var addsToCopy = members.IsDisplaced && change.Changes.Any(one => one is MemberChange.Add);
        switch (Decide([.. addsToCopy ? members.Moves : [], .. ForPresentIds(change.Changes)]))
        {
            case MembershipDecision.Refused refused:
                from.Tell(new MembersNotChanged(change.Id, refused.Reason, refused.Facts, server.View.Current));
                break;
            case MembershipDecision.AlreadySo:
                from.Tell(new MembersChanged(change.Id, server.Id, members.Index, members.Current));
                break;
            case MembershipDecision.Accepted accepted
                when accepted.Next.Members.All(member => !member.IsVoter || IsOutvoted(member.Id)):
                from.Tell(new MembersNotChanged(
                    change.Id, MembershipRefusal.NoVoterLeft,
                    "only voters whose state is lost or has diverged would remain; repair them first",
                    server.View.Current));
                break;
            case MembershipDecision.Accepted accepted
                when _quorum.Check(accepted.Next, change, from) is { } loss:
                if (loss.MayEndSoon) _held = (change, from);
                else from.Tell(new MembersNotChanged(
                    change.Id, MembershipRefusal.NoQuorumLeft, loss.Facts, server.View.Current));
                break;
            case MembershipDecision.Accepted accepted:
                Append(accepted.Next);
                _request = (from, change.Id);
                break;
        }
    }

    /// <summary>Call with each heartbeat. Decides again on a request that waits for a voter.</summary>
    public void Beat()
    {
        if (_held is var (change, from)) OnRequest(change, from);
    }

    /// <summary>Starts a change that nobody waits for.</summary>
    /// <returns>Why it is refused; empty if it is not.</returns>
    public string TryChange(IReadOnlyList<MemberChange> changes)
    {
        var decision = Decide(changes);
        if (decision is MembershipDecision.Accepted accepted) Append(accepted.Next);
        return (decision as MembershipDecision.Refused)?.Facts ?? "";
    }

    /// <summary>Appends a configuration. It takes effect immediately, and its own majorities commit it.</summary>
    public void Append(Configuration configuration)
    {
        server.Events.ChangesMembers(configuration);
        var id = new EntryId(server.State.Term, server.State.Log.Last.Index.Next);
        replicator.Append(LogSlice.Of(
            LogEntry.Create(id, EntryKind.Configuration, ConfigurationCodec.Encode(configuration))));
    }

    /// <summary>
    /// Call when the commit index advances. Completes a committed joint configuration, even if an earlier
    /// leader started the change.
    /// </summary>
    /// <returns>Whether the current configuration is committed and not joint.</returns>
    public bool OnCommitted()
    {
        if (!members.IsCommitted || members.Index == LogIndex.Zero) return false;
        if (members.Current.IsJoint)
        {
            // This is safe, because the joint configuration only commits after an entry of this leader's own term.
            Append(members.Current.LeaveJoint());
            return false;
        }

        if (_request is var (from, id)) from.Tell(new MembersChanged(id, server.Id, members.Index, members.Current));
        _request = null;
        return true;
    }

    /// <summary>Promotes a learner that has caught up to a voter.</summary>
    public void PromoteIfCaughtUp(PeerProgress follower)
    {
        if (follower.CatchUp is not { } catchUp) return;

        catchUp.OnMatched(follower.Match, server.State.Log.Last.Index, server.Now, server.Pace.Allowance);
        if (!catchUp.HasCaughtUp) return;

        // This is refused while another change is in progress. The next catch-up round tries again.
        TryChange([new MemberChange.SetRole(follower.Peer, MemberRole.Voter)]);
    }

    /// <summary>
    /// Records the disk of a member that answers for the first time. From then on the member is only trusted
    /// with this disk.
    /// </summary>
    public void NameDisk(MessageHeader header)
    {
        if (header.Disk == DiskId.Unknown || members.Current.Find(header.Sender) is not { } member) return;
        if (member.Disk != DiskId.Unknown || members.Index == LogIndex.Zero) return;

        // Possible during another change, because the voters remain the same.
        Append(members.Current.WithDisks(id => id == header.Sender ? header.Disk : DiskId.Unknown));
    }

    /// <summary>Call when the leadership ends. The next leader may still commit the change.</summary>
    public void Abandon()
    {
        if (_request is var (from, id)) from.Tell(new MembersNotChanged(id, null, "", server.View.Current));
        if (_held is var (change, sender))
            sender.Tell(new MembersNotChanged(change.Id, null, "", server.View.Current));
    }

    // An id that the request adds is no successor yet, or its repetition would remove the new server.
    private MemberChange[] ForPresentIds(IReadOnlyList<MemberChange> changes) => [.. changes.Select(change =>
    {
        var id = Generations.Resolve(change.Id, members.Current.Members.Select(member => member.Id));
        return changes.Any(other => other is MemberChange.Add && other.Id == id) ? change
            : change is MemberChange.Add add ? new MemberChange.Add(add.Member with { Id = id })
            : change with { Id = id };
    })];

    private bool IsOutvoted(ServerId id) => id == server.Id
        ? server.MachineHealth.Divergence is not null
        : followers.TryFind(id, out var follower) && follower.Replica == ReplicaState.Outvoted;

    private MembershipDecision Decide(IReadOnlyList<MemberChange> changes) => server.Rules.ChangeMembers(
        members.Current, members.IsCommitted, server.State.HasCommittedInTerm, changes);
}
