using System.Net;
using System.Net.Sockets;

namespace RaftAkka.Tcp;

/// <summary>Converts between host names and IP addresses.</summary>
internal static class HostNames
{
    /// <summary>Finds the IP address of a host.</summary>
    /// <exception cref="SocketException">The name does not resolve.</exception>
    public static async Task<IPEndPoint> ResolveAsync(string host, int port, bool usesIPv6, CancellationToken timeout)
    {
        if (!IPAddress.TryParse(host, out var address))
        {
            var family = usesIPv6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;
            var found = await Dns.GetHostAddressesAsync(host, family, timeout).ConfigureAwait(false);
            if (found.Length == 0) throw new SocketException((int)SocketError.HostNotFound);
            address = found[0];
        }

        return new IPEndPoint(address, port);
    }

    /// <summary>A host as it appears in an actor system's address: IPv6 addresses have brackets.</summary>
    public static string InAddress(string host) =>
        IPAddress.TryParse(host, out var ip) && ip.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{ip}]" : host;
}
