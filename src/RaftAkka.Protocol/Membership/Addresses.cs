using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace RaftAkka.Protocol.Membership;

/// <summary>
/// Server addresses in the form <c>host:port</c>. An address can be written in several ways, so code that
/// compares or connects uses the canonical form.
/// </summary>
internal static class Addresses
{
    /// <summary>The maximum length of an address: a DNS name, a colon and a port.</summary>
    public const int LengthMax = 253 + 6;

    /// <summary>Stands in for the address of an embedded server, which has no port.</summary>
    internal const string Placeholder = "embedded.invalid:1";

    /// <summary>
    /// Whether a text has the form <c>host:port</c>, with a host name, an IPv4 address or an IPv6 address in
    /// brackets.
    /// </summary>
    public static bool IsAddress(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.Length > LengthMax) return false;

        var colon = text.LastIndexOf(':');
        if (colon < 1) return false;

        var (host, port) = (text[..colon], text[(colon + 1)..]);
        var isHost = IsBracketed(host)
            ? host[1..^1].All(c => char.IsAsciiHexDigit(c) || c is ':' or '.')
            : host.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');
        return isHost && Port(port) is not null;
    }

    /// <summary>
    /// Converts an address to its canonical form: IPv6 according to RFC 5952, IPv4-mapped IPv6 addresses
    /// (<c>::ffff:192.0.2.1</c>) as IPv4, names in lower case without a trailing dot, ports without leading
    /// zeros. Returns an invalid address unchanged.
    /// </summary>
    public static string Canonical(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (!IsAddress(text)) return text;

        var colon = text.LastIndexOf(':');
        var canonical = string.Create(CultureInfo.InvariantCulture, $"{CanonicalHost(text[..colon])}:{Port(text[(colon + 1)..])}");
        return canonical == text ? text : canonical;
    }

    /// <summary>The host of an address, with an IPv6 address without brackets, as resolvers expect it.</summary>
    public static string HostOf(string address)
    {
        ArgumentNullException.ThrowIfNull(address);
        var host = address[..address.LastIndexOf(':')];
        return IsBracketed(host) ? host[1..^1] : host;
    }

    /// <summary>The port of an address.</summary>
    public static int PortOf(string address)
    {
        ArgumentNullException.ThrowIfNull(address);
        return int.Parse(address.AsSpan(address.LastIndexOf(':') + 1), NumberStyles.None, CultureInfo.InvariantCulture);
    }

    /// <summary>Whether only this machine can connect to an address.</summary>
    internal static bool IsLoopback(string address)
    {
        var host = HostOf(address);
        return IPAddress.TryParse(host, out var literal)
            ? IPAddress.IsLoopback(literal)
            : host.Equals("localhost", StringComparison.OrdinalIgnoreCase);
    }

    private static string CanonicalHost(string host)
    {
        if (!IsBracketed(host))
        {
            var name = host.TrimEnd('.');
            return name.Length == 0 ? host : name.ToLowerInvariant();
        }

        if (!IPAddress.TryParse(host[1..^1], out var ip) || ip.AddressFamily != AddressFamily.InterNetworkV6) return host;
        return ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4().ToString() : $"[{ip}]";
    }

    private static bool IsBracketed(string host) => host.Length > 2 && host[0] == '[' && host[^1] == ']';

    private static int? Port(string text) =>
        text.Length <= 5 && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number is > 0 and <= 65535
            ? number
            : null;
}
