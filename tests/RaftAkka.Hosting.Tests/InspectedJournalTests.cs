using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Coordination;
using RaftAkka.Persistence;
using RaftAkka.Typed;

namespace RaftAkka.Hosting.Tests;

/// <summary>A tool loads an application whose start uses the journal.</summary>
[Collection(nameof(InspectedHostTests))]
[Needs(Need.RealTime | Need.Sockets)]
public sealed class InspectedJournalTests : IDisposable
{
    private const string Journal = RaftPersistence.JournalPluginId;
    private const string Refusal = "GetDocument.Insider has only loaded this application";

    private static readonly IMessageExtractor Extractor = HashCodeMessageExtractor.Create(1, _ => "entity");

    private readonly EntryAssembly _entry = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-").FullName;
    private readonly ConcurrentQueue<string> _ran = new();

    // It stands for the real cluster: a server or a seed, and a running instance at this node's address.
    private readonly TcpListener _real = new(IPAddress.Loopback, 0);

    public InspectedJournalTests()
    {
        _real.Start();
        EntryAssembly.Become("GetDocument.Insider");
    }

    private int Port => ((IPEndPoint)_real.LocalEndpoint).Port;

    private string Address => $"\"127.0.0.1:{Port}\"";

    private string Files => $"data-directory = {Quoted("data")}, backup.target = {Quoted("backups")}";

    public void Dispose()
    {
        _entry.Dispose();
        _real.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("embedded"), InlineData("server"), InlineData("client"), InlineData("restore")]
    [InlineData("cluster")]
    public async Task A_journal_from_plain_HOCON_is_empty_and_refuses_events(string kind)
    {
        Config hocon = kind switch
        {
            "embedded" => $"{Journal} {{ {Files}, auto-initialize = off }}",
            "server" => $"{Journal} {{ {Files}, id = a, members = [{{ id = a, address = {Address} }}] }}",
            "client" => $"{Journal}.client.seeds = [{Address}]",
            "restore" => $"{Journal} {{ {Files}, backup.restore = latest }}",
            _ => $"akka.raft-cluster {{ {Files}, id = a, servers = [{Address}], address = {Address} }}",
        };
        var system = StartPlain(Port, hocon.WithFallback(
            kind == "cluster" ? RaftCluster.DefaultConfiguration() : RaftPersistence.DefaultConfiguration()));

        await AssertEmptyAndReadOnlyAsync(system.ActorOf<Counter>());

        await system.Terminate();
        AssertNothingRealIsTouched();
    }

    [Fact]
    public async Task An_actor_system_that_others_can_reach_gets_no_journal()
    {
        var system = StartPlain(port: 0, $"{Journal} {{ {Files} }}");

        Assert.Throws<InvalidOperationException>(() => RaftPersistence.Get(system).GetServer());

        await system.Terminate();
        AssertNothingRealIsTouched();
    }

    [Fact]
    public Task With_WithRaftCluster_it_can_call_entities_and_nothing_else_runs() =>
        AssertOnlyTheStartRunsAsync(akka => akka.WithRaftCluster(_folder));

    [Fact]
    [Needs(Need.LongRun)]
    public Task With_WithRaftFormation_it_can_call_entities_and_nothing_else_runs() =>
        AssertOnlyTheStartRunsAsync(akka => akka
            .AddHocon($"raft {{ cluster-id = shop, client.seeds = [{Address}] }}", HoconAddMode.Prepend)
            .WithRaftLease(new RaftLeaseOption()).WithRaftFormation()
            .WithRaftPersistence(_folder).WithRemoting("127.0.0.1", Port));

    [Fact]
    public Task A_node_with_seed_nodes_reaches_none_of_them_and_stays_alone() =>
        AssertOnlyTheStartRunsAsync(akka => akka
            .WithRaftPersistence(_folder).WithRemoting("localhost", Port)
            .AddHocon("akka.cluster.seed-node-timeout = 200 ms", HoconAddMode.Prepend)
            .WithClustering(new ClusterOptions
            {
                SeedNodes = [$"akka.tcp://shop@localhost:{Port}", $"akka.tcp://shop@127.0.0.1:{Port}"],
            }));

    [Fact]
    public async Task An_aggregate_answers_queries_and_acknowledges_no_command()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        var values = new TypedValueOptions(typeof(Wallet).Assembly)
        {
            Includes = type => type.IsNestedPublic && type.DeclaringType == typeof(InspectedJournalTests),
        };
        builder.Services.AddPatientAkka("shop", akka => akka
            .WithTypedValues(values).WithRaftCluster(_folder));
        builder.Services.AddAggregate<Wallet>("wallet");
        using var host = builder.Build();
        await host.StartAsync().WaitAsync(Patience.Limit);
        var wallets = host.Services.GetRequiredService<IAggregateClient<Wallet>>();

        var refusal = await Assert.ThrowsAsync<AggregateCallException>(
            () => wallets.ExecuteAsync("ann", new Deposit()).WaitAsync(Patience.Limit));

        Assert.Contains(Refusal, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(AggregateFailure.Faulted, refusal.Failure);
        Assert.Equal(0, await wallets.QueryAsync("ann", new GetBalance()));
        await host.StopAsync();
    }

    [Fact]
    public async Task Beside_another_journal_no_shard_is_started()
    {
        using var host = await StartAsync(akka => akka.WithRaftCluster(_folder)
            .AddHocon("akka.persistence.journal.sql.connection-string = real", HoconAddMode.Prepend)
            .WithShardRegion<Counter>("counters", _ => Props.Create<Counter>(), Extractor, new()));

        await AssertStoppedAsync(host, "/system/sharding/countersCoordinator");

        await host.StopAsync();
    }

    private static async Task<IHost> StartAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });
        builder.Services.AddPatientAkka("shop", akka => configure(
            akka.AddHocon("akka.cluster.sharding.retry-interval = 100 ms", HoconAddMode.Prepend)));
        var host = builder.Build();
        await host.StartAsync().WaitAsync(Patience.Limit);
        return host;
    }

    private static ActorSystem StartPlain(int port, Config hocon) => ActorSystem.Create(
        "shop",
        hocon.WithFallback(
            $$"""
            akka {
              loglevel = OFF, actor.provider = cluster
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{port}} }
              persistence.journal.plugin = {{Journal}}
              persistence.snapshot-store.plugin = {{RaftPersistence.SnapshotPluginId}}
            }
            """));

    private static async Task AssertEmptyAndReadOnlyAsync(IActorRef counter)
    {
        Assert.Equal(0L, await counter.Ask(0, Patience.Limit));
        Assert.Contains(Refusal, $"{await counter.Ask("count", Patience.Limit)}", StringComparison.Ordinal);
    }

    private static async Task AssertStoppedAsync(IHost host, string path)
    {
        var selection = host.Services.GetRequiredService<ActorSystem>().ActorSelection(path);
        Assert.Null((await selection.Ask<ActorIdentity>(new Identify(null), Patience.Limit)).Subject);
    }

    private async Task AssertOnlyTheStartRunsAsync(
        Func<AkkaConfigurationBuilder, AkkaConfigurationBuilder> hosting)
    {
        using var host = await StartAsync(akka => hosting(akka)
            .WithSingleton<Worker>("billing", Props.Create<Worker>(_ran, "singleton"))
            .WithActors((system, _) => ShardedDaemonProcess.Get(system)
                .Init("mail", 1, _ => Props.Create<Worker>(_ran, "daemon")))
            .WithShardRegion<Counter>("counters", _ => Props.Create<Counter>(), Extractor, new())
            .WithProjection("sales", (_, _) => Task.Run(() => _ran.Enqueue("projection")))
            .AddStartup(UseJournalAsync));

        await AssertStoppedAsync(host, "/user/billing");
        await AssertStoppedAsync(host, "/system/sharding/sharded-daemon-process-mailCoordinator");
        await host.StopAsync();
        Assert.Empty(_ran);
        AssertNothingRealIsTouched();
    }

    private async Task UseJournalAsync(ActorSystem system, IActorRegistry actors)
    {
        var (reminders, news) = (RaftReminders.Get(system), Recipient.Actor("news"));
        reminders.Register("news", system.ActorOf(dsl => dsl.ReceiveAny((_, _) => _ran.Enqueue("reminder"))));
        var refusal = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => reminders.ScheduleUnlessExistsAsync(news, "now", "Hello", TimeSpan.Zero));
        Assert.Contains(Refusal, refusal.Message, StringComparison.Ordinal);
        await AssertEmptyAndReadOnlyAsync(actors.Get<Counter>());
        Assert.Equal(0, (await RaftProjections.Get(system).WaitForEndAsync("sales", Patience.Limit)).Offset);
    }

    private void AssertNothingRealIsTouched()
    {
        Assert.False(_real.Pending());
        Assert.Empty(Directory.GetFileSystemEntries(_folder));
    }

    private string Quoted(string name) => JsonSerializer.Serialize(Path.Combine(_folder, name));

    private sealed class Counter : ReceivePersistentActor
    {
        public Counter()
        {
            Command<string>(text => Persist(text, _ => Sender.Tell(LastSequenceNr)));
            Command<int>(_ => Sender.Tell(LastSequenceNr));
        }

        public override string PersistenceId => "counter";

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
            Sender.Tell(cause.Message);
    }

    public sealed record Deposit : ICommand;

    public sealed record Deposited;

    public sealed record GetBalance : IQuery<int>;

    public sealed record Balance(int Value);

    private sealed class Wallet : Aggregate<Balance>
    {
        public Wallet() : base(new Balance(0))
        {
            Handle<Deposit>((_, _) => Store(new Deposited()));
            HandleQuery<GetBalance, int>((balance, _) => balance.Value);
        }

        protected override Balance Apply(Balance state, object stored) => new(state.Value + 1);
    }

    private sealed class Worker : ReceiveActor
    {
        public Worker(ConcurrentQueue<string> ran, string name) => ran.Enqueue(name);
    }
}
