using System.Net;
using System.Net.Sockets;
using Akka.Remote;

namespace RaftAkka.Tcp;

/// <summary>Opens the socket on which a transport accepts connections.</summary>
internal static class ListenSocket
{
    /// <exception cref="RemoteTransportException">The host does not resolve, or binding fails.</exception>
    public static async Task<Socket> OpenAsync(TcpSettings settings)
    {
        Socket? socket = null;
        try
        {
            var ip = await HostNames.ResolveOwnAsync(settings.Hostname, settings.UsesIPv6)
                .ConfigureAwait(false);
            socket = new Socket(ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            if (settings.ReusesAddress)
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            if (ip.Equals(IPAddress.IPv6Any)) socket.DualMode = true;   // "[::]" also accepts IPv4.
            socket.Bind(new IPEndPoint(ip, settings.Port));
            socket.Listen(settings.Backlog);
            return socket;
        }
        catch (SocketException e)
        {
            socket?.Dispose();
            throw new RemoteTransportException(
                $"Cannot listen on {settings.Hostname}:{settings.Port}: {e.Message}.", e);
        }
    }
}
