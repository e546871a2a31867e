using RaftAkka.Cluster;
using RaftAkka.Cluster.ValueChecks;
using RaftAkka.Compatibility;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed;

namespace RaftAkka.Hosting.Tests.ReleasedData.Entities;

/// <summary>An aggregate reads what the entities of each release stored with Akka's JSON.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class BasketTakeoverTests
{
    private static readonly TypedValueOptions Values =
        new(typeof(Baskets).Assembly) { Includes = type => type.DeclaringType == typeof(Baskets) };

    [Theory, InlineData("1783075d"), InlineData("4fad736b"), InlineData("513d23fc")]
    public async Task An_aggregate_has_the_state_that_the_entity_had(string release)
    {
        using var fixture = new Fixture(release, "journal-entities");
        await using var application = await AggregateInstance.StartAsync(
            Path.Combine(fixture.Root, "n1"), Values,
            services => services.AddAggregate<Baskets.Basket>("basket", options => options.IdPrefix = ""));
        var baskets = application.ClientOf<Baskets.Basket>();

        Assert.Equal(ToldBy("checkpoint"), await baskets.QueryAsync("checkpoint", new Baskets.Show()));
        Assert.Equal(ToldBy("log"), await baskets.QueryAsync("log", new Baskets.Show()));

        // The entity also told how many events it had applied.
        string ToldBy(string id) => Assert.Single(fixture.Told[$"entity in the {id}"]).Split(';')[0];
    }

    // A build that computes other labels would replay all events, and could not fall back to the snapshot.
    [Theory, InlineData("1783075d"), InlineData("4fad736b"), InlineData("513d23fc")]
    public async Task The_entitys_state_still_has_the_label_of_its_snapshot(string release)
    {
        using var fixture = new Fixture(release, "journal-entities");
        await using var journal = fixture.Start("released", fixture.Servers);

        var snapshot = await LastSnapshot.FindAsync(new JournalClient(journal.Client), "log");

        Assert.Equal(StateShape.LabelOf(typeof(Contents), version: 1).Hash, snapshot?.Label);
    }

    // The entity's state. An aggregate may have no array.
    private sealed record Contents(string[] Items);
}
