using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Membership;

/// <summary>
/// Remembers that a leader lacks entries which are committed here, as after a majority of the disks has lost
/// them. This server then drops that leader's messages, and its disk may have the only copy of those writes.
/// </summary>
internal sealed class ContradictedLog(ServerContext server)
{
    private (LogIndex Committed, Term Term, string Problem)? _found;

    /// <summary>The problem, until a leader shows that it has the entries, as by committing more.</summary>
    public string? Problem =>
        _found is var (committed, _, problem) && committed == server.State.CommitIndex ? problem : null;

    /// <summary>
    /// Whether no snapshot may replace the log. It may continue the contradicting leader's history, and does
    /// not show that. A log with entries of that leader's term is part of this history itself.
    /// </summary>
    public bool RefusesSnapshots => Problem is not null && _found!.Value.Term > server.State.Log.Last.Term;

    public void OnContradicted(MessageHeader leader) => _found = (
        server.State.CommitIndex,
        leader.Term,
        ServerProblems.IsContradicted(leader.Sender, leader.Term, server.State.CommitIndex));

    /// <summary>Call with each append that contradicts nothing.</summary>
    public void OnPlausible(AppendEntries append)
    {
        if (RefusesSnapshots && append.Header.Term >= server.State.Term
            && append.OutlinedTermAt(server.State.CommitIndex) is { } term
            && server.State.Log.Terms.Holds(new EntryId(term, server.State.CommitIndex)))
            _found = null;
    }
}
