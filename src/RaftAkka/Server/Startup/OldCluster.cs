using Akka.Actor;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Startup;

/// <summary>
/// The cluster whose backups a server has restored. Until the new cluster is founded, the server may have the
/// old one's name, and its log has the old terms and indexes. So an old leader would take it for a follower,
/// and hand it the very entries that the restore has left out.
/// </summary>
internal sealed class OldCluster(ServerContext server)
{
    private (string Address, TimeSpan At)? _last;

    /// <summary>The address from which that cluster has just written; null if it has not.</summary>
    public string? Sender =>
        _last is var (address, at) && server.Now - at < 10 * server.Settings.ElectionTimeoutMax
            ? address
            : null;

    /// <summary>
    /// Whether a message is of an old cluster. Later, the new founding id keeps such messages out.
    /// </summary>
    public bool HasSent(MessageHeader header, IActorRef from)
    {
        if (server.State.Restored is not { } note || server.View.Founding != FoundingId.None) return false;
        if (header.Cluster != server.Settings.Cluster || !note.Earlier.Contains(header.Founding))
            return false;

        _last = (ServerEvents.Printable(from.Path.Address), server.Now);
        return true;
    }
}
