using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.SBR;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Hosting;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.Projections;
using RaftAkka.Coordination;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Guarantees;

/// <summary>What moves away from a downed node has a lease, or waits as long as Akka would.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class TakeoverTests : IDisposable
{
    private const string Provider = "akka.cluster.downing-provider-class";

    private static readonly IMessageExtractor OneShard =
        HashCodeMessageExtractor.Create(1, message => message as string);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Only_what_has_a_lease_gets_the_short_margin()
    {
        await using var node = await HostedNode.StartAsync(akka => akka
            .WithRaftCluster(_folder.Path)
            .AddHocon($"{Provider} = \"{typeof(Spy).AssemblyQualifiedName}\"", HoconAddMode.Prepend)
            .WithSingleton<Echo>("single", Echo.Props, new ClusterSingletonOptions { BufferSize = 5 })
            .WithShardRegion<ShardOptions>("usual", _ => Echo.Props, OneShard, new ShardOptions())
            .WithShardedDaemonProcess<ClusterDaemonOptions>("d", 1, (_, _, _) => _ => Echo.Props)
            .WithProjection("p", (_, _) => Task.CompletedTask));
        var system = node.System;
        var given = ClusterSingletonManagerSettings.Create(system);
        var singleton = new ClusterSingletonManagerSettings(
            "singleton", role: null, given.RemovalMargin, given.HandOverRetryInterval,
            considerAppVersion: false);
        system.ActorOf(ClusterSingletonManager.Props(Echo.Props, singleton), "bare");
        var usual = ClusterShardingSettings.Create(system);
        var bare = new ClusterShardingSettings(
            role: null, rememberEntities: false, "", "", TimeSpan.Zero, StateStoreMode.DData,
            usual.TuningParameters, usual.CoordinatorSingletonSettings);
        await ClusterSharding.Get(system).StartAsync("bare", Echo.Props, bare, OneShard);
        await ClusterSharding.Get(system)
            .StartAsync("half", Echo.Props, usual.WithCoordinatorSingletonSettings(singleton), OneShard);

        string[] expected =
        [
            "bare 40",
            "bareCoordinator 40", "bareCoordinator/singleton/coordinator 40",
            "halfCoordinator 40", "halfCoordinator/singleton/coordinator 0.1",
            "raft-projection-pCoordinator 0.1", "raft-projection-pCoordinator/singleton/coordinator 0.1",
            "sharded-daemon-process-dCoordinator 0.1",
            "sharded-daemon-process-dCoordinator/singleton/coordinator 0.1",
            "single 1",
            "usualCoordinator 0.1", "usualCoordinator/singleton/coordinator 0.1",
        ];
        var answers = ((Spy)Akka.Cluster.Cluster.Get(system).DowningProvider).Answers;
        await Within.Eventually("all have asked", () => answers.Count >= expected.Length);
        Assert.Equal(expected, answers.Order(StringComparer.Ordinal));
        foreach (var region in (string[])["usual", "sharded-daemon-process-d", "raft-projection-p"])
            await Within.Eventually($"{region} has its lease", () =>
            {
                node.Actor<ShardOptions>().Tell("a", ActorRefs.NoSender);
                return RaftLeases.Get(system).TokenOf($"shop-shard-{region}-0") is not null;
            });
    }

    [Theory]
    [InlineData("akka.cluster.split-brain-resolver.stable-after = 45 s", "", "bare 90")]
    [InlineData("akka.cluster.down-removal-margin = 7 s", "", "bare 7")]
    [InlineData("akka.cluster.down-removal-margin = 40 s", RaftLease.ConfigPath, "bare 40")]
    public async Task The_margin_follows_the_applications_settings(
        string hocon, string lease, string expected)
    {
        await using var node = await HostedNode.StartAsync(akka => akka
            .WithRaftCluster(_folder.Path)
            .AddHocon($"{Provider} = \"{typeof(Spy).AssemblyQualifiedName}\"", HoconAddMode.Prepend)
            .AddHocon($"{hocon}, akka.cluster.singleton.use-lease = \"{lease}\"", HoconAddMode.Prepend)
            .WithSingleton<Echo>("bare", Echo.Props));

        var answers = ((Spy)Akka.Cluster.Cluster.Get(node.System).DowningProvider).Answers;
        await Within.Eventually("it has asked", () => !answers.IsEmpty);
        Assert.Equal([expected], answers);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_option_of_Akkas_resolver_keeps_its_strategy_and_the_margins(bool comesFirst)
    {
        var option = new ClusterOptions { SplitBrainResolver = new KeepOldestOption() };
        await using var node = await HostedNode.StartAsync(akka => _ = comesFirst
            ? akka.WithClustering(option).WithRaftCluster(_folder.Path)
            : akka.WithRaftCluster(_folder.Path).WithClustering(option));

        var provider = Akka.Cluster.Cluster.Get(node.System).DowningProvider;
        Assert.IsType<TakeoverMargin>(provider);
        Assert.Contains(ActorOf(provider)!.Arguments, one => one.GetType().Name == "KeepOldest");
        Assert.Equal(
            RaftLease.ConfigPath,
            node.System.Settings.Config.GetString("akka.cluster.sharded-daemon-process.sharding.use-lease"));
        Assert.DoesNotContain(Provider, await node.ReadLogAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster", "", "SplitBrainResolver")]
    [InlineData("Akka.Cluster.SBR.SplitBrainResolverProvider,akka.cluster", "", "SplitBrainResolver")]
    [InlineData("Akka.Cluster.SBR.SplitBrainResolverProvider", "", "SplitBrainResolver")]
    [InlineData("Akka.Cluster.SplitBrainResolver, Akka.Cluster", "", "SplitBrainDecider")]
    [InlineData("Akka.Cluster.NoDowning, Akka.Cluster", "", null)]
    [InlineData("", "", null)]
    [InlineData("", "akka.cluster.auto-down-unreachable-after = 1 hour", "AutoDown")]
    public async Task Each_of_Akkas_providers_still_downs_and_gets_the_margins_without_a_host(
        string type, string more, string? downingActor)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            {{Provider}} = "{{type}}"
            {{more}}
            """).WithFallback(Patience.Akka).WithFallback(RaftFormation.DefaultConfiguration());
        var system = ActorSystem.Create("shop", config);
        var provider = Akka.Cluster.Cluster.Get(system).DowningProvider;
        var (actor, margin) = (ActorOf(provider)?.Type.Name, provider.DownRemovalMargin);
        await system.Terminate();

        Assert.Equal(downingActor, actor);
        Assert.Equal(TimeSpan.Zero, margin);   // Zero makes each singleton ask for its own margin.
        Assert.Equal(type, config.GetString(Provider));
    }

    [Fact]
    public async Task An_applications_own_provider_stays_and_the_log_has_the_cure_for_its_margin()
    {
        await using var node = await HostedNode.StartAsync(akka => akka
            .WithRaftCluster(_folder.Path)
            .AddHocon($"{Provider} = \"{typeof(OwnResolver).AssemblyQualifiedName}\"", HoconAddMode.Prepend));

        var provider = Assert.IsType<OwnResolver>(Akka.Cluster.Cluster.Get(node.System).DowningProvider);
        Assert.Equal(TimeSpan.FromSeconds(40), provider.DownRemovalMargin);
        Assert.Contains("down-removal-margin = 1 s", await node.ReadLogAsync(), StringComparison.Ordinal);
    }

    // Akka's Split Brain Resolver runs below a supervisor, which replaces it after a step of the clock.
    private static Props? ActorOf(IDowningProvider provider) =>
        provider.DowningActorProps?.Arguments.OfType<Props>().SingleOrDefault() ?? provider.DowningActorProps;

    private sealed class OwnResolver(ActorSystem system, Akka.Cluster.Cluster cluster)
        : SplitBrainResolverProvider(system, cluster);

    /// <summary>Notes the margin that the default provider gives to each of Akka's actors.</summary>
    private sealed class Spy(ActorSystem system, Akka.Cluster.Cluster cluster) : IDowningProvider
    {
        private readonly IDowningProvider _inner = (IDowningProvider)Activator.CreateInstance(
            Type.GetType(RaftFormation.DefaultConfiguration().GetString(Provider))!, system, cluster)!;

        public ConcurrentQueue<string> Answers { get; } = new();

        public Props DowningActorProps => _inner.DowningActorProps;

        public TimeSpan DownRemovalMargin
        {
            get
            {
                // The TestKit of another test may have left its actor as the current one of this thread.
                var (margin, asker) = (_inner.DownRemovalMargin, InternalCurrentActorCellKeeper.Current);
                if (asker?.System == system && asker.Self.Path.Elements is [var top, ..] path)
                    Answers.Enqueue(
                        $"{string.Join('/', path.Skip(top == "user" ? 1 : 2))} {margin.TotalSeconds}");
                return margin;
            }
        }
    }
}
