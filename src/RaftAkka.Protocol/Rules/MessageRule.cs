using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Protocol.Rules;

/// <summary>The receiver's state that a message must not contradict.</summary>
/// <param name="Self">The receiver.</param>
/// <param name="CurrentTerm">The receiver's term.</param>
/// <param name="Leader">The leader of that term, if the receiver knows it.</param>
/// <param name="Log">The receiver's log.</param>
/// <param name="Committed">The receiver's commit index.</param>
internal readonly record struct ReceiverState(
    ServerId Self, Term CurrentTerm, ServerId? Leader, LogTerms Log, LogIndex Committed);

/// <summary>
/// Detects impossible messages between servers: messages that contradict themselves, or the receiver's
/// certain knowledge. They come from a member with a bug or an incompatible version, or from another program
/// with its id. The receiver drops them, so that they affect neither its state nor its disk.
/// </summary>
internal static class MessageRule
{
    /// <summary>Why a message is impossible; null if it is possible.</summary>
    public static string? Problem(IPeerMessage message, in ReceiverState receiver)
    {
        ArgumentNullException.ThrowIfNull(message);
        return OfTerm(message.Header.Term, receiver) ?? message switch
        {
            AppendEntries append => OfAppend(append, receiver),
            AppendAccepted accepted => OfAccepted(accepted, receiver),
            AppendRejected rejected => OfRejected(rejected, receiver),
            InstallSnapshot install => OfInstall(install, receiver),
            SnapshotChunkStored stored => OfLast(stored.Last, stored.Header.Term),
            RequestVote request => OfVote(request),
            RequestPreVote request => OfPreVote(request, receiver),
            PreVoteReply reply => OfTerm(reply.ProposedTerm, receiver),
            TimeoutNow or AskDigest or DigestVerdict => OfLeader(message, receiver),
            ReadIndexReply reply => OfReadIndex(reply, receiver),
            ConfigurationReply reply => OfConfiguration(reply),
            RemovalNotice notice => OfRemoval(notice, receiver),
            // VoteReply, AskReadIndex, ReadIndexRefused, AskConfiguration, DigestReply and DiskRefused.
            _ => null,
        };
    }

    /// <summary>Whether a message shows a leader whose log differs from the entries that are committed here.</summary>
    internal static bool ContradictsCommitted(IPeerMessage message, in ReceiverState receiver)
    {
        if (message.Header.Term < receiver.CurrentTerm || message is not (AppendEntries or InstallSnapshot))
            return false;

        // A second leader of the same term has different entries with the same ids, so it contradicts any
        // entry that was committed here in that term.
        if (OfLeader(message, receiver) is not null)
            return receiver.Log.TermAt(receiver.Committed) == message.Header.Term;
        return message is AppendEntries append
            ? Contradiction(append, receiver)?.Index > LogIndex.Zero
            : !IsInOrder(((InstallSnapshot)message).Last, receiver);
    }

    private static string? OfTerm(Term term, in ReceiverState receiver)
    {
        if (Headroom.IsPossibleAfter(receiver.CurrentTerm, term)) return null;
        return receiver.CurrentTerm == Term.Zero || !Headroom.IsPossible(term)
            ? $"no cluster can reach term {term} (if all of its servers are in such a term, restore a backup)"
            : $"its term {term} is more than 2^32 elections after this server's term {receiver.CurrentTerm}";
    }

    // §5.2: at most one server leads a term.
    private static string? OfLeader(IPeerMessage message, in ReceiverState receiver) =>
        message.Header.Term == receiver.CurrentTerm && receiver.Leader is { } leader && leader != message.Header.Sender
            ? $"only the leader of term {receiver.CurrentTerm} sends it, which is {leader}"
            : null;

    private static string? OfAppend(AppendEntries append, in ReceiverState receiver)
    {
        if (OfLeader(append, receiver) is { } twoLeaders) return twoLeaders;
        if (!Headroom.IsPossible(append.Previous) || append.Previous.Term > append.Header.Term)
            return $"no log of term {append.Header.Term} has an entry {append.Previous}";

        var entries = append.Entries;
        if (!entries.IsEmpty)
        {
            if (entries.First.Index != append.Previous.Index.Next || entries.First.Term < append.Previous.Term)
                return $"its entries {entries} do not follow entry {append.Previous}";
            if (entries.First.Term == Term.Zero || !Headroom.IsPossible(entries.Last.Id) || entries.Last.Term > append.Header.Term)
                return $"a leader of term {append.Header.Term} has no entries {entries}";
        }

        if (append.Header.Term < receiver.CurrentTerm) return null;   // The role will reject its old term.
        if (Contradiction(append, receiver) is { } known) return $"it contradicts entry {known}, which is committed here";

        foreach (var entry in entries)
            if (EntryRule.Problem(entry) is { } problem) return problem;
        return null;
    }

    // §5.4, Leader Completeness: every leader of this term or a later one has the entries that are committed here.
    private static EntryId? Contradiction(AppendEntries append, in ReceiverState receiver)
    {
        var log = receiver.Log;
        if (append.OutlinedTermAt(receiver.Committed) is { } term
            && Differs(log, new EntryId(term, receiver.Committed)) is { } last)
            return last;
        if (append.Previous.Index > receiver.Committed) return null;
        if (Differs(log, append.Previous) is { } before) return before;

        foreach (var entry in append.Entries)
        {
            if (entry.Index > receiver.Committed) break;
            if (Differs(log, entry.Id) is { } differs) return differs;
        }

        return null;
    }

    // The log no longer knows the terms before its base, but none of them is later than that of the base.
    private static EntryId? Differs(LogTerms log, EntryId id)
    {
        if (log.TermAt(id.Index) is { } term) return term != id.Term ? new EntryId(term, id.Index) : null;
        return id.Index < log.Base.Index && id.Term > log.Base.Term ? log.Base : null;
    }

    private static string? OfAccepted(AppendAccepted accepted, in ReceiverState receiver) =>
        IsToLeader(accepted, receiver) && accepted.Matched > receiver.Log.Last.Index
            ? $"it accepts entry {accepted.Matched}, but the last one is {receiver.Log.Last}"
            : null;

    private static string? OfRejected(AppendRejected rejected, in ReceiverState receiver)
    {
        if (!Headroom.IsPossible(rejected.Rejected) || rejected.Conflict.Index > rejected.Rejected.Index)
            return $"it rejects entry {rejected.Rejected} because of the later entry {rejected.Conflict}";
        return IsToLeader(rejected, receiver) && rejected.Rejected.Index > receiver.Log.Last.Index
            ? $"it rejects entry {rejected.Rejected}, but the last one is {receiver.Log.Last}"
            : null;
    }

    private static bool IsToLeader(IPeerMessage message, in ReceiverState receiver) =>
        receiver.Leader == receiver.Self && message.Header.Term == receiver.CurrentTerm;

    private static string? OfInstall(InstallSnapshot install, in ReceiverState receiver)
    {
        if ((OfLeader(install, receiver) ?? OfLast(install.Last, install.Header.Term)) is { } problem) return problem;
        if (install.Last.Index.Value > Headroom.SnapshotIndexMax) return $"no snapshot can reach entry {install.Last}";
        if (install.Chunk.Length is 0 or > InstallSnapshot.ChunkBytesMax || install.Offset < 0
            || install.Offset > install.Bytes - install.Chunk.Length)
            return $"the chunk of {install.Chunk.Length} bytes at {install.Offset} does not fit a file of {install.Bytes} bytes";
        if (install.Header.Term < receiver.CurrentTerm) return null;   // The role will reject its old term.

        return IsInOrder(install.Last, receiver)
            ? null
            : $"its snapshot of entry {install.Last} contradicts the entries that are committed here";
    }

    // Terms never decrease in a log, and the leader has the entries that are committed here.
    private static bool IsInOrder(EntryId snapshot, in ReceiverState receiver)
    {
        var committed = receiver.Log.TermAt(receiver.Committed) ?? Term.Zero;
        return snapshot.Index > receiver.Committed ? snapshot.Term >= committed
            : receiver.Log.TermAt(snapshot.Index) is { } term ? snapshot.Term == term
            : snapshot.Term <= committed;
    }

    private static string? OfLast(EntryId last, Term term) =>
        Headroom.IsPossible(last) && last.Index > LogIndex.Zero && last.Term <= term
            ? null
            : $"a log of term {term} has no snapshot of entry {last}";

    private static string? OfVote(RequestVote request) =>
        Headroom.IsPossible(request.LastLog) && request.LastLog.Term < request.Header.Term
            ? null
            : $"a candidate of term {request.Header.Term} has no last entry {request.LastLog}";

    private static string? OfPreVote(RequestPreVote request, in ReceiverState receiver)
    {
        if (OfTerm(request.ProposedTerm, receiver) is { } term) return term;
        if (request.ProposedTerm <= request.Header.Term) return $"it proposes term {request.ProposedTerm} in term "
            + $"{request.Header.Term}";
        return Headroom.IsPossible(request.LastLog) && request.LastLog.Term <= request.Header.Term
            ? null
            : $"a server in term {request.Header.Term} has no last entry {request.LastLog}";
    }

    private static string? OfReadIndex(ReadIndexReply reply, in ReceiverState receiver) =>
        OfLeader(reply, receiver)
        ?? (reply.Index.Value > Headroom.IndexMax ? $"no log is committed up to entry {reply.Index}" : null);

    private static string? OfRemoval(RemovalNotice notice, in ReceiverState receiver) =>
        notice.View?.Roster.Select(member => member.Server).Contains(receiver.Self) == true
            ? $"its members include {receiver.Self}"
            : null;

    private static string? OfConfiguration(ConfigurationReply reply) =>
        reply.Index.Value is < 1 or > Headroom.IndexMax || reply.Members.IsEmpty
            ? $"no log has this configuration in entry {reply.Index}"
            : null;
}
