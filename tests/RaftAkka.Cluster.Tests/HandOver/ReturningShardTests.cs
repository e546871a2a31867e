using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Event;
using RaftAkka.Cluster.HandOver;

namespace RaftAkka.Cluster.Tests.HandOver;

/// <summary>
/// The coordinator gives a shard back to the region that is still stopping it. That region then sends
/// requests to the old shard actor. One of 38,000 requests of the campaign <c>deploys</c> was lost that way.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ReturningShardTests() : PatientTestKit(Settings(), "returning")
{
    // It accepts every message, so whatever the region gets by mistake reaches the entity.
    private static readonly IMessageExtractor Extractor = HashCodeMessageExtractor.Create(1, _ => "entity");

    private readonly RebalanceOnDemand _strategy = new();

    [Fact]
    public async Task A_request_in_the_mailbox_of_a_stopping_shard_reaches_the_next_shard()
    {
        using var release = new HeldRelease("held");
        var leased = ClusterShardingSettings.Create(Sys)
            .WithLeaseSettings(new LeaseUsageSettings("held-lease", TimeSpan.FromHours(1)));
        var (region, shard) = await StartShardAsync("held", leased);
        _strategy.Rebalances = true;
        await release.HasBegun.WaitAsync(Patience.Limit);
        _strategy.Rebalances = false;

        var asked = region.Ask<string>("late", Patience.Limit);
        await Testing.Within.Eventually(
            "the old shard has the request", () => ((ActorRefWithCell)shard).Underlying.HasMessages);
        release.Finish();

        Assert.Equal("late", await asked);
    }

    [Fact]
    public async Task A_request_to_a_shard_that_waits_for_a_slow_entity_reaches_the_next_shard()
    {
        var (region, shard) = await StartShardAsync("slow", ClusterShardingSettings.Create(Sys));
        Sys.EventStream.Subscribe(TestActor, typeof(UnhandledMessage));
        using var gate = new ManualResetEventSlim();
        await region.Ask<string>(gate, Patience.Limit);
        _strategy.Rebalances = true;
        await Testing.Within.Eventually(
            "the shard is stopping its entities",
            () => !((ActorRefWithCell)shard).GetSingleChild("HandOffStopper").IsNobody());
        _strategy.Rebalances = false;

        // The region buffers it until the coordinator gives up the hand-off.
        var asked = region.Ask<string>("late", Patience.Limit);
        await FishForMessageAsync<UnhandledMessage>(unhandled => unhandled.Message is "late");
        gate.Set();

        Assert.Equal("late", await asked);
    }

    [Fact]
    public async Task Only_requests_for_entities_go_back_to_the_region()
    {
        var (_, shard) = await StartShardAsync("stopped", ClusterShardingSettings.Create(Sys));
        await shard.GracefulStop(Patience.Limit);

        // The first would stop the region, and the others would reach the entity.
        using var unanswered = new CancellationTokenSource();
        _ = shard.Ask(PoisonPill.Instance, unanswered.Token);
        _ = shard.Ask(new CurrentRegions([]), unanswered.Token);
        shard.Tell("told");

        var request = new ShardingEnvelope("entity", "asked");
        Assert.Equal("asked", await shard.Ask<string>(request, Patience.Limit));
        var region = ClusterSharding.Get(Sys).ShardRegion("stopped");
        Assert.Equal(["asked"], await region.Ask<object[]>(new GetReceived(), Patience.Limit));
        await unanswered.CancelAsync();
    }

    // Otherwise a shard that fails at each start would be started for ever.
    [Fact]
    public async Task A_request_that_a_second_shard_drops_stays_dropped()
    {
        var (region, first) = await StartShardAsync("twice", ClusterShardingSettings.Create(Sys));
        await first.GracefulStop(Patience.Limit);
        IActorRef asker = ActorRefs.Nobody;
        await first.Ask<string>(RememberAsker, Patience.Limit, CancellationToken.None);
        var second = await Sys.ActorSelection(region.Path / "0").ResolveOne(Patience.Limit);
        await second.GracefulStop(Patience.Limit);

        second.Tell("again", asker);

        await second.Ask<string>("another", Patience.Limit);
        Assert.Equal(["another"], await region.Ask<object[]>(new GetReceived(), Patience.Limit));

        object RememberAsker(IActorRef sender)
        {
            asker = sender;
            return "once";
        }
    }

    private static Config Settings() => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = ERROR, stdout-loglevel = OFF, loggers = []
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
          cluster.sharding { retry-interval = 100 ms, rebalance-interval = 100 ms, handoff-timeout = 1 s }
          cluster.sharding.state-store-mode = ddata
          coordinated-shutdown.run-by-actor-system-terminate = off
        }
        held-lease.lease-class = "{{typeof(HeldLease).AssemblyQualifiedName}}"
        """)
        .WithFallback(ClusterSharding.DefaultConfig()).WithFallback(ClusterSingleton.DefaultConfig());

    private async Task<(IActorRef Region, IActorRef Shard)> StartShardAsync(
        string typeName, ClusterShardingSettings settings)
    {
        DroppedRequests.ReturnToRegions((ExtendedActorSystem)Sys);
        var cluster = Akka.Cluster.Cluster.Get(Sys);
        await cluster.JoinAsync(cluster.SelfAddress);
        var region = await ClusterSharding.Get(Sys)
            .StartAsync(typeName, Props.Create<Echo>(), settings, Extractor, _strategy, PoisonPill.Instance);
        await region.Ask<string>("first", Patience.Limit);
        return (region, await Sys.ActorSelection(region.Path / "0").ResolveOne(Patience.Limit));
    }

    private sealed record GetReceived;

    private sealed class Echo : ReceiveActor
    {
        private readonly List<object> _received = [];

        public Echo()
        {
            Receive<GetReceived>(_ => Sender.Tell(_received.ToArray()));
            Receive<ManualResetEventSlim>(gate =>
            {
                Sender.Tell("blocked");
                gate.Wait(Patience.Limit);
            });
            ReceiveAny(message =>
            {
                _received.Add(message);
                Sender.Tell(message);
            });
        }
    }

    /// <summary>Moves the only shard. With one region, it returns to where it was.</summary>
    private sealed class RebalanceOnDemand : IShardAllocationStrategy
    {
        private volatile bool _rebalances;

        public bool Rebalances
        {
            get => _rebalances;
            set => _rebalances = value;
        }

        public Task<IActorRef> AllocateShard(
            IActorRef requester, string shardId,
            IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations) =>
            Task.FromResult(currentShardAllocations.Keys.Single());

        public Task<IImmutableSet<string>> Rebalance(
            IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations,
            IImmutableSet<string> rebalanceInProgress) =>
            Task.FromResult<IImmutableSet<string>>(Rebalances ? ["0"] : []);
    }

    /// <summary>Keeps the shard of a region in its <c>PostStop</c>, where it releases its lease.</summary>
    private sealed class HeldRelease : IDisposable
    {
        private static readonly ConcurrentDictionary<string, HeldRelease> ByLease = new();

        private readonly TaskCompletionSource _begun =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _finished = new();

        public HeldRelease(string typeName) => ByLease[$"returning-shard-{typeName}-0"] = this;

        public Task HasBegun => _begun.Task;

        public static void Block(string lease)
        {
            var release = ByLease[lease];
            release._begun.TrySetResult();
            release._finished.Task.Wait();
        }

        public void Finish() => _finished.TrySetResult();

        public void Dispose() => Finish();
    }

    private sealed class HeldLease(LeaseSettings settings) : Lease(settings)
    {
        public override Task<bool> Acquire() => Acquire(null);

        public override Task<bool> Acquire(Action<Exception>? leaseLostCallback) => Task.FromResult(true);

        public override Task<bool> Release()
        {
            HeldRelease.Block(Settings.LeaseName);
            return Task.FromResult(true);
        }

        public override bool CheckLease() => true;
    }
}
