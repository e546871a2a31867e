using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Tests.Tcp;

[Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
public sealed class TlsEndTests
{
    private const int Records = 100;
    private const int RecordBytes = 200;

    // Two threads in one native session break only a few of these connections.
    [Fact]
    public async Task A_closing_message_beside_a_read_loses_no_record()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=peer", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var server = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true),
        };
        var client = new SslClientAuthenticationOptions
        {
            RemoteCertificateValidationCallback = (_, shown, _, _) => certificate.Equals(shown),
        };
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();

        for (var round = 0; round < 1000; round++)
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(listener.LocalEndpoint);
            using var accepted = await listener.AcceptTcpClientAsync();
            accepted.NoDelay = true;
            await using var own = new SocketTlsStream(socket);
            await using var peer = new SslStream(accepted.GetStream());
            await Task.WhenAll(own.AuthenticateAsClientAsync(client), peer.AuthenticateAsServerAsync(server));
            for (var record = 0; record < Records; record++) await peer.WriteAsync(new byte[RecordBytes]);
            await peer.ShutdownAsync();

            var received = ReadBesideEnd(new TlsChannel(socket, own), endAt: round % Records * RecordBytes);

            Assert.Equal(Records * RecordBytes, received);
            Assert.Equal(0, await peer.ReadAsync(new byte[1]).AsTask().WaitAsync(Patience.Limit));
        }
    }

    private static int ReadBesideEnd(TlsChannel channel, int endAt)
    {
        var received = 0;
        var hasEnded = false;
        using var arrived = new SemaphoreSlim(0);
        channel.Received = () => arrived.Release();
        var closing = new Thread(() =>
        {
            while (Volatile.Read(ref received) < endAt && !Volatile.Read(ref hasEnded)) Thread.SpinWait(1);
            channel.SendEnd();
        });
        closing.Start();

        var buffer = new byte[RecordBytes];
        while ((!channel.Receive(buffer) || arrived.Wait(Patience.Limit)) && channel.ReceivedBytes > 0)
            Interlocked.Add(ref received, channel.ReceivedBytes);

        Volatile.Write(ref hasEnded, true);
        closing.Join();
        return received;
    }
}
