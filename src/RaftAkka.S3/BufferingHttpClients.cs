using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Amazon.Runtime;
using RaftAkka.Targets;

namespace RaftAkka.S3;

/// <summary>
/// HTTP clients that receive a whole answer before the SDK sees it, unless it is an object's content.
/// </summary>
/// <remarks>
/// The SDK parses listings, errors and credentials with blocking reads, on the thread that got the headers.
/// Such a read ignores cancellation. It also holds a thread of the pool, which has only one for each core,
/// and which a server needs for its heartbeats and its clients.
/// </remarks>
internal sealed class BufferingHttpClients : HttpClientFactory
{
    // The SDK applies these settings only to clients of its own.
    public override HttpClient CreateHttpClient(IClientConfig clientConfig)
    {
        var sockets = new SocketsHttpHandler
        {
            AllowAutoRedirect = clientConfig.AllowAutoRedirect,
            ConnectCallback = ConnectAsync,
            ConnectTimeout = clientConfig.ConnectTimeout ?? Timeout.InfiniteTimeSpan,
            Proxy = clientConfig.GetWebProxy(),   // Null means the proxy of the environment.
            SslOptions = { CertificateChainPolicy = PolicyOfCaBundle() },
        };
        var client = new HttpClient(new BufferingHandler(sockets));
        if (clientConfig.Timeout is { } timeout) client.Timeout = timeout;
        return client;
    }

    private static X509ChainPolicy? PolicyOfCaBundle()
    {
        var bundle = Environment.GetEnvironmentVariable("AWS_CA_BUNDLE");
        if (string.IsNullOrWhiteSpace(bundle)) return null;

        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        try
        {
            policy.CustomTrustStore.ImportFromPemFile(bundle);
            return policy;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new BackupTargetException(
                $"AWS_CA_BUNDLE cannot be read: {e.Message.TrimEnd('.')}. Name a PEM file there.");
        }
    }

    private static async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, cancellation).ConfigureAwait(false);
            Tune(socket);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static void Tune(Socket socket)
    {
        const int TcpNotSentLowWatermark = 25;
        try
        {
            // While a server joins parts, only probes tell its silence from a dropped connection.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 10);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 4);

            // Linux takes megabytes of an upload at once, and a slow link would look silent while it sends
            // them. Unlike a small send buffer, this option does not limit the bytes in flight.
            if (OperatingSystem.IsLinux())
                socket.SetRawSocketOption(
                    (int)SocketOptionLevel.Tcp, TcpNotSentLowWatermark, BitConverter.GetBytes(128 * 1024));
        }
        catch (SocketException)
        {
            // A sandbox may lack an option. The limits of silence still hold.
        }
    }
}
