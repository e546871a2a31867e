using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Persistence;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.HandOver;
using RaftAkka.Settings;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.HandOver;

/// <summary>Akka's sharding with its default stop message, and what it would lose.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class HandOverTests() : PatientTestKit(Settings(), "shop")
{
    private const int Commands = 50;

    private static readonly IMessageExtractor Extractor = HashCodeMessageExtractor.Create(1, _ => "entity");

    [Fact]
    public async Task An_entity_answers_the_commands_before_its_stop_and_no_later_one()
    {
        var region = await StartRegionAsync(Sys, ClusterShardingSettings.Create(Sys));
        region.Tell("add");
        await ExpectMsgAsync(1);
        var entity = await WatchAsync(LastSender);

        // The commands and the pill are all in the mailbox before the first write begins.
        using var gate = new ManualResetEventSlim();
        entity.Tell(gate);
        for (var command = 0; command < Commands; command++) entity.Tell("add");
        entity.Tell(PoisonPill.Instance);
        entity.Tell("add");
        gate.Set();

        for (var count = 2; count <= Commands + 1; count++) await ExpectMsgAsync(count);
        await ExpectTerminatedAsync(entity);
    }

    [Fact]
    public async Task An_entity_that_passivates_while_it_persists_replies_first()
    {
        var region = await StartRegionAsync(Sys, ClusterShardingSettings.Create(Sys));

        region.Tell("add three and passivate");

        await ExpectMsgAsync(3);
        var entity = await WatchAsync(LastSender);
        await ExpectTerminatedAsync(entity);
        region.Tell("add");
        await ExpectMsgAsync(4);
    }

    [Fact]
    public async Task A_request_that_a_region_drops_in_a_hand_over_reaches_the_next_node()
    {
        // Without its lease, the shard never starts, and the region buffers its messages.
        DroppedRequests.ReturnToRegions((ExtendedActorSystem)Sys);
        var stuck = ClusterShardingSettings.Create(Sys)
            .WithLeaseSettings(new LeaseUsageSettings("refused-lease", TimeSpan.FromHours(1)));
        var region = await StartRegionAsync(Sys, stuck);
        region.Tell("add");
        var asked = region.Ask<int>("add", Patience.Limit);
        await Testing.Within.Eventually(
            "the shard has started", () => RefusedLease.WasAsked("shop-shard-counters-0"));

        using var next = ActorSystem.Create(Sys.Name, Settings());
        await StartRegionAsync(next, ClusterShardingSettings.Create(next));
        await Testing.Within.Eventually(
            "both regions are known",
            () => region.Ask<CurrentRegions>(GetCurrentRegions.Instance, Patience.Limit),
            known => known.Regions.Count == 2);
        region.Tell(GracefulShutdown.Instance);

        // The message of Tell came first, and stays dropped.
        Assert.Equal(1, await asked);
    }

    private static Config Settings() => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = ERROR, stdout-loglevel = OFF, loggers = []
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
          cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }
          cluster.sharding { retry-interval = 100 ms, state-store-mode = ddata }
          coordinated-shutdown.run-by-actor-system-terminate = off
          persistence.journal.raft.local = on
        }
        {{RefusedLease.Section}}
        """)
        .WithFallback(PatientApplication.Journal)
        .WithFallback(ConfigSections.Part(RaftFormation.DefaultConfiguration(), "akka.actor.mailbox"))
        .WithFallback(JournalTestKit.Config()).WithFallback(ClusterSharding.DefaultConfig())
        .WithFallback(ClusterSingleton.DefaultConfig());

    private async Task<IActorRef> StartRegionAsync(ActorSystem system, ClusterShardingSettings settings)
    {
        await Akka.Cluster.Cluster.Get(system).JoinAsync(Akka.Cluster.Cluster.Get(Sys).SelfAddress);
        return await ClusterSharding.Get(system)
            .StartAsync("counters", Props.Create<Counter>(), settings, Extractor);
    }

    private sealed class Counter : ReceivePersistentActor
    {
        private int _count;

        public Counter()
        {
            Recover<string>(_ => _count++);
            Command<string>(text => text == "add", text => Persist(text, _ => Sender.Tell(++_count)));
            Command<string>(text =>
            {
                Context.Parent.Tell(new Passivate(PoisonPill.Instance));
                Persist(text, _ => Persist(text, _ => Persist(text, _ => Sender.Tell(_count += 3))));
            });
            Command<ManualResetEventSlim>(gate => gate.Wait());
            CommandAny(other => Sender.Tell($"unexpected: {other}"));
        }

        public override string PersistenceId => "counter";
    }
}
