namespace RaftAkka.Cluster.Tests.Admission;

/// <summary>Which names of aggregates the catalog refuses.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class AggregateNameTests : ReleaseTest
{
    private static readonly Release First = Release.Of<Purse>("purse");

    [Fact]
    public async Task Another_name_is_refused_until_it_keeps_the_prefix()
    {
        await RunAsync(First, FillAsync("ann"));

        var refusal = await RefuseAsync(Release.Of<Purse>("wallet"));

        Assert.Contains("Purse has the name 'wallet'", refusal);
        Assert.Contains("\"purse-ann\"", refusal);
        Assert.Contains("IdPrefix = \"purse-\" and Region = \"purse\"", refusal);
        Assert.DoesNotContain("delete the folder", refusal);
        await RunAsync(
            Release.Of<Purse>("wallet", "purse-", "purse"),
            async renamed => Assert.Equal(1, await renamed.Of<Purse>().QueryAsync("ann", new CountCoins())));
    }

    [Fact]
    public async Task A_renamed_class_is_known_by_its_state_unless_the_old_one_stays()
    {
        await RunAsync(First, FillAsync("ann"));

        Assert.Contains("Purse with the same state", await RefuseAsync(Release.Of<Pouch>("pouch")));
        await RunAsync(Release.Of<Pouch>("purse"));
        await RunAsync(First.With<Safe>("safe"));
    }

    [Fact]
    public async Task With_a_new_class_state_and_name_an_aggregate_is_known_by_its_events()
    {
        await RunAsync(First, FillAsync("ann"));

        var refusal = await RefuseAsync(Release.Of<Jar>("jar"));

        Assert.Matches("Jar applies the events that .*Purse has stored .*\"purse-ann\"", refusal);
        await RunAsync(
            Release.Of<Jar>("jar", "purse-", "purse"),
            async renamed => Assert.Equal(1, await renamed.Of<Jar>().QueryAsync("ann", new CountCoins())));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_new_aggregate_may_replace_one_unless_it_alone_applies_its_events(bool areShared)
    {
        await RunAsync(First, FillAsync("ann"));

        await RunAsync(areShared ? Release.Of<Jar>("jar").With<TallJar>("tall") : Release.Of<Safe>("safe"));
    }

    [Fact]
    public async Task Aggregates_come_and_go_and_a_name_without_data_may_change()
    {
        await RunAsync(First.With<Safe>("safe"), FillAsync("ann"));

        await RunAsync(Release.Of<Safe>("vault"));
        await RunAsync(First.With<Pouch>("pouch"));
    }

    [Fact]
    public async Task Another_region_is_only_refused_while_the_old_one_has_reminders()
    {
        await RunAsync(First, FillAsync("ann"));
        await RunAsync(Release.Of<Purse>("purse", region: "purses"), FillLaterAsync);

        var refusal = await RefuseAsync(Release.Of<Purse>("purse", region: "bags"));

        Assert.Contains("\"purses/ann\"", refusal);
        Assert.Contains("Region = \"purses\"", refusal);
        await RunAsync(First);   // It has run before.
    }

    [Fact]
    public async Task A_longer_prefix_is_refused_if_it_hides_an_id_of_another_class()
    {
        await RunAsync(First, async first =>
        {
            await FillAsync("line-7")(first);
            await Tills.StoreAsync(first.System, "purse-till-1", new Filled());
        });

        var refusal = await RefuseAsync(First.With<Safe>("purse-line"));

        Assert.Contains("the id \"line-7\" of", refusal);
        await RunAsync(First.With<Safe>("purse-till"));   // It takes over the id of an actor.
    }

    [Fact]
    public async Task Another_actor_system_may_not_take_the_reminders_but_may_have_the_class()
    {
        await RunAsync(First, FillLaterAsync);

        Assert.Contains("the actor system 'bank'", await RefuseAsync(First with { System = "shop" }));
        await RunAsync(Release.Of<Purse>("shop-purse") with { System = "shop" });
    }

    private static Func<Instance, Task> FillAsync(string id) =>
        instance => instance.Of<Purse>().ExecuteAsync(id, new Fill());

    private static Task FillLaterAsync(Instance instance) =>
        instance.Of<Purse>().ExecuteAsync("ann", new FillLater());
}
