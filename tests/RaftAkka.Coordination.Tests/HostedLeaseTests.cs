using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Manual;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Coordination.Tests;

/// <summary>The lease in an actor system: configuration, self-test, health and shutdown.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class HostedLeaseTests : IDisposable
{
    private const string Strategy = "akka.cluster.split-brain-resolver.active-strategy";

    private readonly TempFolder _folder = new();
    private readonly IReadOnlyList<int> _ports = FreePorts.Find(2);

    private Config ClientConfig => $$"""
        akka.loglevel = WARNING
        raft { cluster-id = demo, client.seeds = ["127.0.0.1:{{_ports[0]}}"] }
        raft { {{Patience.Calls}} }
        {{RaftLease.ConfigPath}}.lease-operation-timeout = {{Patience.Limit.TotalSeconds}} s
        {{Patience.Akka}}
        """;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_documented_singleton_has_the_token_of_its_key()
    {
        using var host = await StartAsync(services => Invoicing.Add(
            AddServer(services), new RemoteOptions { HostName = "127.0.0.1", Port = _ports[1] },
            [$"akka.tcp://shop@127.0.0.1:{_ports[1]}"]));

        var invoice = await host.Services.GetRequiredService<ActorRegistry>().Get<Invoicer>().Ask<Invoice>("order", Patience.Limit);

        var key = await StoreOf(host).GetAsync("akka/leases/shop-singleton-akka://shop/user/invoicer");
        Assert.Equal(($"shop@127.0.0.1:{_ports[1]}", invoice.FencingToken), (key!.ValueText, key.CreateRevision));
        var system = host.Services.GetRequiredService<ActorSystem>();
        Assert.Equal("keep-majority", system.Settings.Config.GetString(Strategy));
        await system.Terminate();
    }

    [Fact]
    public async Task With_the_sample_file_the_resolvers_lease_outlasts_a_shutdown_by_release_after()
    {
        using var server = await StartAsync(services => AddServer(services));
        var sample = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "application.conf"));
        using var system = ActorSystem.Create("app", ClientConfig.WithFallback(sample)
            .WithFallback("akka { actor.provider = cluster, remote.dot-netty.tcp { hostname = \"127.0.0.1\", port = 0 } }"));
        var path = ClusterSingletonManagerSettings.Create(system).LeaseSettings.LeaseImplementation;
        Assert.True(await LeaseProvider.Get(system).GetLease("app-job", path, "ann").Acquire());
        Assert.True(await LeaseProvider.Get(system).GetLease("app-akka-sbr", path, "ann").Acquire());

        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);

        Assert.Null(await StoreOf(server).GetAsync("akka/leases/app-job"));
        var key = await StoreOf(server).GetAsync("akka/leases/app-akka-sbr");
        Assert.Equal(TimeSpan.FromSeconds(40), (await StoreOf(server).GetLeaseAsync(key!.Lease))!.Lease.TimeToLive);
        Assert.Equal("keep-majority", system.Settings.Config.GetString(Strategy));
    }

    [Fact]
    public async Task A_shutdown_tells_the_holder_and_waits_for_the_release_behind_other_callbacks()
    {
        using var server = await StartAsync(services => AddServer(services));
        using var system = ActorSystem.Create("app", ClientConfig);
        var timeouts = new TimeoutSettings(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10), Patience.Limit);
        var lease = new RaftLease(new LeaseSettings("job", "ann", timeouts, Config.Empty), (ExtendedActorSystem)system);
        Exception? loss = null;
        Assert.True(await lease.Acquire(cause => loss = cause));

        // Akka runs the callbacks in reverse order. The slow one gives the shutdown the chance to end too early.
        var judged = new TaskCompletionSource();
        system.RegisterOnTermination(() => judged.Task.Wait(TimeSpan.FromSeconds(1)));
        system.RegisterOnTermination(() => { });
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);

        Assert.False(lease.CheckLease());
        judged.SetResult();
        Assert.Contains("has terminated", loss?.Message, StringComparison.Ordinal);
        Assert.Null(await StoreOf(server).GetAsync("akka/leases/job"));
    }

    [Fact]
    public async Task The_self_test_and_the_health_check_report_a_store_that_answers_but_is_full()
    {
        using var server = await StartAsync(services => AddServer(services));
        await StoreOf(server).ConfigureAsync(new KeyValueSettings { StoreBytesMax = 1 });
        var warning = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var host = await StartAsync(services => services.AddHealthChecks().Services.AddAkka("app", akka => akka
            .AddHocon(ClientConfig, HoconAddMode.Prepend)
            .WithActors((system, _) =>
                system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(warning))), typeof(Akka.Event.Warning)))
            .WithRaftLease(new RaftLeaseOption { OperationTimeout = Patience.Limit })));

        Assert.Contains("failed its self-test", await warning.Task.WaitAsync(Patience.Limit), StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Unhealthy, await HealthAsync());

        await StoreOf(server).ConfigureAsync(new KeyValueSettings { StoreBytesMax = long.MaxValue });
        Assert.Equal(HealthStatus.Healthy, await HealthAsync());
        await host.StopAsync();

        async Task<HealthStatus> HealthAsync() =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["raft-lease"].Status;
    }

    [Fact]
    public async Task Options_decide_the_time_to_live_and_the_key_which_is_a_hash_for_odd_names()
    {
        using var server = await StartAsync(services => AddServer(services));
        using var host = await StartAsync(services => services.AddAkka("app", akka => akka
            .AddHocon(ClientConfig, HoconAddMode.Prepend)
            .WithRaftLease(new RaftLeaseOption { HeartbeatTimeout = TimeSpan.FromSeconds(20), KeyPrefix = "caf\u00e9/" })));

        await LeaseProvider.Get(host.Services.GetRequiredService<ActorSystem>()).GetLease("#", RaftLease.ConfigPath, "ann").Acquire();

        var key = await StoreOf(server).GetAsync("caf\u00e9/#9def996cb1ea87e596b6cadccca3839a352e99d9ce07e635cdb239f38ca294f8");
        Assert.Equal(TimeSpan.FromSeconds(20), (await StoreOf(server).GetLeaseAsync(key!.Lease))!.Lease.TimeToLive);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_lease_without_a_client_or_seeds_fails_the_start()
    {
        using var host = Build(services => services.AddAkka("app", akka => akka.WithRaftLease(new RaftLeaseOption())));

        var failure = await Assert.ThrowsAsync<RaftConfigurationException>(() => host.StartAsync());

        Assert.Contains("seeds", failure.Message, StringComparison.Ordinal);
    }

    private static KeyValueClient StoreOf(IHost host) => host.Services.GetRequiredService<KeyValueClient>();

    private static IHost Build(Action<IServiceCollection> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        configure(builder.Services);
        return builder.Build();
    }

    private static async Task<IHost> StartAsync(Action<IServiceCollection> configure)
    {
        var host = Build(configure);
        await host.StartAsync();
        if (host.Services.GetService<KeyValueClient>() is { } store) await store.StatusAsync(Patience.Limit);
        return host;
    }

    private IServiceCollection AddServer(IServiceCollection services) => services.AddRaft(raft =>
    {
        (raft.Cluster, raft.Server, raft.Members["n1"], raft.DataDirectory) = ("demo", "n1", $"127.0.0.1:{_ports[0]}", _folder["n1"]);
        raft.StateMachine = () => new KeyValueMachine();
    }).AddTypedClient<KeyValueClient>().Services.Configure<RaftClientOptions>(client => client.Tune = Patience.ForClient);

    private sealed class Listener(TaskCompletionSource<string> first) : UntypedActor
    {
        protected override void OnReceive(object message) => first.TrySetResult($"{message}");
    }
}
