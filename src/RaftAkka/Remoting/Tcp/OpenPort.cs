using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Tcp;

/// <summary>A port that would serve data to callers without credentials.</summary>
/// <param name="Name">How error messages refer to the port, including its address.</param>
/// <param name="Resolve">Finds the IP addresses to which it may be bound.</param>
internal sealed record OpenPort(string Name, Func<IPAddress[]> Resolve)
{
    public const string NoTls = "has no TLS";

    /// <summary>Why the port is unsecured, as text that follows its name in a sentence.</summary>
    public string Gap { get; init; } = NoTls;

    /// <summary>The unsecured ports of a server in an actor system that RaftAkka has created.</summary>
    public static IEnumerable<OpenPort> OfServer(RaftNodeSettings server, Config config) =>
        TlsSettings.IsOn(config)
            ? []
            : ((string?[])[server.Listen ?? server.OwnAddress, server.ListenClients]).OfType<string>()
                .Select(bound => OnFirstAddress($"Raft's port {bound}", Addresses.HostOf(bound), config));

    /// <summary>
    /// A port opened by <see cref="ListenSocket"/>, which binds to a host name's first address.
    /// </summary>
    public static OpenPort OnFirstAddress(string name, string host, Config config)
    {
        var tcp = new SettingReader(config.GetValue(TcpSettings.Section), TcpSettings.Section, []);
        var prefersIPv6 = tcp.Boolean("dns-use-ipv6", false);
        return new(name, () => [HostNames.ResolveOwnAsync(host, prefersIPv6).GetAwaiter().GetResult()]);
    }

    /// <summary>A port that may be bound to any address of a name, or to all.</summary>
    public static OpenPort OnAnyAddress(string name, string host) =>
        new(name, () => IPAddress.TryParse(host, out var literal) ? [literal] : Dns.GetHostAddresses(host));

    /// <summary>Whether only this machine can connect.</summary>
    public bool IsOnLoopback()
    {
        try
        {
            return Resolve() is [_, ..] addresses && addresses.All(IPAddress.IsLoopback);
        }
        catch (SocketException)
        {
            return false;   // The name may resolve later, or on the machine that 'check' is run for.
        }
    }
}
