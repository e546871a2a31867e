using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Peers;

/// <summary>The server tells its sessions that the members or the leader have changed.</summary>
internal sealed record ViewChanged(ClusterView View)
{
    /// <summary>Why the server cannot finish the writes that it has accepted; empty if it can.</summary>
    public string Obstacle { get; init; } = "";
}

/// <summary>
/// The transport reports a broken connection to a peer, which it does at once when the peer's process dies.
/// Only a hint: it may be wrong, late or missing.
/// </summary>
internal sealed record PeerConnectionLost(ServerId Peer);

/// <summary>The transport cannot connect to a peer. The reason is only for log lines.</summary>
internal sealed record PeerUnreachable(ServerId Peer, string Reason);
