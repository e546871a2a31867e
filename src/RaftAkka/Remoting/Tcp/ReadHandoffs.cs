using Akka.Actor;

namespace RaftAkka.Tcp;

/// <summary>
/// When a second connection arrives from a peer, Akka.Remote reads from that one, and discards the messages on the first. It does not
/// resume reading if the second one closes, for example because the peer gave it up during a slow handshake. Heartbeats would keep the
/// first one open, so all further messages from the peer would be lost. This class finds such connections. Thread-safe.
/// </summary>
internal sealed class ReadHandoffs
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Address, List<Link>> _byPeer = [];
    private long _clock;

    /// <summary>The number of peers with a connection.</summary>
    public int Peers
    {
        get
        {
            lock (_gate) return _byPeer.Count;
        }
    }

    /// <summary>Call before dialing a peer, and when the handshake of an incoming connection is accepted.</summary>
    /// <param name="peer">The other system.</param>
    /// <param name="isIncoming">Whether the peer has opened the connection.</param>
    /// <param name="isToClient">Whether this is a server's dial of a client.</param>
    public Link Add(Address peer, bool isIncoming, bool isToClient = false)
    {
        lock (_gate)
        {
            // Akka dials "tcp", and handshakes say "akka.tcp".
            var link = new Link(peer.WithProtocol("tcp"), isIncoming, ++_clock) { IsToClient = isToClient };
            if (!_byPeer.TryGetValue(link.Peer, out var links)) _byPeer.Add(link.Peer, links = []);
            links.Add(link);
            return link;
        }
    }

    /// <summary>Sets the action that closes a link's connection, and runs it if the link was superseded meanwhile.</summary>
    public void Attach(Link link, Action close)
    {
        lock (_gate)
        {
            link.Close = close;
            if (!link.IsRemoved) return;
        }

        close();
    }

    /// <summary>Call when Akka gives up a connection, which may stay open for a while.</summary>
    public void OnDisassociated(Link link)
    {
        lock (_gate) link.Until = ++_clock;
    }

    /// <summary>Call when a connection has closed, or a dial has failed. Closes those that Akka may no longer read because of it.</summary>
    /// <param name="link">The connection's link.</param>
    /// <param name="wasUsed">Whether the peer has sent a message on it.</param>
    public void Remove(Link link, bool wasUsed)
    {
        Action?[] closes;
        lock (_gate)
        {
            if (link.IsRemoved) return;

            var links = _byPeer[link.Peer];
            foreach (var other in links) other.IsRemoved = other == link || MaySupersede(link, other, wasUsed);
            closes = [.. links.Where(other => other.IsRemoved && other != link).Select(other => other.Close)];
            links.RemoveAll(other => other.IsRemoved);
            if (links.Count == 0) _byPeer.Remove(link.Peer);
        }

        foreach (var close in closes) close?.Invoke();
    }

    private static bool MaySupersede(Link closed, Link other, bool wasUsed)
    {
        // Akka dials a connected client if it only reads that connection, because an earlier one looked open
        // when it arrived. If the client cannot be dialed, it gets answers only after it has connected again.
        if (!closed.IsIncoming) return closed.IsToClient && !wasUsed && other.Since < closed.Since;
        if (!other.IsIncoming) return closed.Until is null || other.Since < closed.Until;

        // An abandoned handshake and its successor can arrive together, and reach Akka in either order.
        return other.Since < closed.Since || (!wasUsed && closed.Until is null);
    }

    /// <summary>A connection, or a dial in progress. Its times are counts of events, and the owner's lock guards it.</summary>
    internal sealed class Link(Address peer, bool isIncoming, long since)
    {
        public Address Peer => peer;

        public bool IsIncoming => isIncoming;

        public long Since => since;

        public bool IsToClient { get; init; }

        public long? Until { get; set; }

        public bool IsRemoved { get; set; }

        public Action? Close { get; set; }
    }
}
