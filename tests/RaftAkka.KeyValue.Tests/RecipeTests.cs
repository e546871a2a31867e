using RaftAkka.KeyValue.Recipes;

namespace RaftAkka.KeyValue.Tests;

/// <summary>Elections, barriers and queues.</summary>
public sealed class RecipeTests : RecipeStory
{
    [Fact]
    public Task An_observer_sees_each_leader_and_the_times_without_one() => Tell(async () =>
    {
        var seen = Bob.Election("a").ObserveAsync().Take(4).ToListAsync();
        var ann = await Ann.Election("a").CampaignAsync("ann");
        var bob = Bob.Election("a").CampaignAsync("bob");
        Assert.Equal("ann", (await Bob.Election("a").GetLeaderAsync())!.Value);
        AssertWaiting(bob);

        AnnsNetwork.IsCutOff = true;
        Pass(seconds: 11);
        await (await bob).DisposeAsync();

        Assert.Equal([null, new ElectedLeader("ann", ann.Token), new ElectedLeader("bob", (await bob).Token), null], await seen);
    });

    [Fact]
    public Task A_barrier_opens_once_for_each_complete_group() => Tell(async () =>
    {
        var barrier = Ann.Barrier("a", parties: 2);
        var first = barrier.ArriveAsync();
        AssertWaiting(first);
        await Task.WhenAll(first, barrier.ArriveAsync());

        var third = barrier.ArriveAsync();
        AssertWaiting(third);
        await Task.WhenAll(third, barrier.ArriveAsync());
    });

    [Fact]
    public Task A_slow_party_passes_a_barrier_that_the_others_have_left() => Tell(async () =>
    {
        AnnsNetwork.BeforeNextAnswer = () => AnnsNetwork.BeforeNextAnswer = () => Assert.True(PassAndLeaveAsync().IsCompletedSuccessfully);

        Assert.True((await Ann.Barrier("a", parties: 2).ArriveAsync()).IsHeld);

        async Task PassAndLeaveAsync() => await (await Bob.Barrier("a", parties: 2).ArriveAsync()).DisposeAsync();
    });

    [Fact]
    public Task A_party_whose_lease_has_expired_does_not_count() => Tell(async () =>
    {
        var gone = Ann.Barrier("a", parties: 2).ArriveAsync();

        AnnsNetwork.IsCutOff = true;
        Pass(seconds: 11);
        AnnsNetwork.IsCutOff = false;
        Pass(seconds: 1);

        await Assert.ThrowsAsync<HoldLostException>(() => gone);
        AssertWaiting(Bob.Barrier("a", parties: 2).ArriveAsync());
    });

    [Fact]
    public Task A_party_and_a_consumer_outlast_an_outage() => Tell(async () =>
    {
        var (party, consumer) = (Ann.Barrier("a", parties: 2).ArriveAsync(), Ann.Queue("a").TakeAsync());

        AnnsNetwork.IsCutOff = true;
        PassWithoutLeader(seconds: 60);
        AnnsNetwork.IsCutOff = false;
        Pass(seconds: 1);
        await Bob.Barrier("a", parties: 2).ArriveAsync();
        await Bob.Queue("a").EnqueueAsync("job");

        Assert.Equal((1, "job"), ((await party).Token, (await consumer).ValueText));
    });

    [Fact]
    public Task A_queue_delivers_in_order_also_behind_a_hundred_taken_items() => Tell(async () =>
    {
        var (queue, values) = (Ann.Queue("a"), Enumerable.Range(0, 150).Select(number => $"{number}").ToList());
        await Task.WhenAll(values.Select(value => queue.EnqueueAsync(value)));

        var items = await Task.WhenAll(values.Select(_ => queue.TakeAsync()));

        Assert.Equal(values, items.Select(item => item.ValueText));
        AssertWaiting(queue.TakeAsync());
    });

    [Fact]
    public Task An_item_wakes_few_of_many_consumers() => Tell(async () =>
    {
        var consumers = Enumerable.Range(0, 200).Select(_ => Ann.Queue("a").TakeAsync()).ToList();
        var before = AnnsNetwork.Queries;

        await Bob.Queue("a").EnqueueAsync("job");

        Assert.Equal("job", (await consumers[0]).ValueText);
        Assert.InRange(AnnsNetwork.Queries - before, 1, 4);
    });

    [Fact]
    public Task Configuring_one_setting_keeps_the_others() => Tell(async () =>
    {
        await Client.ConfigureAsync(new() { HistoryRevisions = 7 });
        await Client.ConfigureAsync(new() { StoreBytesMax = 1000 });

        var expected = new KeyValueSettings { HistoryRevisions = 7, StoreBytesMax = 1000 };
        Assert.Equal(expected, (await Client.StatusAsync()).Settings);
        await Assert.ThrowsAsync<ArgumentException>(() => Client.ConfigureAsync(new()));
    });

    [Fact]
    public Task A_queue_that_has_filled_the_store_can_be_emptied() => Tell(async () =>
    {
        await Client.ConfigureAsync(new KeyValueSettings { StoreBytesMax = 1000 });
        var queue = Ann.Queue("a");
        var added = Fill();

        // A consumer gives up, and the producers do not get its room.
        await (await queue.TakeAsync()).DisposeAsync();
        Assert.Equal(0, Fill());

        for (var taken = 0; taken < added; taken++) await (await queue.TakeAsync()).CompleteAsync();
        Assert.Empty(Store.List("").Entries);

        int Fill() => Enumerable.Range(0, 100).Count(_ => queue.EnqueueAsync("").IsCompletedSuccessfully);
    });

    [Fact]
    public Task The_item_of_a_lost_consumer_is_delivered_again_and_completed_once() => Tell(async () =>
    {
        var (anns, bobs) = (Ann.Queue("a").TakeAsync(), Bob.Queue("a").TakeAsync());
        await Bob.Queue("a").EnqueueAsync("job");
        AssertWaiting(bobs);

        AnnsNetwork.IsCutOff = true;
        Pass(seconds: 11);
        AnnsNetwork.IsCutOff = false;
        var (lost, again) = (await anns, await bobs);

        await Assert.ThrowsAsync<HoldLostException>(() => lost.CompleteAsync([Operation.Put("by ann", "")]));
        await again.CompleteAsync([Operation.Put("by bob", "")]);
        Assert.Equal(lost.Id, again.Id);
        Assert.True(again.Hold.Token > lost.Hold.Token);
        Assert.Equal(["a#queue/spare", "by bob"], Store.List("").Entries.Select(entry => entry.KeyText));
    });
}
