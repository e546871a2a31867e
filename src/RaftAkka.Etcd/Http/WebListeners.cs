using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using RaftAkka.Inbound;
using RaftAkka.Tcp;
using RaftAkka.Wire;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Accepts and limits the connections of a web server. With Kestrel's own listener, a burst uses up all file
/// descriptors before a middleware can reject it, and Kestrel then retries the accept in a busy loop.
/// </summary>
/// <param name="Places">The limit for connections.</param>
/// <param name="WhenFull">The reason to log when that limit is reached.</param>
/// <param name="RefusalOf">Returns why a host's socket must be closed at once; null to accept it.</param>
/// <param name="Warnings">The log for refused connections; null for none.</param>
internal sealed record WebListeners(
    HostPlaces Places, string WhenFull, Func<Socket, IPAddress, string?> RefusalOf, RemoteWarnings? Warnings)
    : IConnectionListenerFactory
{
    // What a connection buffers in each direction. The kernel's buffers keep the link busy.
    private const int PipeBytes = 32 * 1024;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken)
    {
        var socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
        socket.Listen();
        return new(new Listener(socket, this));
    }

    // Null if the connection is refused.
    private ConnectionContext? Admit(Socket socket, SocketConnectionContextFactory connections)
    {
        // With Linux's nine probes, a vanished client loses its connection after two minutes.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 30);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 10);
        socket.NoDelay = true;

        var (caller, own) = ((IPEndPoint)socket.RemoteEndPoint!, socket.LocalEndPoint);
        var host = CallerHost.Of(caller.Address);
        if ((RefusalOf(socket, host) ?? (Places.TryTake(host) ? null : WhenFull)) is { } refusal)
        {
            Warnings?.Warn(host, $"A connection from {caller} to {own} was refused: {refusal}.");
            return null;
        }

        try
        {
            var connection = connections.Create(socket);
            connection.ConnectionClosed.UnsafeRegister(_ => Places.Release(host), null);
            return connection;
        }
        catch
        {
            Places.Release(host);
            throw;
        }
    }

    private sealed class Listener(Socket listening, WebListeners limits) : IConnectionListener
    {
        private readonly SocketConnectionContextFactory _connections = new(
            new()
            {
                MaxReadBufferSize = PipeBytes,
                MaxWriteBufferSize = PipeBytes,

                // An idle connection keeps a block of 4 KiB, which saves a system call for each read.
                WaitForDataBeforeAllocatingBuffer = false,
            },
            NullLogger.Instance);

        private volatile bool _isUnbound;

        public EndPoint EndPoint { get; } = listening.LocalEndPoint!;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken)
        {
            while (!_isUnbound)
            {
                Socket? socket = null;
                try
                {
                    socket = await listening.AcceptAsync(cancellationToken);
                    if (limits.Admit(socket, _connections) is { } connection) return connection;

                    socket.Dispose();
                }
                catch (SocketException e) when (socket is not null
                    || e.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset)
                {
                    // The client has already closed the connection.
                    socket?.Dispose();
                }
                catch (Exception e) when (!cancellationToken.IsCancellationRequested)
                {
                    // Retry instead of throwing. Kestrel would never call AcceptAsync again, and the port
                    // would stay open but unresponsive.
                    socket?.Dispose();
                    if (_isUnbound) break;

                    try
                    {
                        await Task.Delay(RetryDelay, cancellationToken);
                        limits.Warnings?.Warn(IPAddress.Any, FileReserve.AcceptFailure(e));
                    }
                    catch (OutOfMemoryException)
                    {
                        // The delay and the warning allocate too, so retry without them.
                    }
                }
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken)
        {
            _isUnbound = true;
            ListenSocket.Close(listening);
            return default;
        }

        public ValueTask DisposeAsync()
        {
            _connections.Dispose();
            return UnbindAsync(default);
        }
    }
}
