using Akka.Actor;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Admission;

/// <summary>
/// Checks that a message comes from a member, from the member's address and with its disk. A removed server,
/// or one with another disk, is told why it is refused.
/// </summary>
internal sealed class SenderCheck(
    ServerContext server, Members members, DiskIdentity identity, TrustedPeers trusted, MemberInquiry inquiry)
{
    private readonly RateLimit _notices = new(20, TimeSpan.FromSeconds(1), () => server.Now);

    /// <param name="message">The message.</param>
    /// <param name="from">Its sender.</param>
    /// <param name="hasOtherLeader">Whether this server leads, or hears another leader.</param>
    public bool IsFromMember(IPeerMessage message, IActorRef from, bool hasOtherLeader)
    {
        var (header, address) = (message.Header, from.Path.Address);
        if (identity.IsRefused && message is not AskConfiguration
            && !(trusted.Knows(header.Sender, from) && identity.TryWithdrawRemoval(message)))
            return false;
        if (trusted.AnswersExpireAt is { } end && server.Now >= end) trusted.ForgetAnswers();

        if (!IsOfThisCluster(header, address)) return false;

        // A message with this server's own id comes from a second process with that id.
        if (header.Sender == server.Id)
        {
            server.Events.IgnoresStranger(header, address);
            return false;
        }

        if (IsFromRemoved(message, from) || IsFromOtherSide(message, from, hasOtherLeader)) return false;
        if (!trusted.Knows(header.Sender, from) && !IsLeaderThatLeft(header, from))
        {
            OnUnknown(header, address);
            return false;
        }

        if (!IsFromItsDisk(message)) return false;

        // A notice answers any address, also that of a copy.
        if (message is not RemovalNotice) members.OnHeard(header.Sender, from);
        return true;
    }

    public bool IsOfThisCluster(MessageHeader header, Address from)
    {
        if (header.Cluster != server.Settings.Cluster || header.Group != server.Settings.Group)
            server.Events.IgnoresStranger(header, from);
        else if (header.Founding.Contradicts(server.View.Founding))
            server.Events.IgnoresOtherFounding(header, from, server.View.Founding);
        else return true;
        return false;
    }

    private bool IsLeader(MessageHeader header) =>
        header.Term == server.State.Term && header.Sender == server.View.Current.Leader;

    // A leader that has committed its own removal is accepted until there is another leader.
    private bool IsLeaderThatLeft(MessageHeader header, IActorRef from) =>
        IsLeader(header) && trusted.Knew(header.Sender, from);

    private void OnUnknown(MessageHeader header, Address from)
    {
        // A server without members is looking for them, and says so.
        if (!members.Current.IsEmpty || server.Parts.Start.Discover is null || server.Settings.Joins)
            server.Events.IgnoresUnknown(header, from);
        identity.OnUnknownAddress(header, from);
        inquiry.AskIfDue();
    }

    /// <summary>
    /// Whether a message comes from the sender's known disk. If not, the sender is told why it is refused.
    /// </summary>
    private bool IsFromItsDisk(IPeerMessage message)
    {
        var header = message.Header;
        var known = identity.DiskOf(header.Sender);
        if (known == DiskId.Unknown || server.Rules.IsDisk(known, header.Disk)) return true;

        // An uncommitted configuration may be replaced, possibly by this sender, so accept its requests.
        if (!members.IsCommitted)
            return message is AppendEntries or InstallSnapshot or RequestVote or RequestPreVote;

        server.Events.RefusesDisk(header, known);
        if (message is not DiskRefused)
            server.Tell(header.Sender, new DiskRefused(server.Header, header.Disk)
            {
                IsRolledBack = known == DiskId.RolledBack,
                View = server.View.Current,
            });
        return false;
    }

    /// <summary>
    /// Whether a message comes from a removed server. Such a server may not know of its removal, so it gets a
    /// notice. Its messages are accepted until the removal is committed. A leader that has committed its own
    /// removal is accepted until there is another leader.
    /// </summary>
    private bool IsFromRemoved(IPeerMessage message, IActorRef from)
    {
        var header = message.Header;
        if (!members.Current.Removed.Contains(header.Sender) || IsLeader(header)) return false;

        // The only voter commits the removal by itself. An old majority must not replace its log before that.
        if (!members.IsRemovalCommitted(header.Sender)) return IsOnlyVoter;

        if (message is AppendEntries append) identity.Split.OnRemovedLeader(append);

        // Only an append can show a split, so a leader is not stopped before its next heartbeat.
        if (message is not (InstallSnapshot or AskDigest or DigestVerdict))
            SendNotice(message, from, RecoveryMark.None);
        return true;
    }

    /// <summary>
    /// Whether a message comes from a leader that is no member, and may lead a second cluster. It must not
    /// replace the log, even if it is a successor at a trusted address. If it is the rightful one, this side
    /// soon has no leader, and then accepts it.
    /// </summary>
    private bool IsFromOtherSide(IPeerMessage message, IActorRef from, bool hasOtherLeader)
    {
        var (header, own) = (message.Header, members.Current);
        if (message is not (AppendEntries or InstallSnapshot or RequestPreVote)) return false;
        if (own.IsEmpty || own.Find(header.Sender) is not null || own.Removed.Contains(header.Sender))
            return false;
        if (header.Founding == FoundingId.None || header.Founding != server.View.Founding) return false;
        if (!hasOtherLeader && !IsOnlyVoter) return false;

        // It may be the last server of an old majority, which would campaign for ever.
        if (message is RequestPreVote)
        {
            if (own.Recovery != RecoveryMark.None) SendNotice(message, from, own.Recovery);
            return false;
        }

        identity.Split.OnUnknownLeader(header.Sender);

        // The notice waits for the report, because a leader that has stopped shows no split any more.
        if (own.Recovery != RecoveryMark.None && identity.Split.Problem is not null)
            SendNotice(message, from, own.Recovery);
        OnUnknown(header, from.Path.Address);
        return true;
    }

    // No other server of this cluster can lead without the vote of its only voter.
    private bool IsOnlyVoter => identity.IsVoter && !members.OtherVoters.Any();

    // The server's current address is not known, so the answer goes to the sender's. As this could be
    // anyone, the number of answers is limited.
    private void SendNotice(IPeerMessage message, IActorRef from, RecoveryMark recovery)
    {
        if (message is RemovalNotice || !_notices.TryTake(null, out _)) return;

        var notice = new RemovalNotice(server.Header) { View = server.View.Current, Recovery = recovery };
        server.Parts.Peers.Answer(from, notice, server.Self);
    }
}
