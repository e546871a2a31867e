using System.Security.Cryptography.X509Certificates;
using RaftAkka.Processes.Support;
using RaftAkka.Testing.Network;

namespace RaftAkka.Processes;

/// <summary>
/// A server process refuses each kind of bad peer with one line, and serves its client before and after. Each peer has an address of
/// its own, because a server warns of one host only every ten seconds.
/// </summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class TlsMatrixTests(TlsServer server) : IClassFixture<TlsServer>
{
    [TheoryOn(Systems.WithLoopbackRange)]
    [InlineData("foreign", "127.0.0.11", "CN=foreign.* is not trusted")]
    [InlineData("expired", "127.0.0.12", "CN=expired.* is not trusted: .*expired")]
    [InlineData("revoked", "127.0.0.13", "CN=revoked.* is revoked")]
    [InlineData("elsewhere", "127.0.0.14", "certificate")]
    [InlineData("none", "127.0.0.15", "it sent no certificate")]
    [InlineData("plain", "127.0.0.16", "TLS")]
    public async Task A_bad_peer_is_refused_with_its_address_and_the_reason(string kind, string host, string reason)
    {
        await using var client = new TestClient(server.ClientFile);
        await client.Keys.PutAsync(kind, "before");
        using var certificate = kind is "none" or "plain" ? null : server.CertificateOf(kind);

        await IntrudeAsync(host, usesTls: kind != "plain", certificate);

        await server.Node.ComplainsAsync($"{host}:");
        await client.Keys.PutAsync(kind, "after");
        Assert.Matches(reason, Assert.Single(server.Node.Error.Split('\n'), line => line.Contains(host, StringComparison.Ordinal)));
    }

    [Theory, Numbers(1, 4)]
    public async Task Random_records_after_a_handshake_close_only_their_connection(int seed)
    {
        await using var client = new TestClient(server.ClientFile);
        using var stranger = await Stranger.WithHandshakeAsync(server.Port, seed, certificate: server.Certificate);
        byte[] record = [(byte)(19 + seed), 3, 3, 1, 0, .. new byte[256]];   // Each of the four types of records.
        new Random(seed).NextBytes(record.AsSpan(5));

        await stranger.SendUnencryptedAsync(record);
        await stranger.ClosedAsync();

        await client.Keys.PutAsync("k", "v");
        Assert.DoesNotContain("internal error", server.Node.Error, StringComparison.Ordinal);
    }

    private async Task IntrudeAsync(string host, bool usesTls, X509Certificate2? certificate)
    {
        using var stranger = await Stranger.ConnectAsync(server.Port, host: host);
        try
        {
            if (usesTls) await stranger.EncryptAsync(certificate);
            await stranger.SendAsync(AkkaFrames.HandshakeOf("raftakka", host, 1));
            await stranger.ClosedAsync();
        }
        catch (IOException)
        {
            // The server has closed the connection before the frame.
        }
    }
}
