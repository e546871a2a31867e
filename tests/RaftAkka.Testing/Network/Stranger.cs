using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Testing.Network;

/// <summary>A raw socket to a server's port, with hand-made frames of Akka.Remote.</summary>
internal sealed partial class Stranger : IDisposable
{
    private const string System = "stranger";
    private const string Here = "127.0.0.1";

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly int _server;
    private readonly int _port;
    private readonly string _host;
    private SslStream? _tls;

    private Stranger(int server, int port, string host) => (_server, _port, _host) = (server, port, host);

    /// <summary>The stranger's own address.</summary>
    public string Address => string.Create(CultureInfo.InvariantCulture, $"akka.tcp://{System}@{_host}:{_port}");

    /// <summary>Connects, and sends nothing.</summary>
    /// <param name="server">The server's port.</param>
    /// <param name="port">The port that the stranger says it has.</param>
    /// <param name="host">The loopback address that it connects from.</param>
    public static async Task<Stranger> ConnectAsync(int server, int port = 1, string host = Here)
    {
        var stranger = new Stranger(server, port, host);
        try
        {
            if (host != Here) stranger._socket.Bind(new IPEndPoint(IPAddress.Parse(host), 0));
            await stranger._socket.ConnectAsync(IPAddress.Loopback, server);
            return stranger;
        }
        catch
        {
            stranger.Dispose();
            throw;
        }
    }

    /// <summary>Connects and shakes hands.</summary>
    /// <param name="server">The server's port.</param>
    /// <param name="port">The port that the stranger says it has.</param>
    /// <param name="host">The loopback address that it connects from.</param>
    /// <param name="certificate">What it shows to a server with TLS; null for one without.</param>
    public static async Task<Stranger> WithHandshakeAsync(
        int server, int port = 1, string host = Here, X509Certificate2? certificate = null)
    {
        var stranger = await ConnectAsync(server, port, host);
        try
        {
            if (certificate is not null) await stranger.EncryptAsync(certificate);
            await stranger.SendAsync(AkkaFrames.HandshakeOf(System, host, port, (ulong)port));
            await stranger.FrameAsync();
            return stranger;
        }
        catch
        {
            stranger.Dispose();
            throw;
        }
    }

    public Task SendAsync(byte[] frame) => SendBytesAsync(AkkaFrames.OnTheWire(frame));

    public async Task SendBytesAsync(byte[] bytes)
    {
        if (_tls is null) await _socket.SendAsync(bytes);
        else await _tls.WriteAsync(bytes);
    }

    /// <summary>Sends bytes past TLS, as an attacker on the network can.</summary>
    public Task SendUnencryptedAsync(byte[] bytes) => _socket.SendAsync(bytes);

    /// <summary>Sends a message to an actor of the server.</summary>
    public Task TellAsync(string path, byte[] payload, ulong sequence = ulong.MaxValue) => SendAsync(AkkaFrames.To(
        string.Create(CultureInfo.InvariantCulture, $"akka.tcp://raftakka@127.0.0.1:{_server}{path}"),
        payload, $"{Address}/user/stranger", sequence));

    /// <summary>Introduces itself as a client, and gets the path of its session.</summary>
    public async Task<string> BecomeClientAsync(string cluster)
    {
        await TellAsync("/", AkkaFrames.Selection(
            AkkaFrames.Payload(AkkaFrames.Raft, "cc1", AkkaFrames.Message(connect =>
            {
                AkkaFrames.Text(connect, 1, cluster);
                AkkaFrames.Text(connect, 2, "raft");
                AkkaFrames.Text(connect, 3, $"stranger-{_host}-{_port}");
            })), "user", "raft", "sessions"));
        while (true)
        {
            var frame = await FrameAsync();
            if (frame.Length == 0) throw new IOException("The server has closed the connection.");

            var answer = Encoding.Latin1.GetString(frame);
            if (SessionPath().Match(answer) is { Success: true } found) return found.Value;
        }
    }

    /// <summary>Asks its session for a key's value, from this server's state.</summary>
    public Task AskAsync(string session, long batch, string key) => TellAsync(session, AkkaFrames.Payload(
        AkkaFrames.Raft, "sq1", AkkaFrames.Message(query =>
        {
            AkkaFrames.Number(query, 1, (ulong)batch);
            AkkaFrames.Number(query, 2, (ulong)ReadConsistency.Stale);
            AkkaFrames.Bytes(query, 15, CommandBatch.Encode(
                SessionId.None, default, [new Command(new SequenceNumber(1), Request.Get(Encoding.UTF8.GetBytes(key)))]));
        })));

    /// <summary>Asks its session for a key's value many times, without waiting for answers.</summary>
    public async Task AskOftenAsync(string session, int times, string key)
    {
        for (var batch = 1; batch <= times; batch++) await AskAsync(session, batch, key);
    }

    /// <summary>Waits for the answer to the batch of its session that waits longest: results, or a refusal.</summary>
    public async Task AnsweredAsync()
    {
        while (true)
        {
            var frame = await FrameAsync();
            if (frame.Length == 0) throw new IOException("The server has closed the connection.");
            if (frame.AsSpan().IndexOf("br1"u8) >= 0 || frame.AsSpan().IndexOf("bf1"u8) >= 0) return;

            // A heartbeat of the server, which closes connections on which it hears nothing.
            await SendAsync(AkkaFrames.Command(AkkaFrames.Heartbeat));
        }
    }

    /// <summary>The next frame that the server sends; empty if it has closed the connection.</summary>
    public async Task<byte[]> FrameAsync()
    {
        var length = await ReadAsync(sizeof(int));
        return length.Length == 0 ? [] : await ReadAsync(BinaryPrimitives.ReadInt32LittleEndian(length));
    }

    /// <summary>Reads until the server closes the connection.</summary>
    public async Task ClosedAsync()
    {
        var buffer = new byte[64 * 1024];
        using var end = new CancellationTokenSource(Patience.Limit);
        try
        {
            while (await ReceiveAsync(buffer, end.Token) > 0)
            {
            }
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            // Closed with bytes of ours unread.
        }
    }

    /// <summary>Says that it sends nothing more, and waits until the server closes too.</summary>
    public Task LeaveAsync()
    {
        _socket.Shutdown(SocketShutdown.Send);
        return ClosedAsync();
    }

    public void Dispose()
    {
        _tls?.Dispose();
        _socket.Dispose();
    }

    /// <summary>Performs the TLS handshake, with a certificate or without.</summary>
    public async Task EncryptAsync(X509Certificate2? certificate)
    {
        _tls = new SslStream(new NetworkStream(_socket, ownsSocket: false));
        using var end = new CancellationTokenSource(Patience.Limit);
        await _tls.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = Here, ClientCertificates = certificate is null ? [] : [certificate],
                RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null,   // The stranger connects to anyone.
            },
            end.Token);
    }

    private async Task<int> ReceiveAsync(Memory<byte> into, CancellationToken end) =>
        _tls is null ? await _socket.ReceiveAsync(into, end) : await _tls.ReadAsync(into, end);

    private async Task<byte[]> ReadAsync(int count)
    {
        var bytes = new byte[count];
        using var end = new CancellationTokenSource(Patience.Limit);
        for (var at = 0; at < count;)
        {
            var some = await ReceiveAsync(bytes.AsMemory(at), end.Token);
            if (some == 0) return [];
            at += some;
        }

        return bytes;
    }

    [GeneratedRegex("/user/raft/sessions/[A-Za-z0-9.#_-]+")]
    private static partial Regex SessionPath();
}
