using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Configuration;
using Akka.Discovery;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Cluster.Formation;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using MemberStatus = Akka.Cluster.MemberStatus;

namespace RaftAkka.Cluster.Tests.Groups;

/// <summary>Whole applications in this process.</summary>
public sealed class RaftClusterTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<IHost> _hosts = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => StopAllAsync();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task An_embedded_node_grows_to_three_servers_and_a_client_with_the_same_code()
    {
        var alone = await StartAsync(akka => akka.WithRaftCluster(_folder["0"]));
        Assert.Equal(1, await CountingEntity.AddAsync(alone, "a"));
        await StopAllAsync();

        var addresses = FreeAddresses(4);
        var nodes = await StartCopiesAsync(addresses);
        var client = SystemOf(nodes[3]);
        await Within.Eventually(
            "all are members", () => Task.FromResult(string.Concat(nodes.Select(ObstacleOf))),
            obstacles => obstacles.Length == 0);
        await Within.Eventually("four are up", () => Akka.Cluster.Cluster.Get(client).State.Members
            .Count(member => member.Status == MemberStatus.Up) == 4);

        Assert.Equal(2, await CountingEntity.AddAsync(nodes[3], "a"));
        Assert.Equal(
            [true, true, true, false], nodes.Select(node => RaftCluster.Get(SystemOf(node)).IsServer));
        Assert.False(Directory.Exists(_folder["3"]));
        RaftClient[] groups = [RaftCluster.Get(client).StoreClient, RaftPersistence.Get(client).GetClient()];
        foreach (var group in groups)
            await Within.Eventually(
                "three vote", () => new RaftAdminClient(group).MembersAsync(),
                found => found.Members.Count(member => member.Role == MemberRole.Voter) == 3);

        var found = await Within.Eventually(
            "all are announced", () => Discovery.Get(client).Default.Lookup("shop", Patience.Limit),
            resolved => resolved.Addresses.Count == 4);
        Assert.Equal(
            nodes.Select(node => Akka.Cluster.Cluster.Get(SystemOf(node)).SelfAddress.Port).Order(),
            found.Addresses.Select(target => target.Port).Order());
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
    public async Task Empty_servers_found_their_groups_and_stay_servers()
    {
        var addresses = FreeAddresses(3);
        var nodes = await StartCopiesAsync(addresses);

        Assert.Equal(1, await CountingEntity.AddAsync(nodes[1], "a"));
        await Within.Eventually("ready", () => HealthOf(nodes[1]), seen => seen == HealthStatus.Healthy);
        Assert.NotEqual(HealthStatus.Unhealthy, await HealthOf(nodes[1], "raft-reminders"));

        // The founding has used a command of reminders, so a later leader needs no answer from all servers.
        var journal = JournalConnection.Of(SystemOf(nodes[1]), RaftPersistence.JournalPluginId).Client;
        var poll = new PollReminders("/"u8.ToArray(), KnownFirst: 0);
        await Within.Eventually(
            "marked", () => journal.PollAsync(poll, default), told => told.First > 0);

        var server = RaftPersistence.Get(SystemOf(nodes[1])).GetServer();
        await server.StopAsync();
        Assert.Equal(HealthStatus.Unhealthy, await HealthOf(nodes[1]));
        await server.StartAsync();

        await StopAllAsync();
        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(
            akka => akka.WithRaftCluster(_folder["2"], string.Join(',', addresses[..2]), addresses[2])));
        Assert.Contains("is not in raft.servers", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task Plain_hocon_starts_all_parts_and_a_closed_gate_holds_back_writes()
    {
        await File.WriteAllTextAsync(_folder["raft.conf"], "raft.snapshots.every-entries = 4321");
        using var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            akka.loglevel = ERROR
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            akka.raft-cluster { {{Patience.Calls}} }
            akka.raft-cluster { servers = "127.0.0.1:{{FreePorts.Find(1)[0]}}", {{Permit.Hocon}} }
            akka.raft-cluster.data-directory = "{{_folder.Path.Replace('\\', '/')}}"
            akka.raft-cluster.config-file = "{{_folder["raft.conf"].Replace('\\', '/')}}"
            """).WithFallback(PatientApplication.Journal).WithFallback(RaftCluster.DefaultConfiguration()));
        var server = (HostedGroup)RaftPersistence.Get(system).GetServer();
        Assert.Equal(4321, server.Settings.SnapshotEveryEntries);
        var journal = JournalConnection.Of(system, RaftPersistence.JournalPluginId).Client;
        var write = new ProbeWrite();
        await journal.ExecuteAsync(write, default);
        Assert.True(RaftFormation.Get(system).IsMember);

        NodeRuntime.Of(system).Gate.CloseWhile(() => "It is closed.");
        var held = journal.ExecuteAsync(write, default);
        var lease = Akka.Coordination.LeaseProvider.Get(system)
            .GetLease("l", Coordination.RaftLease.ConfigPath, "me").Acquire();
        await journal.QueryAsync(new PingJournal(), default);
        await Coordination.RaftLeases.Get(system).SelfTestAsync();
        Assert.False(held.IsCompleted || lease.IsCompleted);

        NodeRuntime.Of(system).Gate.CloseWhile(() => null);
        await held;
        Assert.True(await lease);

        // Akka waits only for the last callback.
        system.RegisterOnTermination(() => { });
        await system.Terminate();
        Assert.True(server.System.WhenTerminated.IsCompleted);
    }

    [Theory]
    [InlineData("akka.cluster.seed-nodes = [\"akka.tcp://shop@127.0.0.1:1\"]", "Remove the seed nodes")]
    [InlineData("akka.coordination.lease.raft.heartbeat-timeout = 30 s", "stable-after is below")]
    [InlineData("akka.persistence.journal.raft.data-directory = x", "already says where the journal is")]
    [InlineData("akka.raft-cluster.election-timout.min = 1 s", "raft.election-timout is not a setting")]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task A_mistake_stops_the_start(string hocon, string expected)
    {
        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(
            akka => akka.WithRaftCluster(_folder.Path).AddHocon(hocon, HoconAddMode.Prepend)));

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(_folder.Path));
    }

    [Fact]
    public void Akkas_defaults_do_not_hide_ours_but_the_applications_settings_do()
    {
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "shop")
            .AddHocon("akka.cluster.sharding.lease-retry-interval = 7 s", HoconAddMode.Prepend)
            .WithClustering().WithRaftFormation();

        var cluster = akka.Configuration.Value.GetConfig("akka.cluster");
        Assert.Equal(Coordination.RaftLease.ConfigPath, cluster.GetString("singleton.use-lease"));
        Assert.Equal("ddata", cluster.GetString("sharding.state-store-mode"));
        Assert.Equal(TimeSpan.FromSeconds(7), cluster.GetTimeSpan("sharding.lease-retry-interval"));
    }

    [Theory, InlineData("sf"), InlineData("scf"), InlineData("csf"), InlineData("cscf"), InlineData("cfs")]
    public void A_setting_that_equals_Akkas_default_counts_in_every_order(string calls)
    {
        const string store = "akka.cluster.sharding.remember-entities-store";
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "shop");
        foreach (var call in calls)
            _ = call switch
            {
                's' => akka.AddHocon($"{store} = ddata", HoconAddMode.Prepend),
                'c' => akka.WithClustering(),
                _ => akka.WithRaftFormation(),
            };

        var config = akka.Configuration.Value;
        Assert.Equal("ddata", config.GetString(store));
        Assert.Equal(Coordination.RaftLease.ConfigPath, config.GetString("akka.cluster.sharding.use-lease"));
        Assert.Equal(Coordination.RaftLease.ConfigPath, config.GetString("akka.cluster.singleton.use-lease"));
    }

    private static string[] FreeAddresses(int count) =>
        [.. FreePorts.Find(count).Select(port => $"127.0.0.1:{port}")];

    private static ActorSystem SystemOf(IHost host) => host.Services.GetRequiredService<ActorSystem>();

    private static async Task<HealthStatus> HealthOf(IHost host, string name = "raft-cluster") =>
        Assert.Single((await host.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Name == name)).Entries).Value.Status;

    private static string? ObstacleOf(IHost host) => RaftFormation.Get(SystemOf(host)).Obstacle;

    private Task<IHost[]> StartCopiesAsync(string[] addresses) => Task.WhenAll(addresses.Select(
        (address, number) => StartAsync(akka => akka
            .AddHocon(PatientApplication.Elections, HoconAddMode.Prepend)
            .WithRaftCluster(_folder[$"{number}"], string.Join(',', addresses[..3]), address)
            .WithRaftDiscovery())));

    private async Task<IHost> StartAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var host = await CountingEntity.StartAsync(configure);
        lock (_hosts) _hosts.Add(host);
        return host;
    }

    private async Task StopAllAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
        _hosts.Clear();
    }
}
