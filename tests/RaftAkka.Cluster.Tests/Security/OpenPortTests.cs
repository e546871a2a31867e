using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Security;

/// <summary>Applications whose TLS covers less than it seems to. They start, and warn.</summary>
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
    [InlineData(OfGroups, true, false, true, "Raft's TLS does not apply to that port")]
    [InlineData(
        AtTop, true, true, false, "raft.tls at the top level of the application's HOCON does not apply")]
    [InlineData(AtTop, false, true, true, "Akka's own transport ignores raft.tls")]
    [InlineData($"{AtTop} {OfGroups}", false, false, true, "set UseRaftTransport")]
    [InlineData($"{AtTop} {OfGroups}", true, false, false, "")]
    [InlineData("", true, false, false, "")]   // On loopback.
    public async Task The_start_names_each_port_that_the_TLS_misses(
        string sections, bool usesOurTransport, bool namesRafts, bool namesAkkas, string explanation)
    {
        await using var node =
            await StartAsync(sections, options => options.UseRaftTransport = usesOurTransport);

        var log = await node.ReadLogAsync();
        Assert.Equal(
            (namesRafts, namesAkkas, namesRafts || namesAkkas, true),
            (Has($"no TLS on Raft's port {_address}"),
                Has($"no TLS on Akka.Remote's port {RemotingOf(node)}"),
                Has("RaftCluster:Secret"), Has(explanation)));

        bool Has(string text) => log.Contains(text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RequireTls_refuses_one_open_port_and_accepts_certificates_on_both()
    {
        static void Require(RaftClusterOptions all) => (all.UseRaftTransport, all.RequireTls) = (true, true);

        var failure =
            await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(OfGroups, Require));
        await using var node = await StartAsync($"{AtTop} {OfGroups}", Require);

        Assert.Contains("there is no TLS on Akka.Remote's port", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RequireTls_does_not_concern_a_node_that_is_alone()
    {
        await using var node = await HostedNode.StartAsync(akka => akka
            .WithRaftCluster(
                options => (options.DataDirectory, options.RequireTls) = (_folder["data"], true)));

        Assert.DoesNotContain("TLS", await node.ReadLogAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(false, false)]
    public async Task A_node_without_any_TLS_warns_beyond_loopback_unless_it_has_opted_out(
        bool? option, bool warns)
    {
        // The only member dials nobody, so nothing looks this name up.
        await using var node = await StartAsync(
            "", options => options.RequireTls = option,
            "akka.remote.dot-netty.tcp.public-hostname = shop.invalid");

        var both = $"no TLS on Raft's port {_address} and on Akka.Remote's port shop.invalid:";
        Assert.Equal(warns, (await node.ReadLogAsync()).Contains(both, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", null, "There is no TLS on Akka.Remote's port shop.invalid:")]
    [InlineData("", true, "There is no TLS on Akka.Remote's port shop.invalid:")]
    [InlineData("", false, null)]
    [InlineData(AtTop, null, "Akka's own transport ignores raft.tls")]
    public async Task A_node_that_is_alone_warns_of_Akkas_port_beyond_loopback(
        string section, bool? option, string? warning)
    {
        await using var node = await HostedNode.StartAsync(akka => akka
            .AddHocon(section is "" ? "" : Tls(section, "instance"), HoconAddMode.Prepend)
            .AddHocon("akka.remote.dot-netty.tcp.public-hostname = shop.invalid", HoconAddMode.Prepend)
            .WithRaftCluster(
                options => (options.DataDirectory, options.RequireTls) = (_folder["data"], option)));

        var log = await node.ReadLogAsync();
        Assert.Equal(warning is not null, log.Contains(warning ?? "TLS", StringComparison.Ordinal));
        Assert.DoesNotContain("Raft's port", log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(OfGroups, true, "cannot tell whether Akka.Remote's port shop.invalid:1 has TLS")]
    [InlineData("", null, "There is no TLS on Raft's port")]
    public async Task A_transport_of_the_applications_own_is_not_called_open(
        string sections, bool? option, string warning)
    {
        await using var node = await StartAsync(sections, options => options.RequireTls = option, $$"""
            akka.remote { enabled-transports = [akka.remote.own], dot-netty.tcp.hostname = shop.invalid }
            akka.remote.own {
              transport-class = "Akka.Remote.Transport.TestTransport, Akka.Remote", applied-adapters = []
              local-address = "own://shop@shop.invalid:1", scheme-identifier = own
              registry-key = "{{Guid.NewGuid()}}", maximum-payload-bytes = 128000b
            }
            """);

        var log = await node.ReadLogAsync();
        Assert.Contains(warning, log, StringComparison.Ordinal);
        Assert.DoesNotContain("on Akka.Remote's port", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_journal_warns_that_the_top_level_does_not_reach_it()
    {
        await using var node = await HostedNode.StartAsync(akka => akka
            .AddHocon(Tls(AtTop, "instance"), HoconAddMode.Prepend)
            .AddHocon(
                $$"""
                akka.persistence.journal.raft { id = n1, members = [{ id = n1, address = "{{_address}}" }] }
                """,
                HoconAddMode.Prepend)
            .WithRaftPersistence(options => options.DataDirectory = _folder["data"]));

        Assert.Matches(
            $"no TLS on Raft's port {_address}.*in the section akka.persistence.journal.raft",
            await node.ReadLogAsync());
    }

    [Fact]
    public async Task A_server_beside_an_application_warns_of_the_applications_port()
    {
        await using var node = await HostedNode.StartAsync(akka => akka
            .AddHocon(
                $$"""
                akka { actor.provider = remote, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }
                raft { cluster-id = shop, id = n1, members = [{ id = n1, address = "{{_address}}" }] }
                {{Tls(AtTop, "instance")}}
                """,
                HoconAddMode.Prepend)
            .WithRaft(options =>
            {
                options.DataDirectory = _folder["data"];
                options.StateMachine = () => new KeyValueMachine();
            }));

        Assert.Contains(
            $"no TLS on Akka.Remote's port {RemotingOf(node)}", await node.ReadLogAsync(),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nobody", true)]
    [InlineData("orders", true)]
    [InlineData("operator", false)]
    public async Task Akkas_port_serves_each_certificate_but_warns_of_one_that_Rafts_port_limits(
        string name, bool warns)
    {
        _certificates.Issue(name, [], Validity);
        await using var node =
            await StartAsync($"{AtTop} {OfGroups}", options => options.UseRaftTransport = true);
        node.System.ActorOf(Echo.Props, "echo");
        using var caller = ActorSystem.Create("caller", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            akka.remote.dot-netty.tcp.transport-class = "RaftAkka.Tcp.TcpTransport, RaftAkka"
            {{Tls(AtTop, name)}}
            """).WithFallback(Patience.Akka));

        var echo = caller.ActorSelection($"akka.tcp://shop@{RemotingOf(node)}/user/echo");
        Assert.Equal("hello", await echo.Ask<string>("hello", Patience.Limit));

        var warning = $"Akka.Remote's port {RemotingOf(node)} serves the certificate CN={name}";
        Assert.Equal(warns, (await node.ReadLogAsync()).Contains(warning, StringComparison.Ordinal));
        await caller.Terminate();
    }

    private static string RemotingOf(HostedNode node) =>
        $"127.0.0.1:{((ExtendedActorSystem)node.System).Provider.DefaultAddress.Port}";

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
        return HostedNode.StartAsync(akka => akka
            .AddHocon($"{string.Concat(tls)}{Rules}\n{more}", HoconAddMode.Prepend)
            .WithRaftCluster(options =>
            {
                (options.DataDirectory, options.Address) = (_folder["data"], _address);
                options.Servers.Add(_address);
                configure(options);
            }));
    }
}
