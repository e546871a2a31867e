using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RaftAkka.Cluster;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Hosting.Tests.Planning;

/// <summary>A call plans its servers once, and only when they start.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class NodePlanTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly HostApplicationBuilder _builder =
        Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });

    public NodePlanTests() => Directory.CreateDirectory(_folder["backups"]);

    public void Dispose() => _folder.Dispose();

    // Before the start, Akka.Remote needs its address, or .NET validates a server's and a client's options.
    [TheoryOn(Testing.Systems.Linux)]
    [InlineData("WithRaftCluster", 1), InlineData("shared", 1), InlineData("AddRaft", 2)]
    [InlineData("WithRaft", 0), InlineData("journal", 0)]
    public async Task A_start_reads_its_file_once(string way, int readsBefore)
    {
        var file = way is "WithRaftCluster" or "journal" ? WriteFile("raft", "data") : WriteServer("raft");
        using var reads = new OpenCounter(file);
        if (way == "AddRaft") _builder.Services.AddRaft(ServerOf(file));
        else _builder.Services.AddPatientAkka("shop", akka => Add(akka, way, file));
        using var host = _builder.Build();
        host.Services.GetService<AkkaConfigurationBuilder>();
        if (host.Services.GetService<IAsyncStartupValidator>() is { } validator)
            await validator.ValidateAsync();
        var before = reads.Take();

        await host.StartAsync();
        await host.StopAsync();

        Assert.Equal((readsBefore, 1), (before, reads.Take()));
    }

    [Fact]
    public async Task A_later_call_knows_a_server_as_it_runs_and_not_as_its_file_has_become()
    {
        var servers = await RunAsync(akka => akka
            .WithRaft(ServerOf(WriteServer("orders")))
            .WithActors((_, _) => { WriteServer("orders", directory: "moved"); })
            .WithRaft(ServerOf(WriteServer("stock"))));

        Assert.Equal(_folder["orders"], Assert.Single(servers[1].Siblings).DataDirectory);
    }

    [Fact]
    public async Task The_journal_of_a_second_actor_system_does_not_replace_that_of_the_host()
    {
        var servers = await RunAsync(akka => akka
            .WithRaftPersistence(options => options.ConfigFile = WriteFile("journal", "of-host"))
            .WithActors((system, _) => RunSecondJournalAsync(ApplicationSystem.ServicesOf(system)))
            .WithRaft(ServerOf(WriteServer("stock"))));

        var stock = servers.Single(server => server.DataDirectory == _folder["stock"]);
        Assert.Equal(_folder["of-host"], Assert.Single(stock.Siblings).DataDirectory);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task An_action_may_write_the_file_of_a_later_call(bool existsBefore)
    {
        if (existsBefore) WriteServer("stock");

        var servers = await RunAsync(akka => akka
            .WithRaft(ServerOf(WriteServer("orders")))
            .WithActors((_, _) => { WriteServer("stock", directory: "moved"); })
            .WithRaft(ServerOf(_folder["stock.conf"])));

        Assert.Equal(_folder["moved"], servers[1].DataDirectory);
        Assert.Equal([SiblingGroup.Of(servers[0])], servers[1].Siblings);
    }

    [Fact]
    public async Task A_file_may_change_after_the_validation_and_after_a_service_has_got_the_client()
    {
        _builder.Services.AddRaft(ServerOf(WriteServer("raft")));
        using var host = _builder.Build();
        host.Services.GetRequiredService<Client.RaftClient>();
        WriteServer("raft", directory: "moved");

        await host.StartAsync();

        var server = host.Services.GetRequiredKeyedService<HostedServer>("").Group!;
        await host.StopAsync();
        Assert.Equal(_folder["moved"], server.Settings.DataDirectory);
    }

    private static AkkaConfigurationBuilder Add(AkkaConfigurationBuilder akka, string way, string file) =>
        way switch
        {
            "WithRaftCluster" => akka.WithRaftCluster(options => options.ConfigFile = file),
            "journal" => akka.WithRaftPersistence(options => options.ConfigFile = file),
            "shared" => akka.WithRaftInSharedSystem(ServerOf(file)),
            _ => akka.WithRaft(ServerOf(file)).WithRaftClient(),
        };

    private static Action<RaftOptions> ServerOf(string file) => options =>
    {
        options.ConfigFile = file;
        options.StateMachine = () => new KeyValueMachine();
    };

    private async Task<RaftNodeSettings[]> RunAsync(Action<AkkaConfigurationBuilder> configure)
    {
        _builder.Services.AddPatientAkka("shop", configure);
        using var host = _builder.Build();
        await host.StartAsync();
        var servers = NodeRuntime.Of(host.Services.GetRequiredService<ActorSystem>()).Servers;
        await host.StopAsync();
        return [.. servers.Select(server => server.Settings)];
    }

    private async Task RunSecondJournalAsync(IServiceProvider services)
    {
        Directory.CreateDirectory(_folder["other-backups"]);
        var hocon = ConfigurationFactory.ParseString($$""""
            {{RaftPersistence.JournalPluginId}} {
              data-directory = """{{_folder["of-second"]}}"""
              backup.target = """{{_folder["other-backups"]}}"""
            }
            """");
        var setup = BootstrapSetup.Create().WithConfig(hocon).And(DependencyResolverSetup.Create(services));
        using var second = ActorSystem.Create("second", setup);
        RaftPersistence.Get(second).GetServer();
        await CoordinatedShutdown.Get(second).Run(CoordinatedShutdown.ClrExitReason.Instance);
    }

    private string WriteServer(string group, string? directory = null) => WriteFile(
        group, directory ?? group,
        $$"""
        cluster-id = shop, group = {{group}}, id = n1
        members = [{ id = n1, address = "127.0.0.1:{{FreePorts.Find(1)[0]}}" }]
        """);

    private string WriteFile(string name, string directory, string more = "")
    {
        var file = _folder[$"{name}.conf"];
        File.WriteAllText(file, $$"""
            raft {
              data-directory = {{directory}}
              backup.target = backups
              {{more}}
            }
            """);
        return file;
    }
}
