using Akka.Actor;
using Akka.Cluster.Sharding;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>An instance that starts or stops beside one that serves.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class StartingInstanceTests : InstancesTest
{
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task An_instance_gets_shards_only_after_it_has_been_ready()
    {
        var first = await StartAsync(services => services.AddAggregate<Locator>("early", Patient)
            .AddAggregate<Relayer>("late", Patient));
        await Within.Eventually("the first is ready", (await RegionOf<Locator>(first)).Caller.MayHost);
        var starting = StartAsync(services => services.AddAggregate<Locator>("early", Patient)
            .AddAggregate<Relayer>("late", Patient).AddHostedService(_ => new SlowStart(_released.Task)));
        await AwaitRegionsAsync(first, "early", count: 2);

        Assert.Equal(["0"], await LocateAsync<Locator>(first));

        _released.SetResult();
        var region = await RegionOf<Relayer>(await starting);
        await Within.Eventually("the second is ready", region.Caller.MayHost);
        var number = 0;
        await Within.Eventually(
            "it gets a shard",
            () => first.ClientOf<Relayer>().ExecuteAsync($"{number++}", new Locate()), site => site == "1");
    }

    [Fact]
    public async Task Without_a_ready_instance_a_starting_one_runs_the_handlers()
    {
        var seeded = new TaskCompletionSource<string>();

        await StartAsync(services => services.AddAggregate<Locator>("seeded", Patient)
            .AddHostedService(provider => new SlowStart(SeedAsync(provider))));

        Assert.Equal("0", await seeded.Task);

        async Task SeedAsync(IServiceProvider services) => seeded.SetResult(await services
            .GetRequiredService<IAggregateClient<Locator>>()
            .ExecuteAsync("a", new Locate()));
    }

    [Fact]
    public async Task A_service_that_loads_slowly_at_one_instance_holds_up_no_call_at_another()
    {
        var first = await StartAsync(services => services.AddAggregate<Locator>("slow", Patient));
        _ = StartAsync(services => services.AddAggregate<Locator>("slow", Patient).AddSingleton(_ =>
        {
            _released.Task.Wait();
            return new Site("1");
        }));
        await AwaitMembersAsync(first, 2);

        Assert.Equal(["0"], await LocateAsync<Locator>(first));
    }

    [Fact]
    public async Task The_handler_of_a_stopping_instance_reaches_another_class_and_runs_once()
    {
        var first = await StartAsync(Add);
        await LocateAsync<Locator>(first);
        var second = await StartAsync(Add);
        await AwaitRegionsAsync(first, "relayer", count: 2);
        var (relayers, id) = (first.ClientOf<Relayer>(), 0);
        await Within.Eventually(
            "an id is at the second", () => relayers.ExecuteAsync($"{++id}", new Locate()), site =>
                site == "1");
        var site = second.Services.GetRequiredService<Site>();
        var call = relayers.ExecuteAsync($"{id}", new Relay("a"));
        await Within.Eventually("the handler runs", () => site.Relays == 1);
        first.Services.GetRequiredService<Site>().Released.SetResult();

        var regionEnded =
            ClusterSharding.Get(second.System).ShardRegion("raft-aggregate-locator").WatchAsync();
        _ = CoordinatedShutdown.Get(second.System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await regionEnded;
        site.Released.SetResult();

        Assert.Equal("0", await call);
        Assert.Equal((1, 0), (site.Relays, first.Services.GetRequiredService<Site>().Relays));

        static void Add(IServiceCollection services) =>
            services.AddAggregate<Locator>("locator", Patient).AddAggregate<Relayer>("relayer", Patient);
    }

    [Fact]
    public async Task A_request_that_a_region_drops_in_a_move_comes_again_without_its_caller()
    {
        var system = (await StartAsync(services => services.AddAggregate<Tally>("tally", Patient))).System;
        var region = ClusterSharding.Get(system).ShardRegion("raft-aggregate-tally");
        using var caller = Inbox.Create(system);
        var late = new AggregateRequest(7, InputKind.Query, "a", new("k"), [], Deadline: default, default);
        var dropped = new RequestEnvelope("0", late with { Body = TypedBytes.Null });

        // A region's buffer reports its drop like this.
        system.DeadLetters.Tell(new Akka.Event.Dropped(dropped, "hand-off", caller.Receiver, null), region);

        Assert.Equal(7, Assert.IsType<AggregateReply>(await caller.ReceiveAsync(Patience.Limit)).CallId);
    }

    public override Task DisposeAsync()
    {
        _released.TrySetResult();
        return base.DisposeAsync();
    }

    private static async Task<string[]> LocateAsync<TAggregate>(AggregateApplication application)
        where TAggregate : Locator
    {
        var client = application.ClientOf<TAggregate>();
        var sites = await Task.WhenAll(
            Enumerable.Range(0, 12).Select(id => client.ExecuteAsync($"{id}", new Locate())));
        return [.. sites.Distinct()];
    }

    private static Task<CurrentRegions> AwaitRegionsAsync(
        AggregateApplication application, string name, int count) =>
        Within.Eventually(
            "all regions are registered",
            () => ClusterSharding.Get(application.System).ShardRegion($"raft-aggregate-{name}")
                .Ask<CurrentRegions>(GetCurrentRegions.Instance, Patience.Limit),
            found => found.Regions.Count == count);

    /// <summary>Holds the host's start after that of the actor system.</summary>
    private sealed class SlowStart(Task end) : IHostedLifecycleService
    {
        public Task StartedAsync(CancellationToken cancellationToken) => end;

        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
