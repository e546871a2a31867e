using Akka.Actor;
using Akka.Coordination;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Coordination;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>Setups in which Akka gives a shard no home for good.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class MissingHomeTests : InstancesTest
{
    private const string NoHome = "of the aggregate 'tally' ha";

    [Fact]
    public async Task A_member_without_the_aggregate_is_named_and_a_stand_in_serves_meanwhile()
    {
        var first = await StartAsync(AddTally);
        await AwaitReadyAsync(first);
        var worker = await StartAsync(_ => { });
        await AwaitMembersAsync(first, 2);

        Assert.Equal(1, await first.ClientOf<Tally>().ExecuteAsync("a", new Book("ann")));

        var address = Akka.Cluster.Cluster.Get(worker.System).SelfAddress;
        await AwaitReportAsync(first, $"The instance at {address} does not have this aggregate.");
        await CoordinatedShutdown.Get(worker.System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await AwaitHealthyAsync(first);
    }

    [Fact]
    public async Task A_minimum_of_members_is_warned_of_and_reported_after_the_oldest_has_stopped()
    {
        ServerCount = 3;
        var all = await Task.WhenAll(
            Enumerable.Range(0, 3).Select(_ => StartAsync(AddTally, "akka.cluster.min-nr-of-members = 3")));
        await Task.WhenAll(all.Select(AwaitReadyAsync));
        var byAge = all.OrderBy(
            one => Akka.Cluster.Cluster.Get(one.System).SelfMember, Akka.Cluster.Member.AgeOrdering).ToList();
        await CoordinatedShutdown.Get(byAge[0].System).Run(CoordinatedShutdown.ClrExitReason.Instance);

        await byAge[1].ClientOf<Tally>().ExecuteAsync("a", new Book("ann"));

        await AwaitReportAsync(byAge[1], NoHome);
        Assert.Contains(WarningsOf(byAge[1]), line => line.Contains("akka.cluster.min-nr-of-members is 3"));
    }

    [Fact]
    public async Task More_shards_than_fit_a_frame_are_warned_of_and_reported()
    {
        var name = $"tally{new string('x', 59)}";
        var settings = $"""
            akka.remote.dot-netty.tcp.maximum-frame-size = 32000b
            akka.cluster.sharding.guardian-name = {new string('g', 1000)}
            """;
        var first = await StartAsync(Add, settings);
        var second = await StartAsync(Add, settings);
        await Task.WhenAll(AwaitReadyAsync(first), AwaitReadyAsync(second));

        var client = first.ClientOf<Tally>();
        await Task.WhenAll(
            Enumerable.Range(0, 200).Select(id => client.ExecuteAsync($"{id}", new Book("ann"))));

        await AwaitReportAsync(first, $"of the aggregate '{name}' have had no home");
        Assert.Contains(WarningsOf(first), line => line.Contains("tcp.maximum-frame-size is 32000"));

        void Add(IServiceCollection services) => services.AddAggregate<Tally>(
            name, options =>
                (options.Shards, options.IdPrefix, options.CallTimeout) = (40, "t", Patience.Limit));
    }

    [Fact]
    public async Task A_shard_whose_lease_another_holds_is_reported_until_it_gets_it()
    {
        var only = await StartAsync(services => services.AddAggregate<Tally>(
            "tally", options => (options.Shards, options.CallTimeout) = (1, Patience.Limit)));
        await AwaitReadyAsync(only);
        var lease = LeaseProvider.Get(only.System)
            .GetLease("studio-shard-raft-aggregate-tally-0", RaftLease.ConfigPath, "stranger");
        Assert.True(await lease.Acquire());

        var call = only.ClientOf<Tally>().ExecuteAsync("a", new Book("ann"));

        await AwaitReportAsync(only, NoHome);
        await lease.Release();
        Assert.Equal(1, await call);
        await AwaitHealthyAsync(only);
    }

    private static void AddTally(IServiceCollection services) =>
        services.AddAggregate<Tally>("tally", Patient);

    private static async Task AwaitReadyAsync(AggregateApplication application) =>
        await Within.Eventually("it is ready", (await RegionOf<Tally>(application)).Caller.MayHost);

    private static async Task AwaitReportAsync(AggregateApplication application, string text)
    {
        (await RegionOf<Tally>(application)).MissingHomes.Limit = TimeSpan.FromSeconds(2);
        var health = await Within.Eventually(
            "health reports it", application.HealthAsync,
            found => found.Description!.Contains(text, StringComparison.Ordinal));
        Assert.Equal(HealthStatus.Degraded, health.Status);
    }

    private static Task<HealthReportEntry> AwaitHealthyAsync(AggregateApplication application) =>
        Within.Eventually(
        "the shard has a home", application.HealthAsync, found => found.Status == HealthStatus.Healthy);
}
