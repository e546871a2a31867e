using System.Net;
using System.Net.Sockets;
using Akka.Remote;

namespace RaftAkka.Tcp;

/// <summary>Opens and closes the sockets on which servers accept connections.</summary>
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

    /// <summary>Listens for a moment, to find out whether a server could.</summary>
    /// <exception cref="SocketException">The address is in use, or not one of this machine.</exception>
    public static void Probe(IPEndPoint address)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(address);
        socket.Listen();
        Close(socket);
    }

    /// <summary>
    /// Closes a listening socket. A child process that is starting has a copy of it until its exec, so
    /// disposing alone may leave the port taken.
    /// </summary>
    public static void Close(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It is already closed, or the system is not Linux and only shuts down connections.
        }

        socket.Dispose();
    }
}
