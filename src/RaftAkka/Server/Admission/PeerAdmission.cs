using Akka.Actor;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Roles;

namespace RaftAkka.Server.Admission;

/// <summary>What becomes of a message from another server.</summary>
internal enum PeerVerdict
{
    /// <summary>The server acts as if the message were lost.</summary>
    Dropped,

    /// <summary>The message is subject to the rule for terms, and then goes to the role.</summary>
    Admitted,

    /// <summary>
    /// The message is about who belongs to the cluster. Its term is ignored, because one of the two servers
    /// may be no member.
    /// </summary>
    AdmittedInAnyTerm,
}

/// <summary>
/// Decides whether a message from another server is admitted. Raft assumes that every message comes from a
/// correct member. Real servers also hear other clusters, removed members, and copies of a disk.
/// </summary>
internal sealed class PeerAdmission(RoleContext context)
{
    private readonly ContentCheck _content = new(context.Server, context.Members, context.Identity);
    private readonly SenderCheck _sender =
        new(context.Server, context.Members, context.Identity, context.Trusted, context.Inquiry);

    public PeerVerdict Decide(IPeerMessage message, IActorRef from, Role role)
    {
        var header = message.Header;
        if (context.Starter.OldCluster.HasSent(header, from)) return PeerVerdict.Dropped;

        // Even a message that is dropped below tells an empty server that its cluster exists.
        context.Starter.Founding.OnMessage(header, from);

        // A server that joins is no member yet, and may have no log to recover.
        if (message is AskToJoin or JoinAnswer)
            return _sender.IsOfThisCluster(header, from.Path.Address)
                ? PeerVerdict.AdmittedInAnyTerm
                : PeerVerdict.Dropped;

        if (!role.HearsPeers) return PeerVerdict.Dropped;
        if (!_sender.IsFromMember(message, from, HasOtherLeader(header, role))) return PeerVerdict.Dropped;
        if (!_content.IsPlausible(message, from)) return PeerVerdict.Dropped;

        // This stops a server of the wrong kind before it acts on the message.
        context.Kinds.OnHeard(header);

        return message switch
        {
            RemovalNotice or DiskRefused => DecideRefusal(message, from, role),
            AskConfiguration or ConfigurationReply => PeerVerdict.AdmittedInAnyTerm,
            _ => PeerVerdict.Admitted,
        };
    }

    // One faulty member must not shut out a server that works. A removed server soon has no live leader any
    // more, and gets the notice again when it asks for votes.
    private PeerVerdict DecideRefusal(IPeerMessage refusal, IActorRef from, Role role)
    {
        if (!HasOtherLeader(refusal.Header, role) || EndsOldMajority(refusal))
            return PeerVerdict.AdmittedInAnyTerm;

        // A leader that has removed itself leads until it hears of the next one, and gets notices meanwhile.
        // They agree with its own log.
        if (refusal is RemovalNotice && context.Members.Current.Removed.Contains(context.Server.Id))
            return PeerVerdict.Dropped;

        var leader = context.Server.View.Current.Leader;
        context.Server.Events.IgnoresInvalid(
            refusal, from.Path.Address, $"{leader} leads, and still counts this server as a member");
        return PeerVerdict.Dropped;
    }

    // Whether this server leads, or hears a leader that is not the sender.
    private bool HasOtherLeader(MessageHeader header, Role role) =>
        context.Server.View.Current.Leader != header.Sender && role.RefusesElections;

    // The live leader may be that of an old majority, which a recovery has removed as a whole.
    private bool EndsOldMajority(IPeerMessage message) =>
        message is RemovalNotice notice && SplitWatch.LeavesOutMajority(notice, context.Members.Current);
}
