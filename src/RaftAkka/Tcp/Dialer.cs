using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote.Transport;
using RaftAkka.Tls;

namespace RaftAkka.Tcp;

/// <summary>Opens outgoing connections: resolves the name, connects, and makes the TLS handshake, all within one timeout.</summary>
internal sealed class Dialer(TcpSettings settings, TlsHandshakes? handshakes)
{
    /// <summary>Connects to an actor system. The caller owns the socket.</summary>
    /// <param name="remote">The other system.</param>
    /// <param name="listensOn">The IP address that this system listens on.</param>
    public async Task<(Socket Socket, SslStream? Tls, IPAddress Host)> ConnectAsync(Address remote, IPAddress listensOn)
    {
        using var timeout = new CancellationTokenSource(settings.ConnectTimeout);
        var place = await HostNames.ResolveAsync(remote.Host, remote.Port ?? 0, settings.UsesIPv6, timeout.Token).ConfigureAwait(false);
        var socket = new Socket(place.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            settings.Prepare(socket);
            TcpSettings.BindToOwnAddress(socket, listensOn, place.Address);
            await socket.ConnectAsync(place, timeout.Token).ConfigureAwait(false);
            var tls = handshakes is null
                ? null
                : await handshakes.ConnectAsync(socket, remote.Host.Trim('[', ']'), timeout.Token).ConfigureAwait(false);
            return (socket, tls, place.Address);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>The exception that tells Akka why a dial has failed.</summary>
    public InvalidAssociationException Explain(Exception failure, Address remote)
    {
        var what = failure switch
        {
            OperationCanceledException => $"no answer within {settings.ConnectTimeout.TotalSeconds:0.###} s",
            ObjectDisposedException => "this transport is closed",
            SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain } =>
                $"the name '{remote.Host}' does not resolve",
            _ => failure.Message,
        };

        // Without an inner exception, as Akka would show its text instead of this one.
        return new InvalidAssociationException($"Cannot connect to {remote}: {what}");
    }
}
