using Akka.Actor;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Startup;

/// <summary>
/// Detects messages from the cluster whose backups this server has restored. Until the new cluster is
/// bootstrapped, the server may have the old cluster's name, and its log has the old terms and indexes. So an
/// old leader would treat it as a follower, and send it the very entries that the restore has left out.
/// </summary>
internal sealed class OldCluster(ServerContext server)
{
    private (string Address, TimeSpan At)? _last;

    /// <summary>The address from which the old cluster has recently sent a message; null if none.</summary>
    public string? Sender =>
        _last is var (address, at) && server.Now - at < 10 * server.Settings.ElectionTimeoutMax
            ? address
            : null;

    /// <summary>
    /// Whether a message comes from an old cluster. After the bootstrap, the new founding id keeps such
    /// messages out instead.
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
