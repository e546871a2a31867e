using System.Globalization;
using System.Net;
using System.Net.Sockets;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Settings;

/// <summary>Checks addresses from configurations and arguments.</summary>
internal static class AddressRules
{
    private const string Form = "Write host:port, for example \"192.0.2.1:4051\" (an IPv6 host in brackets).";

    /// <summary>
    /// The mistake in an address at which others reach a server (<c>host:port</c>, an IPv6 host in brackets);
    /// null if it is valid.
    /// </summary>
    public static string? Mistake(string address) => MistakeOfForm(address) ?? Addresses.HostOf(Addresses.Canonical(address)) switch
    {
        "0.0.0.0" or "::" or "255.255.255.255" =>
            "cannot be reached by others. Write the server's own address; to listen on all addresses of this machine, "
            + "also set raft.listen.",
        var host when IPAddress.TryParse(host, out var ip) && IsMulticast(ip) =>
            "is a multicast address, which does not belong to a single server. Write the server's own.",
        _ => null,
    };

    /// <summary>The mistake in an address to listen on, which may be a wildcard; null if it is valid.</summary>
    public static string? MistakeOfForm(string address) => MistakeOfParts(address) switch
    {
        null => null,
        _ when IsOfList(string.Concat(address.Where(one => !Quotes.IsQuote(one)))) =>
            "has a bracket of a list as a part of its value. In an environment variable or an argument, "
            + "write addresses without brackets and quotes, and with commas between them.",
        _ when address.Any(Quotes.IsQuote) => Quotes.Mistake,
        _ when address != address.Trim() => "begins or ends with white space. Remove it.",
        var mistake => mistake,
    };

    // Whether the text has a list's brackets. An IPv6 host has brackets, too, so they count only if the text
    // is a valid address without them.
    private static bool IsOfList(string text) => text switch
    {
        "[" or "]" or "[]" => true,
        ['[', .. var inner, ']'] when MistakeOfParts(inner) is null => true,
        ['[', .. var rest] when MistakeOfParts(rest) is null => true,
        [.. var rest, ']'] => MistakeOfParts(rest) is null,
        _ => false,
    };

    private static string? MistakeOfParts(string address)
    {
        if (address.Length > Addresses.LengthMax)
            return $"is too long: the maximum is {Addresses.LengthMax} characters. {Form}";

        var colon = address.LastIndexOf(':');
        if (colon < 0) return $"has no port. {Form}";
        if (colon == 0) return $"has no host. {Form}";
        if (!IsPort(address.AsSpan(colon + 1))) return $"has no port from 1 to 65535. {Form}";

        return MistakeOfHost(address[..colon]);
    }

    private static string? MistakeOfHost(string host)
    {
        if (host.Contains('%'))
            return "has a scope (the part after '%'), which only has a meaning on one machine, so others cannot use it. "
                + "Write an address of global or site scope, or a name.";
        if (host.StartsWith('[') && host.EndsWith(']'))
            return IPAddress.TryParse(host[1..^1], out var v6) && v6.AddressFamily == AddressFamily.InterNetworkV6
                ? null
                : $"has an invalid host. {Form}";
        if (host.Contains(':') || Uri.CheckHostName(host.TrimEnd('.')) == UriHostNameType.Unknown)
            return $"has an invalid host. {Form}";

        // A resolver reads 127.1 as 127.0.0.1, and 010.0.0.1 as 8.0.0.1.
        return EndsInNumber(host) && !IsPlainIPv4(host)
            ? "has an ambiguous IPv4 address. Write four numbers from 0 to 255, without leading zeros."
            : null;
    }

    private static bool EndsInNumber(string host)
    {
        var last = host.TrimEnd('.')[(host.TrimEnd('.').LastIndexOf('.') + 1)..];
        return last.All(char.IsAsciiDigit)
            || (last.StartsWith("0x", StringComparison.OrdinalIgnoreCase) && last[2..].All(char.IsAsciiHexDigit));
    }

    private static bool IsPlainIPv4(string host) =>
        IPAddress.TryParse(host, out var ip) && ip.AddressFamily == AddressFamily.InterNetwork && ip.ToString() == host;

    private static bool IsMulticast(IPAddress ip) =>
        ip.IsIPv6Multicast || (ip.AddressFamily == AddressFamily.InterNetwork && (ip.GetAddressBytes()[0] & 0xF0) == 0xE0);

    private static bool IsPort(ReadOnlySpan<char> text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0;
}
