using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using RaftAkka.Access;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Calls;
using RaftAkka.Inbound;
using RaftAkka.KeyValue;
using RaftAkka.Memory;
using RaftAkka.Tls;
using RaftAkka.Wire;

namespace RaftAkka.Etcd.Http;

/// <summary>Detects each connection's protocol, and the rights that its certificate grants.</summary>
/// <param name="tls">The handshakes, and the rules if clients have certificates; null without TLS.</param>
/// <param name="memory">The memory budget for calls. Its size also limits the connections' memory.</param>
/// <param name="warnings">The log for refused connections.</param>
/// <param name="open">Closes the connections whose certificate loses its trust.</param>
internal sealed class EtcdConnections(
    (TlsHandshakes Handshakes, AccessRules? Rules)? tls, MemoryBudget memory, RemoteWarnings warnings,
    OpenConnections open)
{
    // Each connection's own budget for one guest call, in addition to the budget that all guests share.
    private const int LoginBytes = 16 * 1024;

    private static readonly TimeSpan FirstBytesTimeout = TimeSpan.FromSeconds(30);

    // Below this rate, Kestrel closes a connection with all its calls. Its default grace of 5 s is too
    // short for a busy machine or a lossy link, and includes the waits of RequestPace.
    private static readonly MinDataRate RequestRateMin = new(bytesPerSecond: 240, TimeSpan.FromSeconds(30));

    private readonly RequestPace _pace = new(RequestPace.QueueGlobally);
    private readonly ConnectionBuffers _buffers =
        new(() => memory.Max, (connection, reason) => WarnOfClosed(warnings, connection, reason));

    public void Configure(KestrelServerOptions kestrel, IEnumerable<IPEndPoint> addresses, WarmUp warmUp)
    {
        kestrel.AddServerHeader = false;
        kestrel.RequestHeaderEncodingSelector = AuthorityEncoding.Of;
        kestrel.AllowAlternateSchemes = true;   // A plain connection looks like one with TLS: see PlainHttp2.

        // No body limit: the methods limit each message, and the memory budget limits the number of calls.
        kestrel.Limits.MaxRequestBodySize = null;
        kestrel.Limits.KeepAliveTimeout = TimeSpan.FromHours(2);
        kestrel.Limits.MinRequestBodyDataRate = RequestRateMin;
        kestrel.Limits.MinResponseDataRate = null;

        // These limits bound one connection. A client that resets its calls can leave about ten streams
        // behind for each that it may open. Without the headers that RequestHeads drops, such a stream takes
        // up to 20 KiB: 6 for itself, 8 for the copies of its request line, and the rest for an empty table
        // of headers. So with one stream for each 512 KiB, a connection holds up to 10 * 20 / 512, or two
        // fifths, of the heap. Headers that the endpoint never gets count in ConnectionBuffers instead.
        kestrel.Limits.MaxRequestLineSize = 2048;
        kestrel.Limits.MaxRequestHeadersTotalSize = RequestHeads.SentBytesMax;
        kestrel.Limits.Http2.MaxStreamsPerConnection =
            (int)Math.Min(10_000, MemoryPlan.ProcessHeap / (512 * 1024));

        // Kestrel reopens a connection's flow-control window only as requests are read, so with a small
        // window, a few unread streams would stall all calls. ConnectionBuffers limits the unread requests of
        // all connections. The window is half of that limit, so one client's burst waits instead of getting
        // its connection closed.
        kestrel.Limits.Http2.InitialConnectionWindowSize = (int)Math.Clamp(memory.Max / 2, 1 << 19, 1 << 30);
        kestrel.Limits.Http2.InitialStreamWindowSize = 128 * 1024;
        kestrel.Limits.Http2.KeepAlivePingDelay = TimeSpan.FromMinutes(10);
        kestrel.Limits.Http2.KeepAlivePingTimeout = TimeSpan.FromMinutes(1);
        foreach (var address in addresses) kestrel.Listen(address, listen => Configure(listen, tls));
        kestrel.Listen(warmUp.EndPoint, listen => Configure(listen, secured: null));
    }

    private static IPAddress HostOf(BaseConnectionContext connection) =>
        CallerHost.Of(((IPEndPoint)connection.RemoteEndPoint!).Address);

    private static void WarnOfClosed(RemoteWarnings log, BaseConnectionContext connection, string reason) =>
        log.Warn(
            HostOf(connection),
            $"etcd endpoint: closed a connection from {connection.RemoteEndPoint}: {reason}.");

    private void Configure(ListenOptions listen, (TlsHandshakes, AccessRules?)? secured)
    {
        listen.Use(next => connection => _buffers.ServeAsync(connection, next));
        listen.Use(next => connection => HalfClose.ServeAsync(connection, next));
        if (secured is not var (handshakes, rules))
        {
            listen.Use(next => connection => IdentifyAsync(connection, rules: null, next));
            listen.Use(next => connection => DetectProtocolAsync(connection, next));
            listen.Use(next => connection => LimitStreamsAsync(connection, next));
            return;
        }

        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = hello => new ValueTask<SslServerAuthenticationOptions>(handshakes.ServerOptions(
                refusal => Warn(hello.Connection, refusal), peer => hello.Connection.Features.Set(peer))),
        });
        listen.Use(next => connection => ServeWhileTrustedAsync(connection, next));
        listen.Use(next => connection => IdentifyAsync(connection, rules, next));
        listen.Use(next => connection => LimitStreamsAsync(connection, next));
    }

    private async Task ServeWhileTrustedAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var serving = next(connection);
        if (connection.Features.Get<PeerCertificate>() is { } peer)
            open.Add(new OpenConnection(peer, () => !serving.IsCompleted, Close));
        await serving;

        void Close(string reason)
        {
            WarnOfClosed(warnings, connection, reason);
            connection.Abort();
        }
    }

    private async Task LimitStreamsAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var transport = connection.Transport;
        if (connection.Features.Get<ITlsApplicationProtocolFeature>() is { ApplicationProtocol: var protocol }
            && protocol.Span.SequenceEqual(SslApplicationProtocol.Http2.Protocol.Span))
        {
            var held = connection.Features.GetRequiredFeature<ConnectionMemory>();
            var charges = new StreamCharges(held, endedBytesMax: memory.Max / 8);
            connection.Features.Set(charges);
            connection.Features.GetRequiredFeature<IConnectionHeartbeatFeature>()
                .OnHeartbeat(_ => charges.Fade(), charges);
            connection.Transport = new HalfClose.Pipes(
                _pace.Apply(transport.Input, charges.OnHeaders, charges.AwaitCallsAsync), transport.Output);
        }

        await next(connection);
        connection.Transport = transport;
    }

    private static Task IdentifyAsync(
        ConnectionContext connection, AccessRules? rules, ConnectionDelegate next)
    {
        var certificate = connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate;
        connection.Features.Set(new MemoryBudget(() => LoginBytes));
        connection.Features.Set(new CallOrigin(HostOf(connection))
        {
            Grant = rules?.GrantOf(certificate!).At(() => KeyValuePolicy.Instance),
            CommonName = rules is null ? null : CallOrigin.CommonNameOf(certificate!),
            Closed = connection.Features.GetRequiredFeature<HalfClose>().Closed,
        });
        return next(connection);
    }

    private void Warn(ConnectionContext connection, string reason) => warnings.Warn(
        HostOf(connection),
        $"etcd endpoint: refused a connection from {connection.RemoteEndPoint}: {reason}.");

    // Without TLS nothing negotiates the protocol, but HTTP/2 begins with "PRI", which is no HTTP/1 method.
    private static async Task DetectProtocolAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        bool isHttp2;
        using (var timeout = new CancellationTokenSource(FirstBytesTimeout))
        {
            var first = (await connection.Transport.Input.ReadAtLeastAsync(3, timeout.Token)).Buffer;
            isHttp2 = new System.Buffers.SequenceReader<byte>(first).IsNext("PRI"u8);
            connection.Transport.Input.AdvanceTo(first.Start);
            if (isHttp2)
            {
                connection.Features.Set<ITlsApplicationProtocolFeature>(PlainHttp2.Instance);
                connection.Features.Set<ITlsConnectionFeature>(PlainHttp2.Instance);
            }
        }

        await (isHttp2 ? next(connection) : HalfClose.ServePlainAsync(connection, next));
    }

    // Fakes the TLS features, because Kestrel chooses the protocol only from what TLS has negotiated.
    private sealed class PlainHttp2 : ITlsApplicationProtocolFeature, ITlsConnectionFeature
    {
        public static readonly PlainHttp2 Instance = new();

        public ReadOnlyMemory<byte> ApplicationProtocol => SslApplicationProtocol.Http2.Protocol;

        public X509Certificate2? ClientCertificate { get; set; }

        public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) =>
            Task.FromResult(ClientCertificate);
    }
}
