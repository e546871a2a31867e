using Akka.Actor;
using Akka.Cluster;
using Akka.DependencyInjection;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;
using static RaftAkka.Cluster.Tests.Projections.ProjectingApplication;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>The old release has the only worker, while a new release stores events of a new class.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class NewEventClassTests : IAsyncLifetime, IDisposable
{
    private const string Name = "fees";

    private const string InCluster = """
        akka.actor.provider = cluster
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        akka.cluster { gossip-interval = 50ms, leader-actions-interval = 50ms }
        akka.cluster.periodic-tasks-initial-delay = 0s
        akka.cluster.singleton.hand-over-retry-interval = 100ms
        akka.cluster.sharding { retry-interval = 100ms, distributed-data.durable.keys = [] }

        """;

    private const string NoLeavingOrDowning = """
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        akka.cluster.downing-provider-class = ""
        """;

    private static readonly string WithAdapter = $$"""
        akka.persistence.journal.raft {
          event-adapters.same = "{{typeof(SameEvent).AssemblyQualifiedName}}"
          event-adapter-bindings { "System.Object" = same }
        }
        """;

    private readonly TempFolder _folder = new();
    private readonly IHost _host = Host.CreateEmptyApplicationBuilder(settings: null).Build();
    private readonly List<ProjectingApplication> _running = [];
    private readonly string _members =
        $"members = [{{ id = n1, address = \"127.0.0.1:{FreePorts.Find(1)[0]}\" }}]";

    public enum OldRelease { LacksClass, HasClass, AdaptsClass, SkipsUnreadable }

    [Theory]
    [InlineData(OldRelease.LacksClass), InlineData(OldRelease.HasClass)]
    [InlineData(OldRelease.AdaptsClass), InlineData(OldRelease.SkipsUnreadable)]
    public async Task The_old_worker_waits_and_the_new_release_handles_the_events(OldRelease release)
    {
        var adapter = release == OldRelease.AdaptsClass ? WithAdapter : "";
        var old = await JoinAsync(hasFees: release is OldRelease.HasClass or OldRelease.AdaptsClass, adapter);
        await StartFirstAsync(old, release == OldRelease.SkipsUnreadable ? [] : [typeof(Deposit)]);
        var next = await JoinAsync(hasFees: true, adapter);
        Start(next, typeof(Deposit), typeof(Fee));

        await next.WriteAsync("ann", Name, new Deposit(), new Fee(), new Deposit(), new Fee());

        Assert.Contains($"the instance at {AddressOf(next)} may handle", await AwaitWaitAsync(next));
        Assert.Equal(HealthStatus.Degraded, (await next.Projections.CheckHealthAsync(Name)).Status);

        await LeaveAsync(old);

        var status = await next.Projections.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal((0, 0), (status.Skipped, status.Failures.Count));
        Assert.Equal(2, await next.Projections.GetTotalAsync(Name, nameof(Fee)));
        Assert.Equal(3, await next.Projections.GetTotalAsync(Name, nameof(Deposit)));
    }

    [Fact]
    public async Task A_rollback_ends_the_wait()
    {
        var old = await JoinAsync(hasFees: false);
        await StartFirstAsync(old, typeof(Deposit));
        var next = await JoinAsync(hasFees: true);
        Start(next, typeof(Deposit), typeof(Fee));
        await next.WriteAsync("ann", Name, new Fee(), new Deposit());
        await AwaitWaitAsync(old);

        await LeaveAsync(next);

        Assert.Empty((await old.Projections.WaitForEndAsync(Name, Patience.Limit)).Failures);
        Assert.Equal(2, await old.Projections.GetTotalAsync(Name, nameof(Deposit)));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task Nobody_waits_for_a_class_that_no_instance_lists(bool isSameReleaseWithAdapter)
    {
        var adapter = isSameReleaseWithAdapter ? WithAdapter : "";
        var old = await JoinAsync(hasFees: isSameReleaseWithAdapter, adapter);
        await StartFirstAsync(old, typeof(Deposit));
        var next = await JoinAsync(hasFees: true, adapter);
        Start(next, isSameReleaseWithAdapter ? [typeof(Deposit)] : [typeof(Deposit), typeof(Refund)]);

        await next.WriteAsync("ann", Name, new Fee(), new Deposit());

        await old.Projections.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal(2, await old.Projections.GetTotalAsync(Name, nameof(Deposit)));
    }

    // Without a host, nothing tells whether an instance is still starting.
    [Fact]
    public async Task An_instance_without_a_host_counts_from_its_start_of_the_projection()
    {
        var old = await JoinAsync(hasFees: false);
        await StartFirstAsync(old, typeof(Deposit));
        var next = await JoinAsync(hasFees: true);
        await next.WriteAsync("ann", Name, new Fee());
        await old.Projections.WaitForEndAsync(Name, Patience.Limit);

        Start(next, typeof(Deposit), typeof(Fee));
        await next.WriteAsync("bob", Name, new Fee());

        Assert.StartsWith("It waits at event 1 of \"bob\"", await AwaitWaitAsync(old));
    }

    [Fact]
    public async Task An_event_that_a_host_stores_before_it_starts_the_projection_is_handled()
    {
        var old = await JoinAsync(hasFees: false);
        await StartFirstAsync(old, typeof(Deposit));
        var next = await JoinAsync(hasFees: true, host: _host);

        await next.WriteAsync("ann", Name, new Fee());
        Assert.Contains($"the instance at {AddressOf(next)} is still starting", await AwaitWaitAsync(old));

        Start(next, typeof(Deposit), typeof(Fee));
        await _host.StartAsync();
        await LeaveAsync(old);

        await next.Projections.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal(1, await next.Projections.GetTotalAsync(Name, nameof(Fee)));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task A_host_without_the_projection_ends_the_wait_when_it_has_started_or_waits_too(bool waits)
    {
        var old = await JoinAsync(hasFees: false);
        await StartFirstAsync(old, typeof(Deposit));
        var next = await JoinAsync(hasFees: true, host: _host);
        await next.WriteAsync("ann", Name, new Fee(), new Deposit());
        await AwaitWaitAsync(old);

        await (waits ? next.Projections.WaitForEndAsync(Name, Patience.Limit) : _host.StartAsync());

        await old.Projections.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal(2, await old.Projections.GetTotalAsync(Name, nameof(Deposit)));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task Nobody_waits_for_a_starting_host_of_the_same_release(bool hasFees)
    {
        var first = await JoinAsync(hasFees);
        await StartFirstAsync(first, typeof(Deposit));
        await JoinAsync(hasFees, host: _host);
        var writer = await JoinAsync(hasFees: true);

        await writer.WriteAsync("ann", Name, new Fee(), new Deposit());

        await first.Projections.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal(2, await first.Projections.GetTotalAsync(Name, nameof(Deposit)));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task Nobody_waits_for_a_crashed_instance_that_has_not_listed_the_class(bool hasFees)
    {
        var first = await JoinAsync(hasFees, NoLeavingOrDowning);
        await StartFirstAsync(first, typeof(Deposit));
        var writer = await JoinAsync(hasFees: true, NoLeavingOrDowning);
        var crashed = await JoinAsync(hasFees, NoLeavingOrDowning);
        await CrashAsync(crashed, first);

        await writer.WriteAsync("ann", Name, new Fee(), new Deposit());

        await first.Projections.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal(2, await first.Projections.GetTotalAsync(Name, nameof(Deposit)));
    }

    [Fact]
    public async Task The_worker_waits_for_a_crashed_instance_that_has_listed_the_class()
    {
        var old = await JoinAsync(hasFees: false, NoLeavingOrDowning);
        await StartFirstAsync(old, typeof(Deposit));
        var next = await JoinAsync(hasFees: true, NoLeavingOrDowning);
        Start(next, typeof(Deposit), typeof(Fee));
        await next.WriteAsync("ann", Name, new Fee());
        await AwaitWaitAsync(old);

        await CrashAsync(next, old);

        await Assert.ThrowsAsync<TimeoutException>(
            () => old.Projections.WaitForEndAsync(Name, TimeSpan.FromSeconds(1)));
        Assert.Contains("may handle", await AwaitWaitAsync(old));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task A_silent_instance_holds_up_only_a_class_that_the_worker_lacks(bool hasFees)
    {
        var old = await JoinAsync(hasFees);
        await StartFirstAsync(old, typeof(Deposit));
        var next = await JoinAsync(hasFees: true, "akka.extensions = []");
        RaftPersistence.Get(next.System);
        ((ExtendedActorSystem)next.System).SystemActorOf(Props.Empty, InterestActor.Name);

        await next.WriteAsync("ann", Name, new Fee());

        if (hasFees) Assert.Empty((await old.Projections.WaitForEndAsync(Name, Patience.Limit)).Failures);
        else Assert.Contains($"the instance at {AddressOf(next)} has not said", await AwaitWaitAsync(old));
    }

    // While a link is down, the sender's dead letters say that no actor of the other instance exists.
    [Fact]
    public async Task An_instance_behind_a_broken_link_counts_as_silent_until_it_is_unreachable()
    {
        const string patient = NoLeavingOrDowning
            + "\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 1h";
        var old = await JoinAsync(hasFees: false, patient);
        await StartFirstAsync(old, typeof(Deposit));
        var writer = await JoinAsync(hasFees: true, patient);
        var cut = await JoinAsync(hasFees: true, patient);
        var address = AddressOf(cut);
        var cluster = Akka.Cluster.Cluster.Get(old.System);
        await Within.Eventually("all are members", () => cluster.State.Members.Count == 3);
        await cut.System.Terminate();

        await writer.WriteAsync("ann", Name, new Fee());

        Assert.Contains($"the instance at {address} has not said", await AwaitWaitAsync(old));
        cluster.Down(address);
        Assert.Empty((await old.Projections.WaitForEndAsync(Name, Patience.Limit)).Failures);
    }

    // An instance of 0.7.0 has no actor that answers.
    [Fact]
    public async Task Nobody_waits_for_an_instance_that_cannot_be_asked()
    {
        var old = await JoinAsync(hasFees: false);
        await StartFirstAsync(old, typeof(Deposit));
        var next = await JoinAsync(hasFees: true, "akka.extensions = []");
        RaftPersistence.Get(next.System);

        await next.WriteAsync("ann", Name, new Fee());

        Assert.Empty((await old.Projections.WaitForEndAsync(Name, Patience.Limit)).Failures);
    }

    public Task InitializeAsync()
    {
        _running.Add(new ProjectingApplication($"{At(_folder["n1"])}id = n1, {_members}"));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var application in Enumerable.Reverse(_running)) await application.DisposeAsync();
    }

    public void Dispose()
    {
        _host.Dispose();
        _folder.Dispose();
    }

    private static Address AddressOf(ProjectingApplication instance) =>
        Akka.Cluster.Cluster.Get(instance.System).SelfAddress;

    private static void Start(ProjectingApplication instance, params Type[] types) =>
        instance.Projections.Start(Name, Count, new()
        {
            EventTypes = types,
            Workers = 1,
            OnFailure = ProjectionFailure.Skip,
            Attempts = 1,
            MaxBackoff = TimeSpan.FromMilliseconds(100),
        });

    private static Task Count(EventEnvelope envelope, ProjectionContext context)
    {
        context.Add(envelope.Event.GetType().Name, 1);
        return Task.CompletedTask;
    }

    private static async Task StartFirstAsync(ProjectingApplication instance, params Type[] types)
    {
        Start(instance, types);
        await instance.WriteAsync("first", Name, new Deposit());
        await instance.Projections.WaitForEndAsync(Name, Patience.Limit);
    }

    private static async Task<string> AwaitWaitAsync(ProjectingApplication instance) =>
        (await Within.Eventually(
            "the worker waits or ends", () => instance.Projections.GetStatusAsync(Name),
            status => status.Failures.Count > 0 || status.Offset == status.LastOffset)).Failures.Single();

    private static Task<Akka.Done> LeaveAsync(ProjectingApplication instance) =>
        CoordinatedShutdown.Get(instance.System).Run(CoordinatedShutdown.ClrExitReason.Instance);

    private static async Task CrashAsync(ProjectingApplication instance, ProjectingApplication observer)
    {
        await instance.System.Terminate();
        var cluster = Akka.Cluster.Cluster.Get(observer.System);
        await Within.Eventually("it is unreachable", () => cluster.State.Unreachable.Count == 1);
    }

    private async Task<ProjectingApplication> JoinAsync(bool hasFees, string more = "", IHost? host = null)
    {
        var typed = new TypedValueOptions(typeof(Fee).Assembly)
        {
            Includes = type => type == typeof(Deposit) || type == typeof(Refund)
                || (hasFees && type == typeof(Fee)),
        };
        var config = BootstrapSetup.Create().WithConfig(ConfigOf(_members, InCluster + more));
        var setup = typed.ToSetup().And(config);
        if (host is not null) setup = setup.And(DependencyResolverSetup.Create(host.Services));
        var instance = new ProjectingApplication(ActorSystem.Create("shop", setup));
        _running.Add(instance);
        var cluster = Akka.Cluster.Cluster.Get(instance.System);
        cluster.Join(AddressOf(_running[1]));
        await Within.Eventually("it is up", () => cluster.SelfMember.Status == MemberStatus.Up);
        return instance;
    }

    internal sealed record Deposit;

    internal sealed record Refund;

    internal sealed record Fee;

    internal sealed class SameEvent : IEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => evt;

        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single(evt);
    }
}
