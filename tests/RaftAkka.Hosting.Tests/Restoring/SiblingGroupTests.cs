using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Settings;
using RaftAkka.Targets;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Hosting.Tests.Restoring;

/// <summary>Which groups of an application are restored together.</summary>
public sealed class SiblingGroupTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_groups_with_one_target_are_siblings()
    {
        var services = new ServiceCollection().AddLogging();
        Add("orders", cluster: "shop", target: "backups");
        Add("stock", cluster: "shop", target: "backups");
        Add("cache", cluster: "shop", target: "elsewhere");
        Add("mail", cluster: "office", target: "backups");
        using var provider = services.BuildServiceProvider();

        var orders = provider.GetRequiredKeyedService<HostedServer>("orders");
        var settings =
            NodePlan.OfService(orders.Call!, orders.Settings, provider).WithSiblings(orders.Settings);

        Assert.Equal(["stock", "mail"], settings.Siblings.Select(sibling => sibling.Group.Value));

        void Add(string group, string cluster, string target) => services.AddRaft(group, options =>
        {
            (options.Cluster, options.Server, options.DataDirectory) = (cluster, "n1", group);
            options.BackupTarget = Path.Combine(Path.GetTempPath(), target);
            options.Members["n1"] = "127.0.0.1:1";
            options.StateMachine = () => new KeyValueMachine();
        });
    }

    [Fact]
    public void A_server_that_stays_empty_beside_its_cluster_holds_no_new_group_back()
    {
        var orders = Settings("orders");

        var settings = SiblingGroup.AddTo(
            orders,
            [Settings("spare") with { Spares = ["n1"] }, Settings("joining") with { Joins = true }]);

        Assert.Empty(settings.Siblings);
    }

    [Fact]
    public void A_restore_does_not_read_the_directory_of_a_group_that_restores_beside_it()
    {
        using var target = new MemoryTarget();
        new SampleBackups(target, "orders").WriteAll();
        new SampleBackups(target, "stock").WriteAll();
        var backups = new StartBackups(
            SiblingGroup.AddTo(Settings("orders"), [Settings("stock")]), target,
            hasLog: directory => throw new IOException($"{directory} is changing"));

        var listing = backups.List();

        Assert.NotNull(listing.Catalogue.Head);
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task The_first_of_two_calls_of_WithRaft_does_not_begin_empty_beside_backups_of_the_second()
    {
        Directory.CreateDirectory(_folder["backups"]);
        new SampleBackups(new FolderTarget(_folder["backups"]), "stock").WriteAll();
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });
        builder.Services.AddPatientAkka("shop", akka => akka
            .WithRaft(Server("orders")).WithRaft(Server("stock"))
            .WithRaftClient(options => options.Group = "orders"));
        using var host = builder.Build();

        await host.StartAsync();

        var groups = NodeRuntime.Of(host.Services.GetRequiredService<ActorSystem>()).Groups;
        var client = groups.FindClient("orders")!;
        await Within.Eventually(
            "orders is refused",
            async () =>
                string.Join(' ', (await client.StatusAsync()).Servers.SelectMany(one => one.Problems)),
            problems => problems.Contains("stock, but none of group orders", StringComparison.Ordinal));
        await host.StopAsync();

        Action<RaftOptions> Server(string group) => options =>
        {
            (options.Cluster, options.Group, options.Address) = ("shop", group, address);
            (options.DataDirectory, options.BackupTarget) = (_folder[group], _folder["backups"]);
            options.Servers.Add(address);
            options.StateMachine = () => new KeyValueMachine();
        };
    }

    [Theory]
    [InlineData("AddRaft", "WithRaft"), InlineData("journal", "WithRaft"), InlineData("AddRaft", "journal")]
    [InlineData("AddRaft", "WithRaftCluster")]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task Groups_that_are_added_in_different_ways_know_each_other(string one, string other)
    {
        Directory.CreateDirectory(_folder["backups"]);
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });
        string[] ways = [one, other];
        if (ways.Contains("AddRaft")) builder.Services.AddRaft("orders", Alone("orders"));
        builder.Services.AddPatientAkka("shop", akka =>
        {
            if (ways.Contains("WithRaft")) akka.WithRaft(Alone("stock"));
            if (ways.Contains("journal"))
                akka.WithRaftPersistence(options =>
                    (options.DataDirectory, options.BackupTarget) = (_folder["data"], _folder["backups"]));
            if (ways.Contains("WithRaftCluster"))
                akka.WithRaftCluster(options =>
                    (options.DataDirectory, options.BackupTarget) = (_folder["data"], _folder["backups"]));
        });
        using var host = builder.Build();

        await host.StartAsync();

        var system = host.Services.GetRequiredService<ActorSystem>();
        var servers = ways.Select(way => way switch
        {
            "AddRaft" => host.Services.GetRequiredKeyedService<HostedServer>("orders").Group!,
            "WithRaft" => ((HostedServer)system.GetRaftServer("stock")).Group!,
            _ => (HostedGroup)JournalConnection.Of(system, RaftPersistence.JournalPluginId).Server!,
        }).Select(server => server.Settings).ToArray();
        await host.StopAsync();
        Assert.Contains(SiblingGroup.Of(servers[1]), servers[0].Siblings);
        Assert.Contains(SiblingGroup.Of(servers[0]), servers[1].Siblings);
    }

    private Action<RaftOptions> Alone(string group) => options =>
    {
        (options.Cluster, options.Group, options.Server) = ("shop", group, "n1");
        (options.DataDirectory, options.BackupTarget) = (_folder[group], _folder["backups"]);
        options.Members["n1"] = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        options.StateMachine = () => new KeyValueMachine();
    };

    private RaftNodeSettings Settings(string group) => new()
    {
        Cluster = new("shop"),
        Group = new(group),
        Server = new("n1"),
        Members = [new(new("n1"), "127.0.0.1:1")],
        DataDirectory = _folder[group],
        BackupTarget = _folder["backups"],
    };
}
