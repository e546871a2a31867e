using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote.Transport.DotNetty;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Tcp;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Security;

/// <summary>Which of Akka's own TLS counts as open, held against what Akka does.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class AkkaSslTests : IDisposable
{
    private const string OneSided = "require-mutual-authentication = off";
    private const string Unchecked = "suppress-validation = on";

    private readonly TempFolder _folder = new();
    private readonly string _address = $"127.0.0.1:{FreePorts.Find(1).Single()}";

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", "", null)]
    [InlineData(OneSided, "", "require-mutual-authentication is off")]
    [InlineData(Unchecked, "", "suppress-validation is on")]
    [InlineData("", "one-sided", "require-mutual-authentication is off")]
    [InlineData("", "unchecked", "suppress-validation is on")]
    [InlineData($"{OneSided}, {Unchecked}", "strict", null)]
    [InlineData("", "own validator", null)]
    public async Task Akkas_port_counts_as_open_exactly_if_it_serves_a_stranger(
        string hocon, string setup, string? cause)
    {
        using var own = X509CertificateLoader.LoadPkcs12(NewCertificate(), password: null);
        await using var node = await StartAsync(Ssl("instance", hocon), setup switch
        {
            "one-sided" => new(own, suppressValidation: false, requireMutualAuthentication: false),
            "unchecked" => new(own, suppressValidation: true),
            "strict" => new(own, suppressValidation: false),
            "own validator" => new(own, suppressValidation: true, true, (_, _, _, _, _) => false),
            _ => null,
        });

        var gaps = RemotingPorts.OpenIn(node.System).Select(port => port.Gap);

        Assert.Equal(cause is not null, await ServesStrangerAsync(node));
        if (cause is null) Assert.Empty(gaps);
        else Assert.Contains(cause, Assert.Single(gaps), StringComparison.Ordinal);
    }

    private static byte[] NewCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=anyone", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        return certificate.Export(X509ContentType.Pkcs12, "");
    }

    // After a refusal, the dead letters answer that there is no such actor.
    private async Task<bool> ServesStrangerAsync(HostedNode node)
    {
        using var stranger = ActorSystem.Create("stranger", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            {{Ssl("stranger", Unchecked)}}
            """).WithFallback(Patience.Akka));
        var address = ((ExtendedActorSystem)node.System).Provider.DefaultAddress;

        var identity = await stranger.ActorSelection($"{address}/user")
            .Ask<ActorIdentity>(new Identify(null), Patience.Limit);

        await stranger.Terminate();
        return identity.Subject is not null;
    }

    private string Ssl(string name, string more)
    {
        File.WriteAllBytes(_folder[name], NewCertificate());
        return $$"""
            akka.remote.dot-netty.tcp.enable-ssl = on
            akka.remote.dot-netty.tcp.ssl {
              certificate { path = {{HoconPath.Quoted(_folder[name])}}, password = "" }
              {{more}}
            }
            """;
    }

    private Task<HostedNode> StartAsync(string hocon, DotNettySslSetup? setup = null) =>
        HostedNode.StartAsync(akka =>
        {
            if (setup is not null) akka.AddSetup(setup);
            akka.AddHocon(hocon, HoconAddMode.Prepend).WithRaftCluster(_folder["data"], _address);
        });
}
