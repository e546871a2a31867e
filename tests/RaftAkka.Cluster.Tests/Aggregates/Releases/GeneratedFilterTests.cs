using Akka.Actor;
using Akka.Cluster;
using Akka.Persistence.Query;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Tests.Projections;
using RaftAkka.Persistence.Mending;
using RaftAkka.Persistence.Queries;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Releases;

/// <summary>
/// The projections' half of <see cref="GeneratedReleaseTests"/>, which needs a real Akka cluster. Random
/// rollouts change the event classes, the upcaster and the filter, while both releases store events. Some are
/// rolled back half-way. The release that stays must have got each event that it lists exactly once.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class GeneratedFilterTests : IAsyncLifetime, IDisposable
{
    private const string Name = "wallets";
    private const int Deploys = 6;

    private const string InCluster = """
        akka.actor.provider = cluster
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        akka.cluster { gossip-interval = 50ms, leader-actions-interval = 50ms }
        akka.cluster.periodic-tasks-initial-delay = 0s
        akka.cluster.singleton.hand-over-retry-interval = 100ms
        akka.cluster.sharding { retry-interval = 100ms, distributed-data.durable.keys = [] }
        """;

    private static readonly Type[] Classes = [typeof(Deposited), typeof(BonusPaid), typeof(FeeCharged)];

    private readonly TempFolder _folder = new();
    private readonly List<ProjectingApplication> _started = [];
    private readonly string _members =
        $"members = [{{ id = n1, address = \"127.0.0.1:{FreePorts.Find(1)[0]}\" }}]";

    private int _lastId;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Sweep.Of(whole: 12, part: 1))];

    [Theory, MemberData(nameof(Seeds))]
    public async Task After_each_deploy_the_projection_has_every_event_that_its_release_lists(int seed)
    {
        var random = new Random(seed);
        List<Release> released = [new(Schema.All[0], [typeof(Deposited)])];
        var current = await StartAsync(released[0], beside: null);
        for (var deploy = 0; deploy < Deploys; deploy++)
        {
            released.Add(random.Next(4) == 0 ? released[random.Next(released.Count)] : NewRelease(random));
            var next = await StartAsync(released[^1], beside: current);
            var events = await StoreAsync([current, next], random);

            // Without this, the worker might move before it has met the events.
            await Within.Eventually(
                "the worker waits or ends", () => next.Application.Projections.GetStatusAsync(Name),
                status => status.Failures.Count > 0 || status.Offset == status.LastOffset);
            (current, var leaving) = random.Next(4) == 0 ? (current, next) : (next, current);
            await CoordinatedShutdown.Get(leaving.Application.System)
                .Run(CoordinatedShutdown.ClrExitReason.Instance);

            await CheckAsync(current, leaving.Release, events, $"Seed {seed}, deploy {deploy}");
        }
    }

    public Task InitializeAsync()
    {
        _started.Add(new($"{ProjectingApplication.At(_folder["n1"])}id = n1, {_members}"));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var application in Enumerable.Reverse(_started)) await application.DisposeAsync();
    }

    public void Dispose() => _folder.Dispose();

    private static Release NewRelease(Random random)
    {
        var schema = Schema.All[random.Next(Schema.All.Length)];
        return new Release(schema, [.. Classes.Where(type => schema.Has(type) && random.Next(3) > 0)]);
    }

    private static Task Count(EventEnvelope envelope, ProjectionContext context)
    {
        context.Add(envelope.PersistenceId, 1);
        return Task.CompletedTask;
    }

    // A projection repeats no event. So the release that has left may have handled one that the other does
    // not list, or have passed over one that only the other's upcaster turns into a listed class.
    private static async Task CheckAsync(
        Instance stays, Release left, Dictionary<string, object> events, string moment)
    {
        var projections = stays.Application.Projections;
        var end = await Within.Eventually(
            "the projection is at its end", () => DropAdvisedClassAsync(stays),
            status => status.Offset == status.LastOffset);
        Assert.Equal(0, end.Skipped);
        foreach (var (id, stored) in events)
        {
            var isDue = stays.Release.Lists(stored)
                || (stays.Release.Handles(stored) && left.Handles(stored));
            var isAllowed = stays.Release.Handles(stored) || left.Handles(stored);
            var count = await projections.GetTotalAsync(Name, id);
            Assert.True(
                count >= (isDue ? 1 : 0) && count <= (isAllowed ? 1 : 0),
                $"{moment}: {stored} has counted {count} times at {stays.Release}, after {left}.");
        }
    }

    // The release that stays waits at the classes that only others list, until an operator drops them.
    private static async Task<ProjectionStatus> DropAdvisedClassAsync(Instance stays)
    {
        var projections = stays.Application.Projections;
        var status = await projections.GetStatusAsync(Name);
        foreach (var type in Classes.Where(type => !stays.Release.Lists(type)))
            if (status.Failures.Any(text => text.Contains($"\"{type.Name}\"", StringComparison.Ordinal)))
                await projections.DropClassAsync(Name, type.Name);
        return status;
    }

    // Each event has an id of its own, so that no actor has to read another release's.
    private async Task<Dictionary<string, object>> StoreAsync(Instance[] writers, Random random)
    {
        var events = new Dictionary<string, object>();
        while (events.Count < 8)
        {
            var (writer, id) = (writers[random.Next(writers.Length)], $"wallet-{++_lastId}");
            events[id] = writer.Release.Schema.NewEvent(random);
            await writer.Application.WriteAsync(id, Name, events[id]);
        }

        return events;
    }

    private async Task<Instance> StartAsync(Release release, Instance? beside)
    {
        var setup = new TypedValueOptions(typeof(Wallet).Assembly) { Includes = release.Schema.Has }.ToSetup()
            .And(new EventMenderSetup(release.Schema.Upcaster))
            .And(BootstrapSetup.Create().WithConfig(ProjectingApplication.ConfigOf(_members, InCluster)));
        var application = new ProjectingApplication(ActorSystem.Create("shop", setup));
        _started.Add(application);
        var cluster = Akka.Cluster.Cluster.Get(application.System);
        cluster.Join(Akka.Cluster.Cluster.Get((beside?.Application ?? application).System).SelfAddress);
        await Within.Eventually("it is up", () => cluster.SelfMember.Status == MemberStatus.Up);
        application.Projections.Start(
            Name, Count,
            new() { EventTypes = release.Filter, Workers = 1, MaxBackoff = TimeSpan.FromMilliseconds(100) });
        await application.Projections.WaitForEndAsync(Name, Patience.Limit);
        return new Instance(application, release);
    }

    private sealed record Instance(ProjectingApplication Application, Release Release);

    /// <param name="Schema">Its event classes and its upcaster.</param>
    /// <param name="Filter">The projection's event types; none for all.</param>
    private sealed record Release(Schema Schema, Type[] Filter)
    {
        public bool Lists(object value) => Lists(value.GetType());

        public bool Lists(Type type) => Schema.Has(type) && (Filter is [] || Filter.Contains(type));

        public bool Handles(object stored) => Schema.Read([stored]).Any(Lists);

        public override string ToString() => $"[{string.Join(' ', Filter.Select(one => one.Name))}] {Schema}";
    }
}
