using System.Net;

namespace RaftAkka.Tool.Live;

/// <summary>
/// Guards against DNS rebinding. Any web site can point its own name at loopback, and then read a local page
/// in a visitor's browser. Such a request has the site's name as its <c>Host</c>.
/// </summary>
internal static class LoopbackHost
{
    // RFC 6761 reserves all names below localhost.
    public static bool IsNamedBy(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host, out var address) && Has(address));

    public static bool Has(IPAddress? address) => address is not null
        && IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);
}
