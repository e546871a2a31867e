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
    private (LogIndex Committed, string Problem)? _found;

    /// <summary>The problem, until a leader commits more, which shows that it has the entries.</summary>
    public string? Problem =>
        _found is var (committed, problem) && committed == server.State.CommitIndex ? problem : null;

    public void OnContradicted(MessageHeader leader) => _found = (
        server.State.CommitIndex,
        ServerProblems.IsContradicted(leader.Sender, leader.Term, server.State.CommitIndex));
}
