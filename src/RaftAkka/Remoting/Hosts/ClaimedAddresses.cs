using System.Net;
using Akka.Actor;
using RaftAkka.Wire;

namespace RaftAkka.Hosts;

/// <summary>
/// The addresses that clients with certificates have stated in their handshakes. Akka sends all messages for an address to the
/// latest connection from there, and drops the earlier one. So while a connection is open, only the owner of its certificate can
/// open another one with the same address. Servers are not in here, because their certificates name their hosts. Thread-safe.
/// </summary>
internal sealed class ClaimedAddresses
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Address, Claim> _claims = [];

    /// <summary>Claims an address for a connection. Returns why it is refused, or null if it is accepted.</summary>
    /// <param name="address">The address in the client's handshake.</param>
    /// <param name="connection">The connection.</param>
    /// <param name="identity">The client's certificate.</param>
    /// <param name="host">The host that the connection comes from, as in <see cref="CallerHost.Of"/>.</param>
    public string? TryClaim(Address address, object connection, string identity, IPAddress host)
    {
        // Behind address translation, no client comes from the host in its address. Otherwise the one that does is the owner.
        var comesFromThere = IPAddress.TryParse(address.Host.Trim('[', ']'), out var stated)
            && CallerHost.Of(stated).Equals(host);
        lock (_gate)
        {
            if (_claims.TryGetValue(KeyOf(address), out var other) && other.Identity != identity
                && (other.ComesFromThere || !comesFromThere))
                return $"claims to be the client at {address}, which is connected with another certificate ({other.Identity}). If both "
                    + "are clients of yours, give them different ports (akka.remote.dot-netty.tcp.port)";

            _claims[KeyOf(address)] = new Claim(connection, identity, comesFromThere);
            return null;
        }
    }

    /// <summary>Call when a connection has closed.</summary>
    /// <param name="address">The address in the client's handshake.</param>
    /// <param name="connection">The connection.</param>
    public void Release(Address address, object connection)
    {
        lock (_gate)
            if (_claims.TryGetValue(KeyOf(address), out var claim) && claim.Connection == connection) _claims.Remove(KeyOf(address));
    }

    // A connection with another protocol in its handshake would still supersede the owner's.
    private static Address KeyOf(Address address) => address.WithProtocol("tcp");

    private sealed record Claim(object Connection, string Identity, bool ComesFromThere);
}
