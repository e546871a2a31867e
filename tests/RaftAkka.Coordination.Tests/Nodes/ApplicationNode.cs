using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftAkka.Client;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;
using RaftAkka.Testing.Network;
using MemberStatus = Akka.Cluster.MemberStatus;

namespace RaftAkka.Coordination.Tests.Nodes;

/// <summary>What resolves a split.</summary>
internal enum SplitResolver
{
    /// <summary>The recommended strategy.</summary>
    KeepMajority,

    LeaseMajority,

    /// <summary>Each side downs the other and continues.</summary>
    None,
}

/// <summary>The setup of an <see cref="ApplicationCluster"/>.</summary>
/// <param name="Nodes">The number of Akka nodes.</param>
/// <param name="IsEmbedded">Whether each node runs a Raft server. Otherwise there are three external ones.</param>
/// <param name="Resolver">What resolves a split.</param>
/// <param name="HasLeases">Whether the singleton and the shards use the lease.</param>
/// <param name="Shards">The number of shards, each with one entity.</param>
internal sealed record ClusterSetup(
    int Nodes = 3, bool IsEmbedded = true, SplitResolver Resolver = SplitResolver.KeepMajority,
    bool HasLeases = true, int Shards = 6)
{
    /// <summary>Whether Akka keeps its default timings. Otherwise they are short.</summary>
    public bool HasDefaultTimings { get; init; }

    /// <summary>More settings, which override all others.</summary>
    public string Hocon { get; init; } = "";

    // Akka escapes the slash in the names of actors, but not in those of leases.
    public IEnumerable<string> ShardNames() => Enumerable.Range(0, Shards).Select(number => $"shard/{number}");
}

/// <summary>The program of one Akka node. Its singleton and entities write <see cref="SideEffect"/>s until Akka stops them.</summary>
internal sealed record ApplicationNode(ClusterSetup Setup, int Number, ProxiedPort[] AkkaPorts, ProxiedPort[] RaftPorts, string Data)
{
    public const string Singleton = "singleton";
    public const string Resolver = "resolver";

    // Akka does not wait after a removal, so only the lease separates the old singleton from the new one.
    private const string Timing = """
        akka.remote.retry-gate-closed-for = 500ms
        akka.cluster {
          seed-node-timeout = 1s
          gossip-interval = 300ms
          leader-actions-interval = 300ms
          down-removal-margin = 1ms
          sharding.shard-failure-backoff = 1s
          split-brain-resolver { stable-after = 3s, down-all-when-unstable = off, lease-majority.release-after = 2s }
        }
        """;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    public async Task RunAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Logging.AddSimpleConsole(log => (log.SingleLine, log.TimestampFormat) = (true, "HH:mm:ss.fff "));
        if (Setup.IsEmbedded) builder.Services.AddRaft(ConfigureServer);
        else builder.Services.AddRaftClient(ConfigureClient);
        builder.Services.Configure<RaftClientOptions>(client => client.ListenOn = AkkaPorts[Number].Host);
        builder.Services.AddAkka("app", (akka, services) =>
            ConfigureAkka(akka, new RaftLeaseOption { Client = services.GetRequiredService<IRaftClient>() }));

        // Standard input ends with the test's process, even if that is killed.
        await await Task.WhenAny(builder.Build().RunAsync(), Task.Factory.StartNew(Console.In.ReadToEnd, TaskCreationOptions.LongRunning));
    }

    private void ConfigureServer(RaftOptions raft)
    {
        (raft.Cluster, raft.Server, raft.Listen, raft.DataDirectory) = ("embedded", $"n{Number}", RaftPorts[Number].Listen, Data);
        foreach (var (at, port) in RaftPorts.Index()) raft.Members[$"n{at}"] = port.Address;
        raft.StateMachine = () => new KeyValueMachine();
    }

    private void ConfigureClient(RaftClientOptions client)
    {
        client.Cluster = ExternalServers.ClusterName;
        foreach (var port in RaftPorts) client.Seeds.Add(port.Address);
    }

    private void ConfigureAkka(AkkaConfigurationBuilder akka, RaftLeaseOption lease)
    {
        var (own, guard, hasFormed) = (AkkaPorts[Number], Setup.HasLeases ? lease : null, false);

        // Akka's coordinator places one shard at a time, so requests for all of them at once would only flood it.
        var (batches, round) = (Setup.ShardNames().Chunk(10).ToList(), Number * 10);
        var retry = Setup.HasDefaultTimings ? (TimeSpan?)null : RetryInterval;
        akka.WithRaftLease(lease)
            .WithRemoting(new RemoteOptions { HostName = own.Host, Port = own.Private, PublicHostName = own.Host, PublicPort = own.Public })
            .WithClustering(new ClusterOptions
            {
                SeedNodes = [$"akka.tcp://app@{AkkaPorts[0].Address}"],
                SplitBrainResolver = Setup.Resolver == SplitResolver.LeaseMajority
                    ? new LeaseMajorityOption { LeaseImplementation = lease }
                    : new KeepMajorityOption(),
            })
            .WithSingleton<Writer>(
                Singleton, Props.Create(() => new Writer(Singleton)),
                new ClusterSingletonOptions { LeaseImplementation = guard, LeaseRetryInterval = retry })
            .WithShardRegion<ShardRegion>(
                "entities", shard => Props.Create(() => new Writer(shard)), new OneEntityPerShard(),
                new ShardOptions { StateStoreMode = StateStoreMode.DData, LeaseImplementation = guard, LeaseRetryInterval = retry })
            .AddHocon(
                $"akka.log-dead-letters = off\n{Patience.Akka}{(Setup.HasDefaultTimings ? "" : Timing)}\n{Setup.Hocon}",
                HoconAddMode.Prepend)
            .WithActors((system, registry) => system.Scheduler.Advanced.ScheduleRepeatedly(RetryInterval, RetryInterval, () =>
            {
                // The shards start when all nodes can get some.
                var state = Cluster.Get(system).State;
                hasFormed |= state.Members.Count(node => node.Status == MemberStatus.Up && state.SeenBy.Contains(node.Address))
                    == Setup.Nodes;
                if (!hasFormed) return;

                foreach (var shard in batches[round++ % batches.Count]) registry.Get<ShardRegion>().Tell(shard);
                if (ResolverToken() is { } token) SideEffect.Write(Resolver, token, ResolverToken);

                long? ResolverToken() => RaftLeases.Get(system).TokenOf("app-akka-sbr");
            }));
        if (Setup.Resolver == SplitResolver.None)
            akka.AddHocon("akka.cluster { downing-provider-class = \"\", auto-down-unreachable-after = 1s }", HoconAddMode.Prepend);
    }

    private sealed class OneEntityPerShard : IMessageExtractor
    {
        public string? EntityId(object message) => message as string;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => message as string;

        public string ShardId(string entityId, object? messageHint = null) => entityId;
    }

    private sealed class Writer(string resource) : UntypedActor, IWithTimers
    {
        private long? _token;

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart()
        {
            _token = CurrentToken();
            Timers.StartPeriodicTimer("write", "write", TimeSpan.Zero, TimeSpan.FromMilliseconds(resource == Singleton ? 50 : 250));
        }

        protected override void OnReceive(object message)
        {
            if (message is "write") SideEffect.Write(resource, _token, CurrentToken);
        }

        private long? CurrentToken() => resource == Singleton ? Context.SingletonToken() : Context.ShardToken();
    }
}
