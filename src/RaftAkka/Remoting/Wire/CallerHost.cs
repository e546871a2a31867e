using System.Net;
using System.Net.Sockets;

namespace RaftAkka.Wire;

/// <summary>Limits for each host count the callers by this address.</summary>
internal static class CallerHost
{
    /// <summary>
    /// The host that an address counts towards. For IPv6 it is the /64 network, as one host may own all of
    /// it.
    /// </summary>
    public static IPAddress Of(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) return address.MapToIPv4();
        if (address.AddressFamily != AddressFamily.InterNetworkV6) return address;

        var bytes = address.GetAddressBytes();
        bytes.AsSpan(8).Clear();
        return new IPAddress(bytes);
    }
}
