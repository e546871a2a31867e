using Akka.Actor;
using Google.Protobuf;

namespace RaftAkka.Tcp;

/// <summary>
/// The latest handshake of each peer that has <see cref="LastingAssociations"/>, for as long as that
/// incarnation may come back. Thread-safe.
/// </summary>
/// <param name="outageMax">How long all dials to a peer may fail before it is forgotten.</param>
/// <param name="clock">A monotonic clock.</param>
internal sealed class LastingPeers(TimeSpan outageMax, Func<TimeSpan> clock)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Address, Peer> _peers = [];

    /// <returns>The peer's last handshake; null if Akka should see a failed dial to this peer.</returns>
    public ByteString? HandshakeOf(Address peer)
    {
        lock (_gate) return Find(peer) is { } known && !IsOverdue(known) ? known.Handshake : null;
    }

    /// <summary>Call with each handshake that arrives, before Akka gets it.</summary>
    public void OnHandshake(Address peer, ByteString handshake)
    {
        var read = ControlFrame.Read(handshake);
        lock (_gate)
        {
            foreach (var (address, known) in _peers)
                if (IsOverdue(known)) _peers.Remove(address);

            // Copy the frame, because it may be a slice of a large buffer.
            if (read.IsLasting) _peers[KeyOf(peer)] = new Peer(ByteString.CopyFrom(handshake.Span), read.Uid);
            else _peers.Remove(KeyOf(peer));
        }
    }

    /// <returns>Whether this is the first dial since the peer's last handshake.</returns>
    public bool OnDial(Address peer)
    {
        lock (_gate)
        {
            if (Find(peer) is not { DialedSince: null } known) return false;

            known.DialedSince = clock();
            return true;
        }
    }

    /// <summary>Call when an incarnation has shut down, or one end has quarantined the other.</summary>
    public void Forget(Address peer, ulong uid)
    {
        lock (_gate)
            if (Find(peer)?.Uid == uid) _peers.Remove(KeyOf(peer));
    }

    // Normalizes the protocol: Akka dials "tcp", but handshakes say "akka.tcp".
    private static Address KeyOf(Address peer) => peer.WithProtocol("tcp");

    private Peer? Find(Address peer) => _peers.GetValueOrDefault(KeyOf(peer));

    private bool IsOverdue(Peer peer) => clock() - peer.DialedSince >= outageMax;

    private sealed record Peer(ByteString Handshake, ulong Uid)
    {
        public TimeSpan? DialedSince { get; set; }
    }
}
