using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server;

/// <summary>
/// Decides which messages from other servers reach a role. A message is accepted if it comes from a member,
/// from the member's address and with its disk, and if it is plausible. All other messages are dropped and
/// only cause a warning.
/// </summary>
internal sealed class PeerAdmission(ServerContext server, Members members, DiskIdentity identity, TrustedPeers trusted)
{
    private readonly RateLimit _notices = new(20, TimeSpan.FromSeconds(1), () => server.Now);
    private TimeSpan _nextAsk = TimeSpan.MinValue;   // Until then, answers to the last request count.

    /// <param name="message">The message.</param>
    /// <param name="from">Its sender.</param>
    /// <param name="hasOtherLeader">Whether this server leads, or hears another leader than the sender.</param>
    public bool Admits(IPeerMessage message, IActorRef from, bool hasOtherLeader)
    {
        var (header, address) = (message.Header, from.Path.Address);
        if (identity.IsRefused && message is not AskConfiguration
            && !(trusted.Knows(header.Sender, from) && identity.TryWithdrawRemoval(message)))
            return false;
        if (trusted.AnswersExpireAt is { } end && server.Now >= end) trusted.ForgetAnswers();

        if (!IsOfThisCluster(header, address)) return false;

        // A message with this server's own id comes from a second process that was started with the same id.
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
        var problem = server.Rules.Problem(message, Receiver)
            ?? ProblemOfMembers(message) ?? ProblemOfSnapshot(message) ?? ProblemOfNotice(message);
        if (problem is null)
        {
            if (message is AppendEntries append) identity.Contradiction.OnPlausible(append);
            return true;
        }

        if (MessageRule.ContradictsCommitted(message, Receiver))
        {
            identity.Contradiction.OnContradicted(header);
            problem += " (keep this server's disk, and see 'raftakka status')";
        }

        server.Events.IgnoresInvalid(message, address, problem);
        return false;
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

    // A removed server may also ask and answer, because its last configuration may help the other one.
    public void OnAskConfiguration(AskConfiguration ask)
    {
        if (members.Index <= ask.Index || members.Current.IsEmpty) return;
        server.Tell(
            ask.Header.Sender, new ConfigurationReply(server.Header, members.Index, members.Current.WithRemovedAtMost(0)));
    }

    public void OnConfigurationReply(ConfigurationReply reply)
    {
        if (server.Now < _nextAsk && reply.Index > members.KnownIndex && trusted.Vouch(reply, server.Now))
            server.Events.LearnsOfPeers(reply);
    }

    private ReceiverState Receiver => new(
        server.Id, server.State.Term, server.View.LeaderOf(server.State.Term), server.State.Log.Terms, server.State.CommitIndex);

    private bool IsLeader(MessageHeader header) =>
        header.Term == server.State.Term && header.Sender == server.View.Current.Leader;

    // A leader that has committed its own removal is accepted until there is another leader.
    private bool IsLeaderThatLeft(MessageHeader header, IActorRef from) => IsLeader(header) && trusted.Knew(header.Sender, from);

    // This server may have been down while members changed or moved. It asks the servers that it trusts,
    // because the sender's own claim proves nothing. A leader already knows the members.
    private void OnUnknown(MessageHeader header, Address from)
    {
        // A server without members is looking for them, and says so.
        if (!members.Current.IsEmpty || server.Parts.Start.Discover is null || server.Settings.Joins)
            server.Events.IgnoresUnknown(header, from);
        identity.OnUnknownAddress(header, from);
        if (server.View.Current.Leader == server.Id || server.Now < _nextAsk) return;

        _nextAsk = server.Now + server.Settings.ElectionTimeoutMin;
        foreach (var peer in trusted.All) server.Tell(peer, new AskConfiguration(server.Header, members.KnownIndex));
    }

    /// <summary>
    /// Whether a message comes from the sender's known disk. If not, the sender is told why it is refused.
    /// </summary>
    private bool IsFromItsDisk(IPeerMessage message)
    {
        var header = message.Header;
        var known = identity.DiskOf(header.Sender);
        if (known == DiskId.Unknown || server.Rules.IsDisk(known, header.Disk)) return true;

        // An uncommitted configuration may be replaced, possibly by this sender if it leads, so accept its requests.
        if (!members.IsCommitted) return message is AppendEntries or InstallSnapshot or RequestVote or RequestPreVote;

        server.Events.RefusesDisk(header, known);
        if (message is not DiskRefused)
            server.Tell(header.Sender, new DiskRefused(server.Header, header.Disk)
            {
                IsRolledBack = known == DiskId.RolledBack, View = server.View.Current,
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
        if (message is not (InstallSnapshot or AskDigest or DigestVerdict)) SendNotice(message, from, RecoveryMark.None);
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
        if (own.IsEmpty || own.Find(header.Sender) is not null || own.Removed.Contains(header.Sender)) return false;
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

    // A server that is joining lacks the recovery only because it lacks the log.
    private string? ProblemOfNotice(IPeerMessage message) =>
        message is RemovalNotice { Recovery: var recovery } && recovery != RecoveryMark.None
        && !(recovery.IsLaterThan(members.Current.Recovery) && members.Index > LogIndex.Zero
            && members.Current.IsVoter(server.Id))
            ? $"it concerns the voters from before the forced recovery of term {recovery.Term}, and this server is none"
            : null;

    private string? ProblemOfSnapshot(IPeerMessage message) =>
        message is InstallSnapshot && identity.Contradiction.RefusesSnapshots
            ? "its snapshot may lack writes that are committed here, and that a leader has contradicted "
                + "(keep this server's disk, and see 'raftakka status')"
            : null;

    /// <summary>
    /// Why the configurations among the entries are impossible after the one before them; null if they are
    /// possible.
    /// </summary>
    private string? ProblemOfMembers(IPeerMessage message)
    {
        if (message is not AppendEntries { Entries.IsEmpty: false } append || append.Header.Term < server.State.Term) return null;

        // All logs agree up to the base, and this one no longer has the terms before it.
        var (terms, @base) = (server.State.Log.Terms, server.State.Log.Base.Index);
        // The role will reject it as a gap.
        if (append.Previous.Index > @base && !terms.Holds(append.Previous)) return null;

        Configuration? before = null;
        var matched = LogIndex.Max(append.Previous.Index, @base);   // Later entries of this log are replaced.
        foreach (var entry in append.Entries)
        {
            if (entry.Index <= @base) continue;
            if (terms.Holds(entry.Id))
            {
                matched = entry.Index;
                continue;
            }

            if (entry.Kind != EntryKind.Configuration) continue;

            var next = Members.Decode(entry.Index, entry.Payload.Span);
            if ((before ?? members.At(matched)) is { } earlier && !next.CanFollow(earlier))
                return $"entry {entry.Id} has the members {next}, without a server that was never removed";
            before = next;
        }

        return null;
    }
}
