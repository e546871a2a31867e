using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>Each way of hosting a server reports the same problems, with the same status.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.Machine)]
public sealed class HostingHealthTests : IDisposable
{
    // Akka's own transport ignores raft.tls.
    private const string Transport =
        "akka.remote.dot-netty.tcp.transport-class = \"RaftAkka.Tcp.TcpTransport, RaftAkka\"";

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    // Each way, with the checks that it has besides those of AddHealthChecks().AddRaft().
    private static readonly Dictionary<string, string[]> OwnChecks = new()
    {
        ["AddRaft"] = [],
        ["WithRaft"] = [],
        ["WithRaftInSharedSystem"] = [],
        ["WithRaftPersistence"] = ["journal"],
        ["WithRaftCluster"] = ["journal", "raft-cluster"],
    };

    private static readonly Dictionary<string, (HealthStatus Status, string Text)> Expected = new()
    {
        ["an old certificate ends tomorrow"] = (HealthStatus.Degraded, "n1.pem expires on "),
        ["a new certificate lasts two days"] = (HealthStatus.Healthy, "n1.pem expires on "),
        ["the backups fail"] = (HealthStatus.Degraded, " fails, and is retried."),
    };

    private readonly TempFolder _folder = new();
    private readonly string _address = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    public static IEnumerable<object[]> Cases =>
        from hosting in OwnChecks.Keys from problem in Expected.Keys select new object[] { hosting, problem };

    public void Dispose() => _folder.Dispose();

    [Theory, MemberData(nameof(Cases))]
    [Needs(Need.LongRun)]
    public async Task Every_check_names_a_problem_and_stays_ready(string hosting, string problem)
    {
        var settings = problem switch
        {
            "an old certificate ends tomorrow" => Certify(age: 364 * Day, validity: 365 * Day),
            "a new certificate lasts two days" => Certify(age: Day / 24, validity: 2 * Day),
            _ => await BlockBackupsAsync(hosting),
        };

        using var host = await StartAsync(hosting, _folder["data"], settings);

        var (status, text) = Expected[problem];
        foreach (var check in OwnChecks[hosting].Append("raft-ready"))
            await host.AwaitHealthAsync(check, status, text);
        await host.AwaitHealthAsync("raft-live", HealthStatus.Healthy);
        await host.StopAsync();
    }

    [SkippableFact]
    public async Task A_disk_that_takes_no_more_events_leaves_its_copy_ready()
    {
        var obstacle = SmallDisk.Obstacle();
        Skip.If(obstacle is not null, obstacle);
        using var disk = SmallDisk.InMemory(megabytes: 64);
        using var host = await StartAsync("WithRaftCluster", disk.Data, "");
        await host.AwaitHealthAsync("raft-cluster", HealthStatus.Healthy);

        var ballast = new byte[new DriveInfo(disk.Data).AvailableFreeSpace - (2 * 1024 * 1024)];
        await File.WriteAllBytesAsync(Path.Combine(disk.Data, "..", "ballast"), ballast);

        await host.AwaitHealthAsync("journal", HealthStatus.Unhealthy, "has no room");
        await host.AwaitHealthAsync("raft-cluster", HealthStatus.Degraded, "Its disk is nearly full");
        await host.AwaitHealthAsync("raft-ready", HealthStatus.Degraded, "Its disk is nearly full");
        await host.StopAsync();
    }

    private string Certify(TimeSpan age, TimeSpan validity)
    {
        var now = DateTimeOffset.UtcNow;
        var authority = CertificateMaker.Authority("company", now - (400 * Day), 800 * Day);
        var own = CertificateMaker.Issue(authority, "n1", ["127.0.0.1"], now - age, validity);
        File.WriteAllText(_folder["ca.pem"], authority.Certificate);
        File.WriteAllLines(_folder["n1.pem"], [own.Certificate, own.Key]);
        return """
            tls { enabled = on, certificate = "n1.pem", authorities = "ca.pem" }
            tls.access = [{ names = ["CN=n1"], roles = [peer, admin, read, write] }]
            """;
    }

    // Empty servers do not bootstrap while they cannot see whether the target has backups.
    private async Task<string> BlockBackupsAsync(string hosting)
    {
        using var first = await StartAsync(hosting, _folder["data"], "");
        foreach (var check in OwnChecks[hosting].Append("raft-ready"))
            await first.AwaitHealthAsync(check, HealthStatus.Healthy);
        await first.StopAsync();
        await File.WriteAllTextAsync(_folder["backups"], "in the way");
        return "backup { target = backups, loss-max = 1 s }";
    }

    private async Task<IHost> StartAsync(string hosting, string data, string settings)
    {
        var file = _folder["node.conf"];
        await File.WriteAllTextAsync(file, $"raft {{ {settings} }}");
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });
        builder.Services.AddHealthChecks().AddRaft();
        if (hosting == "AddRaft") builder.Services.AddRaft(Server);
        else builder.Services.AddPatientAkka("shop", akka => AddTo(Copies.Quiet(akka)));
        var host = builder.Build();
        await host.StartAsync();
        return host;

        void AddTo(AkkaConfigurationBuilder akka) => _ = hosting switch
        {
            "WithRaft" => akka.WithRaft(Server),
            "WithRaftInSharedSystem" => akka.AddHocon(Transport, HoconAddMode.Prepend)
                .WithRaftInSharedSystem(Server),
            "WithRaftPersistence" => akka.WithRaftPersistence(options =>
            {
                (options.Cluster, options.Server, options.Members["n1"]) = ("shop", "n1", _address);
                (options.DataDirectory, options.ConfigFile) = (data, file);
                options.Journal = journal => journal.WithHealthCheck(name: "journal");
            }),
            _ => akka.WithRaftCluster(options =>
            {
                options.Servers.Add(_address);
                (options.Address, options.DataDirectory, options.ConfigFile) = (_address, data, file);
                options.Journal = journal => journal.WithHealthCheck(name: "journal");
            }),
        };

        void Server(RaftOptions options)
        {
            (options.Cluster, options.Server, options.Members["n1"]) = ("shop", "n1", _address);
            (options.DataDirectory, options.ConfigFile) = (data, file);
            options.StateMachine = () => new KeyValueMachine();
        }
    }
}
