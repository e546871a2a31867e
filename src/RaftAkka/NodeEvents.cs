using RaftAkka.Protocol;

namespace RaftAkka;

/// <summary>
/// Published on the event stream when a node has recovered its log and takes part in its group, or asks to be
/// admitted to it.
/// </summary>
/// <param name="Server">The node's server.</param>
public sealed record RaftNodeReady(ServerId Server);

/// <summary>
/// Published on the event stream when a node stops because of an error. Its data remains unchanged.
/// </summary>
/// <param name="Server">The node's server.</param>
/// <param name="Cause">The error, with a message for the operator.</param>
public sealed record RaftNodeFailed(ServerId Server, Exception Cause);

/// <summary>
/// Published on the event stream when a server learns of another leader, when it becomes the leader, and when
/// it no longer knows one. Its ids are those of the settings, also after a server has rejoined.
/// </summary>
/// <param name="Server">The server that publishes the event.</param>
/// <param name="Term">The server's term.</param>
/// <param name="Leader">The leader of this term; null if the server knows none.</param>
public sealed record RaftLeaderChanged(ServerId Server, Term Term, ServerId? Leader)
{
    /// <summary>
    /// Whether the server leads. It may learn late that another one does: to change anything outside the
    /// cluster, use a leader service or a fencing token.
    /// </summary>
    public bool IsLeader => Leader == Server;
}
