using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.KeyValue;

namespace RaftAkka.Hosting.Tests;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class HostedTlsTests : HostedApplication
{
    [Fact]
    public async Task A_server_and_its_client_speak_TLS_with_the_certificate_in_the_applications_configuration()
    {
        using var certificate = SelfSigned();
        using var host = Host(services => services.AddRaft(Server).AddTypedClient<IKeyValueClient, KeyValueClient>(), Tls(certificate));
        await host.StartAsync();

        await host.Services.GetRequiredService<IKeyValueClient>().PutAsync("greeting", "hello");

        await ShakeHandsAsync(Address, certificate);
        await host.StopAsync();
    }

    // With Akka's own transport, such a server would end the client's actor system.
    [Fact]
    public async Task An_application_does_not_notice_a_server_with_a_certificate_that_is_not_trusted()
    {
        using var certificate = SelfSigned();
        using var untrusted = SelfSigned();
        using var bad = new TcpListener(IPAddress.Loopback, 0);
        bad.Start();
        var refused = RefusalAsync(bad, untrusted);
        using var server = Host(services => services.AddRaft(Server), Tls(certificate));
        await server.StartAsync();
        using var application = Host(
            services => services.AddRaftClient(options =>
            {
                options.Cluster = "hosted";
                options.Seeds.Add($"{bad.LocalEndpoint}");
                options.Seeds.Add(Address);
            }).AddTypedClient<IKeyValueClient, KeyValueClient>(),
            [.. Tls(certificate).Where(setting => !setting.Key.Contains("Access", StringComparison.Ordinal))
                .Select(setting => (setting.Key.Replace("Raft:", "Raft:Client:", StringComparison.Ordinal), setting.Value))]);
        await application.StartAsync();
        var client = application.Services.GetRequiredService<IKeyValueClient>();

        await client.PutAsync("greeting", "hello");
        await refused;
        await client.PutAsync("greeting", "hello again");

        await application.StopAsync();
        await server.StopAsync();
    }

    // Ends when a client has refused the certificate.
    private static async Task RefusalAsync(TcpListener listener, X509Certificate2 certificate)
    {
        using var caller = await listener.AcceptTcpClientAsync();
        await using var stream = new SslStream(caller.GetStream());
        try
        {
            await stream.AuthenticateAsServerAsync(certificate);
            Assert.Equal(0, await stream.ReadAsync(new byte[1]));
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            // It says so in an alert, or only closes the connection.
        }
    }

    private (string Key, string? Value)[] Tls(X509Certificate2 certificate)
    {
        File.WriteAllText(PathOf("own.pem"), $"{certificate.ExportCertificatePem()}\n{KeyOf(certificate)}");
        return
        [
            ("Raft:Tls:Enabled", "true"), ("Raft:Tls:Certificate", PathOf("own.pem")), ("Raft:Tls:Authorities:0", PathOf("own.pem")),
            ("Raft:Tls:Access:0:Names:0", "CN=n1"), ("Raft:Tls:Access:0:Roles:0", "peer"), ("Raft:Tls:Access:0:Roles:1", "write"),
        ];
    }

    // Fails if the other side speaks no TLS, or has another certificate.
    internal static async Task ShakeHandsAsync(string address, X509Certificate2 certificate)
    {
        using var caller = new TcpClient();
        await caller.ConnectAsync(IPEndPoint.Parse(address));
        await using var stream = new SslStream(caller.GetStream());
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "127.0.0.1",
            ClientCertificates = [certificate],
            RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.GetCertHashString() == certificate.Thumbprint,
        });
    }

    internal static string KeyOf(X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        return key.ExportPkcs8PrivateKeyPem();
    }

    internal static X509Certificate2 SelfSigned()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=n1", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, critical: true));
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }
}
