using System.Net;

namespace RaftAkka.Tcp;

/// <summary>
/// Limits the number of incoming connections: in total, per host, per certificate, and without a handshake. Thread-safe.
/// </summary>
internal sealed class ConnectionLimits(int connectionsMax, int perHostMax, int handshakesMax)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, int> _byHost = [];
    private readonly Dictionary<IPAddress, int> _handshakesByHost = [];
    private readonly Dictionary<string, int> _byIdentity = [];
    private int _connections;
    private int _handshakes;

    /// <summary>The number of open incoming connections.</summary>
    public int Connections
    {
        get
        {
            lock (_gate) return _connections;
        }
    }

    /// <summary>The number of connections whose handshake has not arrived yet.</summary>
    public int Handshakes
    {
        get
        {
            lock (_gate) return _handshakes;
        }
    }

    /// <summary>Counts a new connection. Returns the limit that it would exceed, or null if it is accepted.</summary>
    public string? TryAdd(IPAddress host)
    {
        lock (_gate)
        {
            if (_connections >= connectionsMax) return $"{_connections} are open (connections-max)";
            if (_byHost.GetValueOrDefault(host) >= perHostMax)
                return $"{perHostMax} from this host are open (connections-per-host-max)";
            if (_handshakes >= handshakesMax) return $"{_handshakes} await a handshake (handshakes-max)";
            if (_handshakesByHost.GetValueOrDefault(host) >= (handshakesMax + 1) / 2)
                return "this host has half of the connections that may await a handshake (handshakes-max)";

            _connections++;
            _handshakes++;
            Count(_byHost, host, 1);
            Count(_handshakesByHost, host, 1);
            return null;
        }
    }

    /// <summary>Counts a connection for its certificate, which can have as many as one host.</summary>
    /// <returns>Whether it is one too many. It counts until <see cref="Remove"/> in any case.</returns>
    public bool Exceeds(string identity)
    {
        lock (_gate)
        {
            Count(_byIdentity, identity, 1);
            return _byIdentity[identity] > perHostMax;
        }
    }

    /// <summary>Call when a connection's handshake has arrived.</summary>
    public void OnHandshake(IPAddress host)
    {
        lock (_gate)
        {
            _handshakes--;
            Count(_handshakesByHost, host, -1);
        }
    }

    /// <summary>Call when a connection has closed.</summary>
    /// <param name="host">The host.</param>
    /// <param name="identity">The value for which <see cref="Exceeds"/> was called; null if it was not.</param>
    /// <param name="hadHandshake">Whether its handshake had arrived.</param>
    public void Remove(IPAddress host, string? identity, bool hadHandshake)
    {
        lock (_gate)
        {
            if (identity is not null) Count(_byIdentity, identity, -1);
            _connections--;
            Count(_byHost, host, -1);
            if (hadHandshake) return;

            _handshakes--;
            Count(_handshakesByHost, host, -1);
        }
    }

    // Removes an owner without connections, so that the dictionary does not grow.
    private static void Count<T>(Dictionary<T, int> counts, T owner, int change) where T : notnull
    {
        var count = counts.GetValueOrDefault(owner) + change;
        if (count == 0) counts.Remove(owner);
        else counts[owner] = count;
    }

    /// <summary>The connection to close for memory: the stalest one of the owner that holds the most bytes.</summary>
    public static TcpConnection? Worst(
        IEnumerable<TcpConnection> connections, Func<TcpConnection, long> bytes, Func<TcpConnection, int> checks) => connections
        .Where(one => bytes(one) > 0)
        .GroupBy(one => one.Identity)
        .MaxBy(owner => owner.Sum(bytes))?
        .MaxBy(one => (checks(one), bytes(one)));
}
