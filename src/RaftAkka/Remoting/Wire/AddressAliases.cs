using System.Collections.Concurrent;
using Akka.Actor;

namespace RaftAkka.Wire;

/// <summary>Published on the event stream whenever a client has reached a server by an alias.</summary>
/// <param name="Alias">The address that the client dialed, <c>host:port</c>.</param>
/// <param name="Server">The address in the server's handshake.</param>
internal sealed record AliasFound(string Alias, string Server);

/// <summary>
/// Akka.Remote delivers only messages that name the receiver's own address. If a client dials another name of a server, such as
/// <c>localhost</c> or a load balancer, the transport learns the right address from the handshake, and the client uses that one.
/// Requests for one certain server, such as for a snapshot, follow no alias. Thread-safe.
/// </summary>
internal sealed class AddressAliases(Action<AliasFound> publish, Func<TimeSpan> now)
{
    // A stale DNS record can lead a member's name to another member, which must not hide the first one for good.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(10);

    // Only addresses that clients use, so the application's own connections are not affected.
    private readonly ConcurrentDictionary<string, Target?> _servers = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The address to which a client sends its messages for <c>host:port</c>.</summary>
    public string Resolve(string address) =>
        _servers.GetOrAdd(address, value: null) is { } target && now() < target.Until ? target.Server : address;

    /// <summary>Call with the handshake of an outgoing connection.</summary>
    /// <returns>Whether the dialed address is a client's alias, which makes the connection useless.</returns>
    public bool TryLearn(Address dialed, Address origin)
    {
        var (alias, server) = (HostAndPort(dialed), HostAndPort(origin));
        if (dialed.System != origin.System || AreSame(alias, server) || !_servers.ContainsKey(alias)) return false;

        _servers[alias] = new Target(server, now() + Lifetime);
        publish(new AliasFound(alias, server));
        return true;
    }

    /// <summary>Call when a dial has failed. The aliases of that server may lead to another one by now.</summary>
    public void OnUnreachable(Address dialed)
    {
        var unreachable = HostAndPort(dialed);
        foreach (var (alias, target) in _servers)
            if (target is not null && AreSame(target.Server, unreachable)) _servers.TryUpdate(alias, null, target);
    }

    private static string HostAndPort(Address address) => $"{address.Host}:{address.Port}";

    private static bool AreSame(string one, string other) => string.Equals(one, other, StringComparison.OrdinalIgnoreCase);

    private sealed record Target(string Server, TimeSpan Until);
}
