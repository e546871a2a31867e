using System.Net;
using System.Net.Sockets;

namespace RaftAkka.Tcp;

/// <summary>Converts between host names and IP addresses.</summary>
internal static class HostNames
{
    /// <summary>
    /// Both address families, the preferred one first. Each has its own lookup, because some name servers
    /// never answer for the other one.
    /// </summary>
    public static AddressFamily[] Families(bool prefersIPv6) => prefersIPv6
        ? [AddressFamily.InterNetworkV6, AddressFamily.InterNetwork]
        : [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6];

    /// <summary>Finds the IP addresses of a name in one family, at least one.</summary>
    /// <exception cref="SocketException">The name does not resolve, or not in time.</exception>
    public static async Task<IPAddress[]> ResolveAsync(
        string name, AddressFamily family, CancellationToken timeout)
    {
        try
        {
            var found = await Dns.GetHostAddressesAsync(name, family, timeout).WaitAsync(timeout)
                .ConfigureAwait(false);
            return found.Length > 0 ? found : throw new SocketException((int)SocketError.HostNotFound);
        }
        catch (OperationCanceledException)
        {
            throw new SocketException((int)SocketError.TryAgain);
        }
    }

    /// <summary>Finds the IP address to listen on.</summary>
    /// <exception cref="SocketException">The name does not resolve.</exception>
    public static async Task<IPAddress> ResolveOwnAsync(string host, bool prefersIPv6)
    {
        if (IPAddress.TryParse(host, out var literal)) return literal;

        var families = Families(prefersIPv6);
        try
        {
            return (await ResolveAsync(host, families[0], CancellationToken.None).ConfigureAwait(false))[0];
        }
        catch (SocketException)
        {
            return (await ResolveAsync(host, families[1], CancellationToken.None).ConfigureAwait(false))[0];
        }
    }

    public static bool IsUnresolved(Exception failure) => failure is SocketException
    {
        SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain,
    };

    /// <summary>A host as it appears in an actor system's address: IPv6 addresses have brackets.</summary>
    public static string InAddress(string host) =>
        IPAddress.TryParse(host, out var ip) && ip.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{ip}]" : host;
}
