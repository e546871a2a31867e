using System.Net;
using System.Net.Sockets;

namespace RaftAkka.Client;

/// <summary>Finds this machine's address on the way to the servers, to which they send their answers.</summary>
internal static class LocalAddress
{
    /// <summary>
    /// The local address on the route to the first server that has one, otherwise the loopback address. Determining the
    /// route sends no packets.
    /// </summary>
    /// <param name="servers">The servers' addresses, <c>host:port</c>.</param>
    public static string Towards(IEnumerable<string> servers)
    {
        foreach (var server in servers)
        {
            try
            {
                using var socket = new Socket(SocketType.Dgram, ProtocolType.Udp);
                socket.Connect(server[..server.LastIndexOf(':')].Trim('[', ']'), 1);
                var own = ((IPEndPoint)socket.LocalEndPoint!).Address;
                return (own.IsIPv4MappedToIPv6 ? own.MapToIPv4() : own).ToString();
            }
            catch (SocketException)
            {
                // The name is unknown, or there is no route: try the next server. If all fail, the calls fail, too.
                continue;
            }
        }

        return IPAddress.Loopback.ToString();
    }
}
