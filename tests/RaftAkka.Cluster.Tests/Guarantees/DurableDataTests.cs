using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.DistributedData.Durable;
using Akka.Event;
using Akka.Hosting;
using RaftAkka.Cluster.Lifetime;
using RaftAkka.Cluster.Projections;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Guarantees;

/// <summary>What Akka's Distributed Data keeps on disk survives a restart.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class DurableDataTests : IDisposable
{
    private const string Projection = "raft-projection-p";

    private static readonly IMessageExtractor OneShard =
        HashCodeMessageExtractor.Create(1, message => message as string);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // LMDB's native library does not load on every Linux, so this only looks for the directory that it gets.
    [Theory]
    [InlineData("ddata", false, "data/ddata-ddataReplicator-lmdb")]
    [InlineData("ddata", true, "ddata-shop-ddataReplicator-PORT")]
    [InlineData("own", false, "own")]
    public async Task Durable_keys_are_where_the_next_start_looks(
        string set, bool hasFixedPort, string expected)
    {
        var port = hasFixedPort ? FreePorts.Find(1)[0] : 0;
        await using var node = await HostedNode.StartAsync(akka => akka
            .WithDistributedData(options =>
                (options.Durable.Keys, options.Durable.Lmdb.Directory) = (["kept"], _folder[set]))
            .WithRaftCluster(_folder["data"])
            .AddHocon($"akka.remote.dot-netty.tcp.port = {port}", HoconAddMode.Prepend));

        var directory = _folder[expected.Replace("PORT", $"{port}", StringComparison.Ordinal)];
        await Within.Eventually("the directory exists", () => Directory.Exists(directory));
    }

    [Fact]
    public async Task A_projection_before_a_region_leaves_its_remembered_entities_durable()
    {
        // A status waits for the first look of the projection's monitor, which could start its region.
        await using var node = await HostedNode.StartAsync(akka => akka
            .AddHocon(
                "akka.cluster.distributed-data.durable.store-actor-class = "
                + $"\"{typeof(Disk).AssemblyQualifiedName}\"",
                HoconAddMode.Prepend)
            .WithRaftCluster(_folder.Path)
            .WithProjection("p", (_, _) => Task.CompletedTask)
            .WithActors((system, _) => RaftProjections.Get(system).GetStatusAsync("p"))
            .WithShardRegion<Echo>("echoes", _ => Echo.Props, OneShard, new ShardOptions
            {
                RememberEntities = true,
                RememberEntitiesStore = RememberEntitiesStore.DData,
            }));

        await Within.Eventually("the projection has its region", () => HasProjection(node.System));
        await node.Actor<Echo>().Ask("a", Patience.Limit);

        var log = await node.ReadLogAsync();
        Assert.Contains("Stored shard-echoes-0", log, StringComparison.Ordinal);
        Assert.DoesNotContain("was stopped", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_region_that_starts_too_late_to_be_durable_is_stopped()
    {
        await using var node = await HostedNode.StartAsync(akka => akka
            .WithRaftCluster(_folder.Path)
            .AddHocon("akka.cluster.sharding.remember-entities-store = ddata", HoconAddMode.Prepend)
            .WithProjection("p", (_, _) => Task.CompletedTask)
            .WithActors((system, _) => RaftProjections.Get(system).WaitForEndAsync("p", Patience.Limit)));
        await Within.Eventually(
            "a worker runs",
            () => HasProjection(node.System) && Coordination.RaftLeases.Get(node.System)
                .TokenOf($"shop-shard-{Projection}-0") is not null);

        var settings = ClusterShardingSettings.Create(node.System).WithRememberEntities(true);
        var late = await ClusterSharding.Get(node.System).StartAsync("late", Echo.Props, settings, OneShard);

        await late.WatchAsync().WaitAsync(Patience.Limit);
        var health = await Readiness.PeekAsync(node.System, CancellationToken.None);
        Assert.Contains("'late' was stopped", health.ToResult("").Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_late_region_keeps_running_at_an_instance_that_is_ready()
    {
        await using var node = await HostedNode.StartAsync(akka => akka
            .WithRaftCluster(_folder.Path)
            .AddHocon("akka.cluster.sharding.remember-entities-store = ddata", HoconAddMode.Prepend)
            .WithProjection("p", (_, _) => Task.CompletedTask));
        await Within.Eventually("the projection has its region", () => HasProjection(node.System));
        await Within.Eventually(
            "it is ready", () => Readiness.ReportAsync(node.System, default), report => report.IsReady);

        var settings = ClusterShardingSettings.Create(node.System).WithRememberEntities(true);
        var late = await ClusterSharding.Get(node.System).StartAsync("late", Echo.Props, settings, OneShard);

        var health = await Readiness.PeekAsync(node.System, CancellationToken.None);
        Assert.Contains("'late' is unsafe", health.ToResult("").Description, StringComparison.Ordinal);
        await late.Ask("a", Patience.Limit);
    }

    [Fact]
    public async Task A_late_region_runs_if_the_application_wants_no_durable_keys()
    {
        await using var node = await HostedNode.StartAsync(akka => akka
            .WithRaftCluster(_folder.Path)
            .AddHocon("akka.cluster.sharding.remember-entities-store = ddata", HoconAddMode.Prepend)
            .AddHocon("akka.cluster.sharding.distributed-data.durable.keys = []", HoconAddMode.Prepend)
            .WithProjection("p", (_, _) => Task.CompletedTask));
        await Within.Eventually("the projection has its region", () => HasProjection(node.System));

        var settings = ClusterShardingSettings.Create(node.System).WithRememberEntities(true);
        var late = await ClusterSharding.Get(node.System).StartAsync("late", Echo.Props, settings, OneShard);

        var health = await Readiness.PeekAsync(node.System, CancellationToken.None);
        Assert.DoesNotContain("was stopped", health.ToResult("").Description, StringComparison.Ordinal);
        await late.Ask("a", Patience.Limit);
    }

    private static bool HasProjection(ActorSystem system) =>
        ClusterSharding.Get(system).ShardTypeNames.Contains(Projection);

    /// <summary>A durable store that only logs what it has to keep.</summary>
    private sealed class Disk : ReceiveActor
    {
        public Disk(Config _)
        {
            Receive<LoadAll>(_ => Sender.Tell(LoadAllCompleted.Instance));
            Receive<Store>(store =>
            {
                Context.GetLogger().Warning("Stored {0}", store.Key);
                store.Reply?.ReplyTo.Tell(store.Reply.SuccessMessage);
            });
        }
    }
}
