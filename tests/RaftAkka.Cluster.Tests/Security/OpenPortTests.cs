using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Hosting;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Persistence;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Security;

/// <summary>Applications whose TLS covers less than it seems to. The ports are on loopback.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class OpenPortTests : IDisposable
{
    private const string OfGroups = "akka.raft-cluster.tls", AtTop = "raft.tls";

    private static readonly TimeSpan Validity = TimeSpan.FromDays(90);

    private readonly TempFolder _folder = new();
    private readonly CertificateDirectory _certificates;
    private readonly string _address = $"127.0.0.1:{FreePorts.Find(1).Single()}";

    public OpenPortTests()
    {
        _certificates = new CertificateDirectory(_folder["tls"], TimeProvider.System);
        _certificates.CreateAuthority("shop", Validity);
        _certificates.Issue("instance", ["127.0.0.1"], Validity);
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(OfGroups, true), InlineData(AtTop, true), InlineData($"{AtTop} {OfGroups}", true)]
    [InlineData(OfGroups, false), InlineData("", false)]
    public async Task Each_port_may_have_its_own_TLS_or_none(string sections, bool usesOurTransport)
    {
        await using var node =
            await StartAsync(sections, options => options.UseRaftTransport = usesOurTransport);

        Assert.DoesNotContain("TLS", await node.ReadLogAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(AtTop, false, "", $"Raft's port, which would have no TLS. Move it to {OfGroups}")]
    [InlineData(AtTop, false, "akka.raft-cluster.require-tls = off", $"set {OfGroups}.enabled = off.")]
    [InlineData($"{AtTop} {OfGroups}", false, "", "Akka's own transport ignores raft.tls")]
    [InlineData(OfGroups, false, $"{AtTop}.revoked = ca.crl", $"has no effect. Move it to {OfGroups}.")]
    [InlineData("", false, $"{OfGroups}.certificate = instance.pem", "raft.tls.enabled is not")]
    [InlineData($"{AtTop} {OfGroups}", true, $"{AtTop}.revoked = ca.crl", $"Set {OfGroups}.revoked, too.")]
    [InlineData($"{AtTop} {OfGroups}", true, $"{OfGroups}.revoked = ca.crl", "apply to Akka.Remote's port")]
    public async Task A_setting_that_misses_its_port_fails_the_start(
        string sections, bool usesOurTransport, string more, string mistake)
    {
        WriteRevocationList();

        var failure = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => StartAsync(sections, options => options.UseRaftTransport = usesOurTransport, more));

        Assert.Contains(mistake, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_transport_of_the_applications_own_is_not_called_open()
    {
        await using var node = await StartAsync(OfGroups, _ => { }, $$"""
            akka.remote { enabled-transports = [akka.remote.own], dot-netty.tcp.hostname = "0.0.0.0" }
            akka.remote.own {
              transport-class = "Akka.Remote.Transport.TestTransport, Akka.Remote", applied-adapters = []
              local-address = "own://shop@shop.invalid:1", scheme-identifier = own
              registry-key = "{{Guid.NewGuid()}}", maximum-payload-bytes = 128000b
            }
            """);

        Assert.DoesNotContain("TLS", await node.ReadLogAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_journal_that_the_top_level_does_not_reach_starts_only_if_that_is_meant()
    {
        var failure = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartJournalAsync(""));
        await using var node = await StartJournalAsync("tls.enabled = off");

        Assert.Contains(
            "Move it to akka.persistence.journal.raft.tls.", failure.Message, StringComparison.Ordinal);

        Task<HostedNode> StartJournalAsync(string more) => HostedNode.StartAsync(akka => akka
            .AddHocon(Tls(AtTop, "instance"), HoconAddMode.Prepend)
            .AddHocon(
                $$"""
                akka.persistence.journal.raft { id = n1, members = [{ id = n1, address = "{{_address}}" }] }
                akka.persistence.journal.raft { {{more}} }
                """,
                HoconAddMode.Prepend)
            .WithRaftPersistence(options => options.DataDirectory = _folder["data"]));
    }

    private static string RemotingOf(HostedNode node) =>
        $"127.0.0.1:{((ExtendedActorSystem)node.System).Provider.DefaultAddress.Port}";

    private void WriteRevocationList()
    {
        var (pem, key) = (_folder["tls/ca.pem"], _folder["tls/ca.key"]);
        using var authority = X509Certificate2.CreateFromPemFile(pem, key);
        File.WriteAllBytes(_folder["tls/ca.crl"], new CertificateRevocationListBuilder()
            .Build(authority, 1, DateTimeOffset.UtcNow + Validity, HashAlgorithmName.SHA256));
    }

    private string Tls(string section, string name) => $$"""
        {{section}} {
          enabled = on, directory = {{HoconPath.Quoted(_certificates.Path)}}
          authorities = [ca.pem], certificate = {{name}}.pem, key = {{name}}.key
        }

        """;

    private Task<HostedNode> StartAsync(
        string sections, Action<RaftClusterOptions> configure, string more = "")
    {
        const string Rules = $$"""
            {{OfGroups}}.access = [
              { names = ["CN=instance"], roles = [peer, read, write, admin] }
              { names = ["CN=operator"], roles = [read, write] }
              { names = ["CN=orders"], roles = [read, write], keys = ["order-"] }
            ]
            """;
        var tls =
            sections.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(one => Tls(one, "instance"));
        var rules = sections.Contains(OfGroups, StringComparison.Ordinal) ? Rules : "";
        return HostedNode.StartAsync(akka => akka
            .AddHocon($"{string.Concat(tls)}{rules}\n{more}", HoconAddMode.Prepend)
            .WithRaftCluster(options =>
            {
                (options.DataDirectory, options.Address) = (_folder["data"], _address);
                options.Servers.Add(_address);
                configure(options);
            }));
    }
}
