using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Admission;

/// <summary>Checks that a correct member could have sent a message, and warns if not.</summary>
internal sealed class ContentCheck(ServerContext server, Members members, DiskIdentity identity)
{
    private ReceiverState Receiver => new(
        server.Id, server.State.Term, server.View.LeaderOf(server.State.Term), server.State.Log.Terms,
        server.State.CommitIndex);

    public bool IsPlausible(IPeerMessage message, IActorRef from)
    {
        var problem = server.Rules.Problem(message, Receiver)
            ?? ProblemOfMembers(message) ?? ProblemOfSnapshot(message) ?? ProblemOfNotice(message);
        if (problem is null)
        {
            if (message is AppendEntries append) identity.Contradiction.OnPlausible(append);
            return true;
        }

        if (MessageRule.ContradictsCommitted(message, Receiver))
        {
            identity.Contradiction.OnContradicted(message.Header);
            problem += " (keep this server's disk, and see 'raftakka status')";
        }

        server.Events.IgnoresInvalid(message, from.Path.Address, problem);
        return false;
    }

    // A server that is joining lacks the recovery only because it lacks the log.
    private string? ProblemOfNotice(IPeerMessage message) =>
        message is RemovalNotice { Recovery: var recovery } && recovery != RecoveryMark.None
        && !(recovery.IsLaterThan(members.Current.Recovery) && members.Index > LogIndex.Zero
            && members.Current.IsVoter(server.Id))
            ? $"it concerns the voters from before the forced recovery of term {recovery.Term}, "
                + "and this server is none"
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
        if (message is not AppendEntries { Entries.IsEmpty: false } append) return null;
        if (append.Header.Term < server.State.Term) return null;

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
