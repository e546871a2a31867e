using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Tls;

namespace RaftAkka.Tests.Tls;

/// <summary>
/// Which certificates are accepted, from the process that connects and from the one that is connected to: the table of
/// <c>docs/operating/security.md</c>. <see cref="TlsConnectionTests"/> has what a refused process does to others.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class CertificateMatrixTests : IDisposable
{
    // A name, because .NET resumes no TLS session with an IP address.
    private const string Host = "n2.example.com";
    private const string Accepted = "";
    private const string NotTrusted = "is not trusted: ";
    private const string OtherHost = "does not name the host that this process connected to";

    private readonly CertificateFolder _files = new();
    private readonly CertificateFolder _others = new();
    private readonly X509Certificate2 _expired;

    public CertificateMatrixTests() => _expired = _files.Authority("old", _files.Root, TimeSpan.FromDays(-1));

    public void Dispose()
    {
        _files.Dispose();
        _others.Dispose();
        _expired.Dispose();
    }

    [Theory]
    [InlineData("valid", Accepted, Accepted)]
    [InlineData("of the root", Accepted, Accepted)]
    [InlineData("of a sibling CA", Accepted, Accepted)]
    [InlineData("without its CA", "ends at the issuer CN=issuing", "ends at the issuer CN=issuing")]
    [InlineData("of an expired CA", "its CA CN=old expired on ", "its CA CN=old expired on ")]
    [InlineData("for web servers", "usage clientAuth", Accepted)]
    [InlineData("for clients", Accepted, NotTrusted)]
    [InlineData("for another host", Accepted, OtherHost)]
    [InlineData("expired", NotTrusted, NotTrusted)]
    [InlineData("not valid yet", NotTrusted, NotTrusted)]
    [InlineData("of another CA", NotTrusted, NotTrusted)]
    [InlineData("revoked", "is revoked", "is revoked")]
    public Task A_certificate_is_accepted_or_refused_with_the_reason(string certificate, string ofClient, string ofServer) =>
        AssertJudgedAsync(certificate, ofClient, ofServer);

    [Theory]
    [InlineData("valid", Accepted, Accepted)]
    [InlineData("without its CA", Accepted, Accepted)]
    [InlineData("of a subordinate CA", Accepted, Accepted)]
    [InlineData("of the root", "ends at the issuer CN=root", "ends at the issuer CN=root")]
    [InlineData("of a sibling CA", "ends at the issuer CN=root", "ends at the issuer CN=root")]
    [InlineData("of another CA", NotTrusted, NotTrusted)]   // With the same name and serial number.
    [InlineData("of a certificate that is no CA", NotTrusted, NotTrusted)]
    [InlineData("of an expired CA", "its CA CN=old expired on ", "its CA CN=old expired on ")]
    [InlineData("for clients", Accepted, "usage serverAuth")]
    [InlineData("for web servers", "usage clientAuth", Accepted)]
    [InlineData("for another host", Accepted, OtherHost)]
    [InlineData("expired", "it expired on ", "it expired on ")]
    [InlineData("not valid yet", NotTrusted, NotTrusted)]
    [InlineData("revoked", "is revoked", "is revoked")]
    public Task An_issuing_CA_is_trusted_without_its_root_and_its_siblings(
        string certificate, string ofClient, string ofServer)
    {
        _files.Trust(_files.Issuing, _expired);
        return AssertJudgedAsync(certificate, ofClient, ofServer);
    }

    private async Task AssertJudgedAsync(string certificate, string ofClient, string ofServer)
    {
        _files.Issue("good", [Host]);
        var shown = Process(Settings(certificate));
        var good = Process(_files.Settings("good"));

        // A second connection that resumed the first one's session would lack the intermediate CA.
        for (var connection = 0; connection < 2; connection++)
        {
            AssertRefused(ofClient, (await ConnectAsync(from: shown, to: good)).ByServer);
            AssertRefused(ofServer, (await ConnectAsync(from: good, to: shown)).ByClient);
        }
    }

    [Fact]
    public async Task A_client_without_a_certificate_or_without_TLS_is_refused()
    {
        _files.Issue("good", [Host]);
        var server = Process(_files.Settings("good"));

        var bare = await ConnectAsync(server, socket => ShakeAsync(socket, new SslClientAuthenticationOptions()));
        var plain = await ConnectAsync(server, async socket =>
        {
            await socket.SendAsync(Encoding.ASCII.GetBytes("GET / HTTP/1.1\r\n\r\n"));
            return Stream.Null;
        });

        AssertRefused("it sent no certificate", bare.ByServer);
        AssertRefused("may not use TLS", plain.ByServer);
    }

    [Theory]
    [InlineData(SslProtocols.Tls13, Accepted)]
    [InlineData(SslProtocols.Tls12, Accepted)]
#pragma warning disable SYSLIB0039, CA5397 // It is obsolete, which is the point.
    [InlineData(SslProtocols.Tls11, "the TLS handshake failed")]
#pragma warning restore SYSLIB0039, CA5397
    public async Task Old_versions_of_TLS_are_refused(SslProtocols version, string refusal)
    {
        _files.Trust(_files.Issuing);
        using var certificate = X509Certificate2.CreateFromPemFile(_files.Issue("good", [Host]));

        var (byServer, _) = await ConnectAsync(Process(_files.Settings("good")), socket => ShakeAsync(
            socket, new SslClientAuthenticationOptions { EnabledSslProtocols = version, ClientCertificates = [certificate] }));

        AssertRefused(refusal, byServer);
    }

    private string Settings(string certificate)
    {
        string[] here = [Host];
        _files.Issuing = certificate switch
        {
            "of the root" => _files.Root,
            "of a sibling CA" => _files.Authority("sibling", _files.Root),
            "of a subordinate CA" => _files.Authority("subordinate", _files.Issuing),
            "of an expired CA" => _expired,
            "of a certificate that is no CA" => X509Certificate2.CreateFromPemFile(_files["good.pem"]),
            _ => _files.Issuing,
        };
        switch (certificate)
        {
            case "for clients": _files.Issue("shown", []); break;
            case "for another host": _files.Issue("shown", ["127.0.0.2", "n1.example.com"]); break;
            case "expired": _files.Issue("shown", here, DateTimeOffset.UtcNow.AddDays(-30), TimeSpan.FromDays(10)); break;
            case "not valid yet": _files.Issue("shown", here, DateTimeOffset.UtcNow.AddDays(1)); break;
            case "without its CA": _files.Issue("shown", here, withIssuer: false); break;
            case "for web servers": _files.Issue("shown", here, usages: [CertificateFolder.ServerAuth]); break;
            case "of another CA":
                _others.Issue("shown", here);
                return _others.Settings("shown", trusts: _files);
            default: _files.Issue("shown", here); break;
        }

        if (certificate == "revoked") _files.Revoke("shown");
        return _files.Settings("shown");
    }

    private static TlsHandshakes Process(string settings)
    {
        var read = TlsSettings.From(ConfigurationFactory.ParseString(settings))!;
        return new TlsHandshakes(
            read, new TlsCredentialStore(read, NoLogger.Instance, new Clock()));
    }

    private static Task<(string? ByServer, string? ByClient)> ConnectAsync(TlsHandshakes from, TlsHandshakes to) =>
        ConnectAsync(to, async socket => await from.ConnectAsync(socket, Host, CancellationToken.None));

    /// <summary>Connects, and exchanges a byte in both directions.</summary>
    /// <returns>Why either side has refused the other one; null if it has not.</returns>
    private static async Task<(string? ByServer, string? ByClient)> ConnectAsync(TlsHandshakes to, Func<Socket, Task<Stream>> shake)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(listener.LocalEndpoint);
        using var server = await listener.AcceptSocketAsync();

        var refusals = await Task.WhenAll(
            RefusalAsync(server, async socket => await to.AcceptAsync(socket, CancellationToken.None)), RefusalAsync(client, shake))
            .WaitAsync(Patience.Limit);
        return (refusals[0], refusals[1]);
    }

    private static async Task<string?> RefusalAsync(Socket socket, Func<Socket, Task<Stream>> shake)
    {
        try
        {
            var stream = await shake(socket);
            await stream.WriteAsync(new byte[1]);
            await stream.ReadExactlyAsync(new byte[1]);
            return null;
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            socket.Dispose();
            return e.Message;
        }
    }

    private static async Task<Stream> ShakeAsync(Socket socket, SslClientAuthenticationOptions options)
    {
        options.TargetHost = Host;
        options.RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null;
        var stream = new SslStream(new NetworkStream(socket));
        await stream.AuthenticateAsClientAsync(options);
        return stream;
    }

    private sealed class Clock : ITimeProvider
    {
        public DateTimeOffset Now => DateTimeOffset.UtcNow;

        public TimeSpan MonotonicClock => TimeSpan.FromMilliseconds(Environment.TickCount64);

        public TimeSpan HighResMonotonicClock => MonotonicClock;
    }

    private static void AssertRefused(string expected, string? refusal)
    {
        if (expected == Accepted) Assert.Null(refusal);
        else Assert.Contains(expected, refusal, StringComparison.Ordinal);
    }
}
