using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using RaftAkka.Client;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Hosts;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tls;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Security;

/// <summary>The places from which <c>WithRaftCluster</c> takes a secret, and what excludes one.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class SecretSettingTests : IDisposable
{
    private const string LogsAll = "akka { loglevel = DEBUG, log-config-on-start = on }";

    private readonly TempFolder _folder = new();
    private readonly string _secret = ClusterSecret.NewText();
    private readonly string _address = $"127.0.0.1:{FreePorts.Find(1).Single()}";

    public SecretSettingTests()
    {
        File.WriteAllText(_folder["secret"], $"{_secret}\n");
        File.WriteAllText(_folder["node.conf"], "raft.secret-file = secret");
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Secret=SECRET", "")]
    [InlineData("SecretFile=FOLDER/secret", "")]
    [InlineData("ConfigFile=FOLDER/node.conf", "")]
    [InlineData("", "akka.raft-cluster.secret = SECRET")]
    [InlineData("", "raft.secret = SECRET")]
    public async Task Each_source_secures_both_ports(string setting, string hocon)
    {
        await using var node = await StartAsync(setting, hocon);

        var tool = JournalTool.Patient("--config", _folder["node.conf"], "--seed", _address);
        await Within.Eventually(
            "both groups have a voter", () => tool.RunAsync("member", "list"),
            listed => listed.Out.Split(" voter ").Length == 3);
        Assert.EndsWith(
            ClusterSecret.Parse(_secret).Fingerprint, RaftHost.Of(node.System).Certificates.Own!.Issuer,
            StringComparison.Ordinal);
        Assert.DoesNotContain("TLS", await node.ReadLogAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Secret=", "", "secret is empty")]
    [InlineData("SecretFile=", "", "secret-file is empty")]
    [InlineData("", "akka.raft-cluster.secret = \"\"", "secret is empty")]
    [InlineData("Secret=SECRET0", "", "is not a secret")]
    [InlineData("Secret=SECRET SecretFile=FOLDER/secret", "", "are both set")]
    [InlineData("Secret=SECRET UseRaftTransport=false", "", "UseRaftTransport is false")]
    [InlineData(
        "Secret=SECRET", "akka.remote.dot-netty.tcp.enable-ssl = on", "enable-ssl is on, but a secret")]
    [InlineData("Secret=SECRET", "raft.tls.enabled = on", "raft.tls.enabled is on, but")]
    [InlineData("Secret=SECRET Tls:Enabled=true", "", "raft.tls.enabled is on, but")]
    [InlineData("", "akka.persistence.journal.raft.secret = SECRET", "has a secret of its own")]
    [InlineData("", $"shop.copy = SECRET\n{LogsAll}", "Akka would log the secret")]
    [InlineData("Servers=SECRET", "", "raftakka1_(hidden)")]
    [InlineData("", "raft.secret = hunter2", "is not a secret")]
    [InlineData("", "raft.secret = \"\"", "secret is empty")]
    [InlineData("Secret=SECRET Tls:Revoked=ca.crl", "", "raft.tls.revoked has no effect: with a secret")]
    public async Task A_mistake_fails_the_start_by_name_before_anything_is_stored(
        string settings, string hocon, string mistake)
    {
        var failure = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(settings, hocon));

        Assert.Contains(mistake, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(_secret, $"{failure}", StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["data"]));
    }

    [Fact]
    public async Task A_secret_that_comes_too_late_for_Akkas_port_fails_the_start()
    {
        var failure = await Assert.ThrowsAsync<RaftConfigurationException>(() => HostedNode.StartAsync(
            akka => akka.WithRaftCluster(_folder["data"], _address)
                .AddHocon($"akka.raft-cluster.secret = {_secret}", HoconAddMode.Append)));

        Assert.Contains("does not have the same secret as Raft's", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_Akka_Hosting_the_top_level_secures_both_ports()
    {
        using var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = cluster }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            akka.remote.dot-netty.tcp.transport-class = "RaftAkka.Tcp.TcpTransport, RaftAkka"
            akka.raft-cluster { servers = "{{_address}}", {{Permit.Hocon}} }
            akka.raft-cluster.data-directory = {{HoconPath.Quoted(_folder["data"])}}
            raft.secret = {{_secret}}
            """).WithFallback(PatientApplication.Journal).WithFallback(RaftCluster.DefaultConfiguration()));

        await Within.Eventually(
            "the store has a leader", () => RaftCluster.Get(system).StoreClient.StatusAsync(),
            status => status.HasQuorum);
        await system.Terminate();
    }

    [Theory]
    [InlineData("raft.secret = SECRET")]
    [InlineData("akka.raft-cluster.secret = [SECRET]")]
    public async Task Akkas_log_of_its_settings_hides_a_secret_that_came_before_the_call(string hocon)
    {
        await using var node = await HostedNode.StartAsync(akka => akka
            .AddHocon(hocon.Replace("SECRET", _secret), HoconAddMode.Prepend)
            .WithRaftCluster(_folder["data"], _address).AddHocon(LogsAll, HoconAddMode.Prepend));

        var log = await node.ReadLogAsync();
        Assert.Contains("raftakka1_(hidden)", log, StringComparison.Ordinal);
        Assert.DoesNotContain(_secret, log, StringComparison.Ordinal);
        Assert.NotNull(RaftHost.Of(node.System).Certificates.Own);
    }

    [Fact]
    public void RaftAkkas_transport_stops_the_start_before_Akka_logs_a_secret()
    {
        var hocon = $$"""
            {{LogsAll}}
            akka { stdout-loglevel = DEBUG, actor.provider = remote, loggers = [${akka.stdout-logger-class}] }
            akka.stdout-logger-class = "{{typeof(Recorder).AssemblyQualifiedName}}"
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            akka.remote.dot-netty.tcp.transport-class = "RaftAkka.Tcp.TcpTransport, RaftAkka"
            raft.secret = {{_secret}}
            """;

        var failure = Assert.ThrowsAny<Exception>(() => ActorSystem.Create("shop", hocon));

        Assert.Contains("Akka would log the secret", $"{failure}", StringComparison.Ordinal);
        Assert.NotEmpty(Recorder.Lines);
        Assert.DoesNotContain(Recorder.Lines, line => line.Contains(_secret, StringComparison.Ordinal));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Without_Akka_Hosting_a_secret_that_Akka_has_logged_is_refused(bool isJournal)
    {
        var client = $$"""cluster-id = shop, client.seeds = ["{{_address}}"], secret = {{_secret}}""";
        using var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            akka { loggers = [], stdout-loglevel = OFF, log-config-on-start = on }
            {{(isJournal ? RaftPersistence.JournalPluginId : "raft")}} { {{client}} }
            """).WithFallback(RaftPersistence.DefaultConfiguration()));

        var failure = Assert.Throws<RaftConfigurationException>(() => isJournal
            ? RaftPersistence.Get(system).GetClient()
            : RaftClient.StartBeside(system, system.Settings.Config));

        Assert.Contains("Rotate the secret", failure.Message, StringComparison.Ordinal);
        await system.Terminate();
    }

    [Fact]
    public async Task No_log_status_or_file_has_the_secret()
    {
        var tool = JournalTool.Patient("--config", _folder["node.conf"], "--seed", _address);
        var texts = new List<string>();
        await using (var node = await StartAsync("Secret=SECRET BackupTarget=FOLDER/data-backups", LogsAll))
        {
            await RaftPersistence.Get(node.System).GetClient().StatusAsync();
            await Within.Eventually(
                "both groups serve", () => tool.RunAsync("status"), ended => ended.Status == 0);
            texts.AddRange(await tool.LinesAsync("status", "--json"));
            texts.AddRange(await tool.LinesAsync("backups", "take"));
            texts.Add(await node.ReadLogAsync());
        }

        var files = Directory.GetDirectories(_folder.Path, "data*")
            .SelectMany(folder => Directory.GetFiles(folder, "*", SearchOption.AllDirectories)).ToList();
        Assert.Contains("secret : raftakka1_(hidden)", texts[^1], StringComparison.Ordinal);
        Assert.Contains(files, file => file.Contains("data-backups", StringComparison.Ordinal));
        Assert.DoesNotContain(
            texts.Concat(files.Select(File.ReadAllText)),
            text => text.Contains(_secret[10..42], StringComparison.Ordinal));
    }

    private Task<HostedNode> StartAsync(string settings, string hocon)
    {
        string[] all =
        [
            $"Servers={_address}", "DataDirectory=FOLDER/data", "StopDelay=0s",
            .. settings.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        ];
        var root = new ConfigurationBuilder()
            .AddCommandLine([.. all.Select(setting => $"--RaftCluster:{Filled(setting)}")]).Build();
        return HostedNode.StartAsync(akka => akka
            .AddHocon($"{Filled(hocon)}\nshop.name = shop", HoconAddMode.Prepend)
            .WithRaftCluster(root, "RaftCluster"));

        string Filled(string text) => text.Replace("SECRET", _secret).Replace("FOLDER", _folder.Path);
    }

    // Akka calls such a logger on the thread that logs.
    private sealed class Recorder : MinimalLogger
    {
        public static ConcurrentQueue<string> Lines { get; } = new();

        protected override void Log(object message) => Lines.Enqueue($"{message}");
    }
}
