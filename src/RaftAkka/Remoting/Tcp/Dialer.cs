using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Remote.Transport;
using RaftAkka.Dispatch;
using RaftAkka.Inbound;
using RaftAkka.Platform;
using RaftAkka.Settings;
using RaftAkka.Tls;
using RaftAkka.Wire;

namespace RaftAkka.Tcp;

/// <summary>
/// Opens outgoing connections: resolves the name, connects to one of its addresses, and makes the TLS
/// handshake, all within one timeout. Records why that fails. Thread-safe.
/// </summary>
internal sealed class Dialer(
    TcpSettings settings, TlsHandshakes? handshakes, DialFailures failures, RemoteWarnings warnings,
    Func<TimeSpan, Task> delay)
{
    private const int UnansweredMax = 1024;

    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);   // RFC 8305 §5.

    // The last IP address dialed for each system that has not sent a handshake. A frozen or refusing server
    // still accepts connections, and would win every connection race. So the next race starts at the
    // following address.
    private readonly ConcurrentDictionary<Address, IPAddress> _unanswered = [];

    public Func<string, AddressFamily, CancellationToken, Task<IPAddress[]>> Resolve { get; init; } =
        HostNames.ResolveAsync;

    /// <summary>Connects to an actor system. The caller owns the socket.</summary>
    /// <param name="remote">The other system.</param>
    /// <param name="listensOn">The IP address that this system listens on.</param>
    public async Task<(Socket Socket, SslStream? Tls, IPAddress Host)> ConnectAsync(Address remote, IPAddress listensOn)
    {
        using var timeout = new CancellationTokenSource(settings.ConnectTimeout);
        var socket = await OpenAsync(remote, listensOn, timeout.Token).ConfigureAwait(false);
        try
        {
            var host = ((IPEndPoint)socket.RemoteEndPoint!).Address;
            if (_unanswered.Count >= UnansweredMax) _unanswered.Clear();
            _unanswered[remote] = host;
            var tls = handshakes is null
                ? null
                : await handshakes.ConnectAsync(socket, remote.Host.Trim('[', ']'), timeout.Token).ConfigureAwait(false);
            return (socket, tls, host);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Call when Akka's handshake has arrived from an actor system.</summary>
    public void OnAnswer(Address remote)
    {
        _unanswered.TryRemove(remote, out _);
        failures.Clear(remote);
    }

    /// <summary>Call when an outgoing connection has closed before Akka's handshake.</summary>
    /// <param name="remote">The other system.</param>
    /// <param name="ownReason">Why this side closed it; null if the other side did.</param>
    public void OnNoAnswer(Address remote, string? ownReason)
    {
        // The cause may be a refused certificate: in TLS 1.3, this side finishes the handshake before the
        // other side has checked the certificate.
        var reason = ownReason ?? "it closed the connection without an answer, and its log says why. "
            + (handshakes?.DescribeRefusal() ?? "It may need TLS, which is off here (raft.secret or "
                + "raft.tls; for the tools, RAFTAKKA_SECRET_FILE)")
            + ". It may also have reached its limit of connections or open files";
        Record(remote, new DialFailure(MessageText.Line(reason), IsOfTls: ownReason is null && handshakes is not null));
    }

    /// <summary>Call when a dial has failed.</summary>
    /// <returns>The exception that tells Akka why.</returns>
    public InvalidAssociationException OnFailure(Exception failure, Address remote)
    {
        var what = failure switch
        {
            OperationCanceledException => $"no answer within {settings.ConnectTimeout.TotalSeconds:0.###} s",
            ObjectDisposedException => "this transport is closed",
            SocketException error => DialFailure.ReasonOf(error, remote.Host),
            _ => MessageText.Line(failure.Message),   // It may quote the other side's certificate.
        };
        Record(remote, new DialFailure(what.TrimEnd('.'), failure is AuthenticationException));

        // Without an inner exception, as Akka would show its text instead of this one.
        return new InvalidAssociationException($"Cannot connect to {remote}: {what}");
    }

    // Avoids .NET's ConnectAsync, which would add the socket to .NET's own epoll set permanently.
    private static async Task ConnectAsync(Socket socket, IPEndPoint remote, CancellationToken stop)
    {
        if (SocketWatch.TryCreate(socket) is not { } watch)
        {
            await socket.ConnectAsync(remote, stop).ConfigureAwait(false);
            return;
        }

        stop.ThrowIfCancellationRequested();
        socket.Blocking = false;
        try
        {
            socket.Connect(remote);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            await watch.Until(Readiness.Writable, stop);
            var error = (int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
            if (error != 0) throw new SocketException(error);

            // The wait has ended without a connection, because the kernel had no memory for the wait.
            if (!socket.Connected) throw new SocketException((int)SocketError.NoBufferSpaceAvailable);
        }

        socket.Blocking = true;   // NetworkStream requires it.
    }

    // Warn only about TLS failures. A server that is down is routine, but a refused certificate needs an
    // operator, even if other servers work.
    private void Record(Address remote, DialFailure failure)
    {
        if (failures.Record(remote, failure) && failure.IsOfTls)
            warnings.Warn(
                _unanswered.GetValueOrDefault(remote, IPAddress.None),
                $"Cannot connect to {remote.Host}:{remote.Port}: {failure.Reason}.");
    }

    private Task<Socket> OpenAsync(Address remote, IPAddress listensOn, CancellationToken timeout)
    {
        return IPAddress.TryParse(remote.Host, out var literal)
            ? ToAddressAsync(literal, timeout)
            : ConnectionRace.RunAsync(
                HostNames.Families(settings.UsesIPv6), ToFamilyAsync, () => delay(HeadStart), timeout);

        async Task<Socket> ToFamilyAsync(AddressFamily family, CancellationToken stop)
        {
            var found = await Resolve(remote.Host, family, stop).ConfigureAwait(false);
            var first = _unanswered.TryGetValue(remote, out var last) ? Array.IndexOf(found, last) + 1 : 0;

            // Shorten the delay between attempts, so that the last address still gets half of the timeout.
            var share = settings.ConnectTimeout / (2 * found.Length);
            return await ConnectionRace.RunAsync<IPAddress>(
                [.. found[first..], .. found[..first]], ToAddressAsync,
                () => delay(share > TimeSpan.Zero && share < HeadStart ? share : HeadStart), stop)
                .ConfigureAwait(false);
        }

        async Task<Socket> ToAddressAsync(IPAddress address, CancellationToken stop)
        {
            var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                settings.Prepare(socket);
                TcpSettings.BindToOwnAddress(socket, listensOn, address);
                await ConnectAsync(socket, new(address, remote.Port ?? 0), stop).ConfigureAwait(false);
                return socket;
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }
    }
}
