using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Projections;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>
/// Akka keeps its own actors beside the regions, under names that an application may choose.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class CollidingNameTests : InstancesTest
{
    [Theory]
    [InlineData("booking", "bookingCoordinator"), InlineData("bookingCoordinator", "booking")]
    public async Task Of_two_colliding_names_the_later_fails_by_name(string earlier, string later)
    {
        var only = await StartAsync(services => services
            .AddAggregate<Tally>(earlier, Patient).AddAggregate<Locator>(later, Patient));
        var projections = RaftProjections.Get(only.System);
        projections.Start(earlier, (_, _) => Task.CompletedTask);
        projections.Start(later, (_, _) => Task.CompletedTask);

        Assert.Equal(1, await only.ClientOf<Tally>().ExecuteAsync("a", new Book("ann")));
        await projections.WaitForEndAsync(earlier, Patience.Limit);
        var call = await Assert.ThrowsAsync<AggregateCallException>(
            () => only.ClientOf<Locator>().ExecuteAsync("a", new Locate()));
        var wait =
            await Assert.ThrowsAsync<InvalidOperationException>(() => projections.WaitForEndAsync(later));

        var (health, ofProjection) = (await only.HealthAsync(), await projections.CheckHealthAsync(later));
        Assert.Equal((HealthStatus.Degraded, HealthStatus.Degraded), (health.Status, ofProjection.Status));
        var warnings = string.Concat(WarningsOf(only));
        Assert.All([call.Message, health.Description, warnings], text => AssertNames("aggregate", text));
        Assert.All(
            [wait.Message, ofProjection.Description, warnings], text => AssertNames("projection", text));

        void AssertNames(string kind, string? text) =>
            Assert.Matches($"The {kind} '{later}' does not run, .* {kind} '{earlier}'", text);
    }

    [Fact]
    public async Task A_name_that_collides_with_nothing_works()
    {
        var only = await StartAsync(services => services
            .AddAggregate<Tally>("replicator", Patient).AddAggregate<Locator>("lonelyCoordinator", Patient)
            .AddAggregate<Relayer>("raft-aggregate-replicatorCoordinator", Patient));

        Assert.Equal(1, await only.ClientOf<Tally>().ExecuteAsync("a", new Book("ann")));
        Assert.Equal("0", await only.ClientOf<Locator>().ExecuteAsync("a", new Locate()));
        Assert.Equal("0", await only.ClientOf<Relayer>().ExecuteAsync("a", new Locate()));
        Assert.Equal(HealthStatus.Healthy, (await only.HealthAsync()).Status);
    }
}
