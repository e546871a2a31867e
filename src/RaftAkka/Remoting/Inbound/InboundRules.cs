using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Actor;
using RaftAkka.Hosts;

namespace RaftAkka.Inbound;

/// <summary>The rules for incoming messages, shared by all connections of a transport.</summary>
/// <param name="OnlyRaft">
/// Whether only Raft messages are accepted; otherwise all valid Akka.Remote messages.
/// </param>
/// <param name="ChecksOrigin">
/// Whether a server's connection must come from the host in its handshake.
/// </param>
/// <param name="Own">This system's own address, with the protocol prefix "akka.".</param>
/// <param name="Group">The configured Raft group, whose actors accept messages.</param>
internal sealed record InboundRules(bool OnlyRaft, bool ChecksOrigin, Address Own, string Group)
{
    /// <summary>The name of the configured group.</summary>
    public byte[] GroupBytes { get; } = Encoding.UTF8.GetBytes(Group);

    /// <summary>Whether only clients may connect, and no servers.</summary>
    public bool IsForClients { get; init; }

    /// <summary>
    /// Whether only clients run in this system. Then only replies to clients are accepted, for any actor below <c>/user</c>.
    /// </summary>
    public bool OnlyReplies { get; init; }

    /// <summary>
    /// The name of the actor systems of the servers that this system's clients use (<c>raft.client.server-system</c>).
    /// </summary>
    public string ServerSystem { get; init; } = Own.System;

    /// <summary>The groups whose servers have started in this system. Their actors accept messages, too.</summary>
    public LocalGroups Hosted { get; init; } = new();

    /// <summary>The other systems with which the application has exchanged messages.</summary>
    public ApplicationPeers ApplicationPeers { get; } = new();

    /// <summary>The common prefix of all actor paths in this system.</summary>
    public byte[] OwnPrefix { get; } = PrefixOf(Own);

    /// <summary>Whether an actor below <c>/user</c> is that of a group.</summary>
    public bool IsGroup(ReadOnlySpan<byte> name) => name.SequenceEqual(GroupBytes) || Hosted.Find(name)?.Node is not null;

    /// <summary>Whether the actor system at an address runs a member of a group.</summary>
    public bool IsMember(Address address) => Hosted.IsMember(address);

    /// <summary>
    /// Whether an actor forwards the calls of others for a member of a group: its path begins with <c>/user/GROUP-</c>.
    /// </summary>
    /// <param name="origin">The address of the actor's system.</param>
    /// <param name="path">The actor's path, without that address.</param>
    /// <param name="group">The name of the group.</param>
    public bool IsForwarder(Address origin, ReadOnlySpan<byte> path, ReadOnlySpan<byte> group) =>
        !IsForClients && path.StartsWith("/user/"u8) && path["/user/"u8.Length..] is var name && name.StartsWith(group)
        && name[group.Length..] is [(byte)'-', ..] && Hosted.Find(group)?.IsMember(origin) is true;

    /// <summary>The common prefix of all actor paths at an address: everything before the first slash.</summary>
    public static byte[] PrefixOf(Address address) => Encoding.UTF8.GetBytes(address.ToString());

    /// <summary>Why the address in a handshake is impossible; null if it is possible.</summary>
    public string? RefusalOf(Address origin)
    {
        if (origin.Equals(Own)) return $"claims the address of this system, {origin}";
        return IsForClients && origin.System == Own.System
            ? $"claims to be the server at {origin}, but this address is only for clients (raft.listen-clients). If it is a client, "
                + $"give its actor system another name than {Own.System}"
            : null;
    }

    /// <summary>
    /// Whether a connection must come from the host in its handshake. Clients may be behind address translation, so only servers
    /// must. A forged server address matters, because Akka sends messages for that server to the latest connection from there.
    /// </summary>
    public bool ChecksHostOf(Address origin) => ChecksOrigin && IsServer(origin);

    /// <summary>Reads the host of an address; false if it is a name.</summary>
    public static bool TryReadIp(Address address, [NotNullWhen(true)] out IPAddress? ip)
    {
        if (!IPAddress.TryParse(HostOf(address), out ip)) return false;
        if (ip.IsIPv4MappedToIPv6) ip = ip.MapToIPv4();
        return true;
    }

    /// <summary>Says that a connection does not come from the host in its handshake.</summary>
    /// <param name="origin">The address in the handshake.</param>
    /// <param name="from">The IP address that the connection comes from.</param>
    /// <param name="expected">The IP addresses of the host.</param>
    public static string FromElsewhere(Address origin, IPAddress from, params IReadOnlyCollection<IPAddress> expected) =>
        $"claims to be the server at {origin}, but connects from {from} and not from {string.Join(" or ", expected)}. "
        + (TryReadIp(origin, out _) ? "" : "If the server has a new IP address, this ends once DNS has it. ")
        + "If servers reach each other through address translation, set akka.remote.dot-netty.tcp.check-origin = off on all of them";

    /// <summary>Why a peer with this certificate cannot have the address in its handshake; null if it can.</summary>
    /// <param name="origin">The address in the handshake.</param>
    /// <param name="certificate">The peer's certificate.</param>
    public string? RefusalOf(Address origin, X509Certificate2 certificate)
    {
        if (!IsServer(origin)) return null;

        var host = HostOf(origin);
        if (!IPAddress.TryParse(host, out _) && Uri.CheckHostName(host) != UriHostNameType.Dns)
            return $"claims to be the server at {origin}, which is not a valid host name";
        return certificate.MatchesHostname(host, allowCommonName: false)
            ? null
            : $"claims to be the server at {origin}, but its certificate ({certificate.Subject}) does not name that host";
    }

    /// <summary>Whether an address has the name of a system with servers, so that a certificate must name its host.</summary>
    public bool IsServer(Address origin) => origin.System == Own.System || origin.System == ServerSystem;

    /// <summary>Whether an address is that of a member, or of another node of the application that shares this system.</summary>
    public bool IsPeer(Address origin) => IsMember(origin) || (!OnlyRaft && IsServer(origin));

    /// <summary>Whether a dialed system is neither a member, nor one that the application exchanges messages with.</summary>
    public bool IsClient(Address dialed) => !IsMember(dialed) && !ApplicationPeers.Contains(dialed.WithProtocol(Own.Protocol));

    private static string HostOf(Address origin) => origin.Host.Trim('[', ']');
}
