using System.Diagnostics.CodeAnalysis;
using System.Net;
using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Peers;

/// <summary>Converts between <c>host:port</c> and Akka's addresses.</summary>
internal static class MemberAddresses
{
    /// <summary>The name of the server's actor, a child of the node's actor.</summary>
    public const string ServerName = "server";

    /// <summary>
    /// Parses <c>host:port</c>, with an IPv6 host in brackets. The result is in canonical form, because Akka
    /// compares addresses character by character.
    /// </summary>
    /// <exception cref="FormatException">The text is not a valid address.</exception>
    public static Address ToAkka(string hostAndPort, string system)
    {
        var canonical = Addresses.Canonical(hostAndPort);
        var colon = canonical.LastIndexOf(':');
        if (colon < 1 || !ushort.TryParse(canonical.AsSpan(colon + 1), out var port) || port == 0)
            throw new FormatException($"invalid address '{hostAndPort}': expected HOST:PORT with a port from 1 to 65535.");

        return new Address("akka.tcp", system, canonical[..colon], port);
    }

    /// <summary>Whether an address denotes the actor system at <c>host:port</c>, regardless of how both are written.</summary>
    public static bool IsAt(Address address, string hostAndPort, string system) => AreSame(ToAkka(hostAndPort, system), address);

    /// <summary>
    /// Whether two addresses denote the same actor system, with the same name, even if their hosts differ in case or are
    /// different texts of one IP address.
    /// </summary>
    public static bool AreSame(Address one, Address other) =>
        one.System == other.System && one.Port == other.Port && one.Host is { } host && other.Host is { } otherHost
        && (string.Equals(host, otherHost, StringComparison.OrdinalIgnoreCase)
            || (TryReadIp(host, out var ip) && TryReadIp(otherHost, out var otherIp) && ip.Equals(otherIp)));

    private static bool TryReadIp(string host, [NotNullWhen(true)] out IPAddress? ip)
    {
        if (!IPAddress.TryParse(host.StartsWith('[') && host.EndsWith(']') ? host[1..^1] : host, out ip)) return false;
        if (ip.IsIPv4MappedToIPv6) ip = ip.MapToIPv4();
        return true;
    }

    /// <summary>The path of a group's node actor in the actor system at an address.</summary>
    public static ActorPath NodeAt(Address address, GroupName group) => new RootActorPath(address) / "user" / group.Value;
}
