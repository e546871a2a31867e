using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;
using RaftAkka.Settings;

namespace RaftAkka.Server.Membership;

/// <summary>
/// A server between its restore from a backup target and the founding of its cluster. It may have the name of
/// the old cluster, and its log has that cluster's terms and indexes. So an old leader would take it for a
/// follower, and hand it the very entries that the restore has left out.
/// </summary>
internal sealed class RestoredStart(ServerContext server, Members members)
{
    private (string Address, TimeSpan At)? _oldServer;

    /// <summary>
    /// Whether the server does what <c>init</c> does, because the restore was the operator's decision. Never
    /// from DNS records: two restored servers that each see only a part of them would found two clusters.
    /// </summary>
    public bool FoundsByItself => IsAwaitingCluster && server.Settings.Servers.Count > 0
        && new ServerList(server.Settings.Servers).DnsNames.Count == 0;

    /// <summary>The server of the old cluster that is in the way, in sentences; null if there is none.</summary>
    public string? Problem =>
        IsAwaitingCluster && _oldServer is var (address, at)
        && server.Now - at < 10 * server.Settings.ElectionTimeoutMax
            ? RestoreTexts.OldClusterRuns(address)
            : null;

    private bool IsAwaitingCluster => server.State.Restored is not null && members.Index == LogIndex.Zero;

    /// <summary>Whether a message is of an old cluster. Later, the new founding id keeps such messages out.</summary>
    public bool Ignores(MessageHeader header, IActorRef from)
    {
        if (server.State.Restored is not { } note || server.View.Founding != FoundingId.None) return false;
        if (header.Cluster != server.Settings.Cluster || !note.Earlier.Contains(header.Founding)) return false;

        _oldServer = (ServerEvents.Printable(from.Path.Address), server.Now);
        return true;
    }
}
