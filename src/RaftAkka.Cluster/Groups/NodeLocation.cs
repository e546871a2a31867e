using System.Net;
using System.Net.Sockets;
using Akka.Actor.Setup;
using Akka.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Groups;

/// <summary>
/// Whether this node is alone, one of the listed servers or a client, and at which address. Akka.Remote needs
/// that before the actor system exists, so <c>WithRaftCluster</c> finds it and hands it to the start.
/// </summary>
internal sealed class NodeLocation : Setup
{
    private readonly ClusterSection _section;
    private readonly ServerList _servers;
    private readonly AddressSearch _search;

    /// <exception cref="RaftConfigurationException">The node does not fit the list of servers.</exception>
    public NodeLocation(ClusterSection section, AddressSearch? search = null)
    {
        (_section, _servers, _search) = (section, new ServerList(section.Servers), search ?? new());
        Address = section.Address;
        if (!IsEmbedded && section.DataDirectory is { } directory) (Address, IsListed) = Locate(directory);
    }

    /// <summary>This node's Raft address; null if it is embedded, or a client that has set none.</summary>
    public string? Address { get; }

    /// <summary>Whether the only server runs in this process, without a port.</summary>
    public bool IsEmbedded => _servers.Seeds.Count == 0;

    /// <summary>Whether this node is one of the servers in the list.</summary>
    public bool IsListed { get; }

    /// <summary>Whether the servers come from DNS records.</summary>
    public bool HasDnsNames => _servers.DnsNames.Count > 0;

    /// <summary>The directory of this node's servers; null for a client.</summary>
    public string? DataDirectory => IsEmbedded || IsListed ? _section.DataDirectory : null;

    /// <summary>What the search has found, for applications that read it in their configuration.</summary>
    public Config Published => IsEmbedded
        ? Config.Empty
        : SettingValues.OfTexts(IsListed ? ("address", Address!) : ("data-directory", ""))
            .At(ClusterPlan.Section);

    /// <summary>Whether this still holds for a section to which later HOCON may have added.</summary>
    public bool Fits(ClusterSection section) => section.Servers.SequenceEqual(_section.Servers)
        && (section.Address, section.DataDirectory) == (Address, DataDirectory)
        && (section.Listen, section.Id) == (_section.Listen, _section.Id);

    /// <summary>The hosts on which Akka.Remote listens, and at which other nodes reach it.</summary>
    public (string Bound, string Public) RemotingHosts()
    {
        var host = IsEmbedded ? $"{IPAddress.Loopback}"
            : Address is null ? HostTowards(_servers.Seeds[0])
            : Addresses.HostOf(Address);
        return (_section.Listen is { } listen ? Addresses.HostOf(listen) : host, host);
    }

    /// <summary>
    /// Whether Akka.Remote has to resolve names to IPv6, because it only tries one family. This node's own
    /// records decide; without any, those of the first server that has some.
    /// </summary>
    public bool HasOnlyIPv6() => ((string?[])[Address, .. _servers.Seeds]).OfType<string>()
        .Select(address => _search.RecordsAsync(address).Result.ToList())
        .FirstOrDefault(records => records.Count > 0)
        ?.TrueForAll(ip => ip.AddressFamily == AddressFamily.InterNetworkV6) ?? false;

    // Connecting a UDP socket chooses the route, and sends nothing.
    private static string HostTowards(string server)
    {
        try
        {
            var target = Dns.GetHostAddresses(Addresses.HostOf(server)).MinBy(ip => ip.AddressFamily)!;
            using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(target, Addresses.PortOf(server));
            return $"{((IPEndPoint)socket.LocalEndPoint!).Address}";
        }
        catch (SocketException)
        {
            return Dns.GetHostName();
        }
    }

    private (string? Address, bool IsListed) Locate(string directory)
    {
        var wanted = new RaftNodeSettings
        {
            Cluster = default,
            Server = _section.Id,
            Members = [],
            DataDirectory = Path.Combine(directory, ClusterPlan.JournalFolder),
            Servers = _section.Servers,
            Address = _section.Address,
            Listen = _section.Listen,
        };
        var address = (_search with { AllowsClient = true }).Resolve(wanted, ClusterPlan.Owner).Address;
        if (address is not null && (_servers.Listed.Contains(address) || HasDnsNames)) return (address, true);

        if (address is not null && _servers.Listed.FirstOrDefault(IsAlias) is { } entry)
            throw new RaftConfigurationException(ClusterPlan.Owner, [
                $"raft.address is {address}, which raft.servers calls {entry}. Write it as in the list.",
            ]);

        // As a client, it would leave the others with one voter less, and nothing would say so.
        if (new ClusterDirectory(directory).Server is { } server)
            throw new RaftConfigurationException(ClusterPlan.Owner, [
                $"{Path.GetFullPath(directory)} has the data of server {server}, but this node "
                + $"({address ?? Dns.GetHostName()}) is not in raft.servers. Correct the list or "
                + "raft.address. To make the node a client, remove the member, and then the directory.",
            ]);
        return (address, false);

        bool IsAlias(string listed) => Addresses.PortOf(listed) == Addresses.PortOf(address)
            && _search.RecordsAsync(listed).Result.Intersect(_search.RecordsAsync(address).Result).Any();
    }
}
