using Akka.Actor;
using Akka.Remote.Transport;

namespace RaftAkka.Tcp;

/// <content>
/// When a second connection arrives from a peer, Akka.Remote reads from that one, and discards the messages on the first. It does not
/// resume reading if the second one closes, for example because the peer gave it up during a slow handshake. Heartbeats would keep the
/// first one open, so all further messages from the peer would be lost.
/// </content>
internal sealed partial class TcpConnection
{
    private static long _handoffs;

    // The order in which incoming connections took over the reading; zero for all others.
    private long _handoff;

    private Address? Peer => IsIncoming ? (_handoff > 0 ? Origin : null) : RemoteAddress;

    /// <summary>Call when this connection has closed. Closes those that Akka no longer reads because of it.</summary>
    public void CloseSuperseded(IEnumerable<TcpConnection> open)
    {
        if (!IsIncoming || Peer is not { } peer) return;

        // The oldest first, so that these calls do not nest.
        var superseded = open.Where(other => other._handoff < _handoff && other.IsWith(peer)).OrderBy(other => other._handoff);
        foreach (var other in superseded) other.Close(other.IsPeerStateObsolete ? DisassociateInfo.Shutdown : DisassociateInfo.Unknown);
    }

    private void TakeOverReading() => _handoff = Interlocked.Increment(ref _handoffs);

    private bool IsWith(Address peer) => Peer is { } own && own.Port == peer.Port && own.Host == peer.Host && own.System == peer.System;
}
