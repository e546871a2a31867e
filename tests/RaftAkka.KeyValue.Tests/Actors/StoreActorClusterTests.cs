using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.Client;
using RaftAkka.KeyValue.Actors;
using RaftAkka.TestKit;

namespace RaftAkka.KeyValue.Tests.Actors;

/// <summary>The key-value client actor with real servers.</summary>
[Needs(Need.RealTime)]
public sealed class StoreActorClusterTests : PatientTestKit, IAsyncLifetime
{
    private RaftTestCluster<KeyValueMachine> _cluster = null!;
    private IActorRef _store = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_burst_beyond_the_limit_of_the_client_applies_in_order_while_the_leader_dies()
    {
        await StartAsync(PatientCluster.ForFailover);
        var leader = await _cluster.WaitForLeaderAsync(Patience.Limit);
        var numbers = Enumerable.Range(1, 10_000).ToList();

        numbers.ForEach(number => _store.Tell(new Put("a", $"{number}"), TestActor));
        ExpectMsg<KeyVersion>(first => first.Version == 1);
        leader.Kill();

        var versions = ReceiveN(numbers.Count - 1).Select(Assert.IsType<KeyVersion>);
        Assert.Equal(numbers.Skip(1), versions.Select(version => (int)version.Version));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Ten_busy_actors_on_one_client_are_never_refused(bool throughWrapper)
    {
        await StartAsync(PatientCluster.OfOne);
        IRaftClient client = _cluster.Client;
        if (throughWrapper) client = new ClientActorTests.Decorator(client);
        var actors = Enumerable.Range(0, 10).Select(_ => Sys.ActorOf(KeyValueClientActor.Props(client)));
        object[] requests = [new Put("a", "1"), new Get("a")];

        // Each Ask is a sender of its own, so no request waits for another.
        var replies = await Task.WhenAll(actors.SelectMany(actor => Enumerable.Range(0, 2000).Select(
            number => actor.Ask<RaftReply>(
                new RaftRequest(requests[number % 2]) { Timeout = Patience.Limit }))));

        Assert.Empty(replies.Select(reply => reply.Message).OfType<Status.Failure>().Take(1));
    }

    [Fact]
    public async Task A_subscriber_gets_the_next_revision_only_after_its_acknowledgement()
    {
        await StartAsync(PatientCluster.OfOne);
        await _store.Ask<KeyVersion>(new Put("a", "before"));
        var subscriber = CreateTestProbe();
        _store.Tell(new WatchKeys("a", subscriber), TestActor);
        _store.Tell(new Put("a", "1"), TestActor);
        _store.Tell(new Put("a", "2"), TestActor);
        var watch = ExpectMsg<WatchStarted>().Watch;
        Assert.Equal("1", subscriber.ExpectMsg<RevisionChanges>().Changes.Single().ValueText);
        subscriber.Reply(WatchAck.Instance);
        Assert.Equal("2", subscriber.ExpectMsg<RevisionChanges>().Changes.Single().ValueText);

        await _store.Ask<KeyVersion>(new Put("a", "3"));
        var large = new Put("b", new string('x', 2_000_000));
        await Task.WhenAll(Enumerable.Repeat(large, 10).Select(put => _store.Ask<KeyVersion>(put)));
        watch.Tell(WatchAck.Instance);

        // The watch has read nothing ahead, so the next change is gone.
        var cause = subscriber.ExpectMsg<WatchEnded>().Cause;
        Assert.Equal(KeyValueRefusal.Compacted, Assert.IsType<KeyValueRefusedException>(cause).Reason);
    }

    // So a probe that replies like the client actor can play every call.
    [Fact]
    public async Task Every_call_of_the_task_api_works_through_messages()
    {
        await StartAsync(PatientCluster.OfOne);
        var store = _store.AsKeyValueClient();

        var put = await store.PutAsync("k/a", "1");
        Assert.Equal(put, (await store.GetAsync("k/a"))!.KeyVersion);
        Assert.Null(await store.GetAsync("absent"));
        Assert.True((await store.CompareAndSwapAsync("k/a", put.ModRevision, "2")).Swapped);
        Assert.True((await store.CompareAndSwapAsync("k/a", "2", "3")).Swapped);
        Assert.True((await store.CompareAndSwapAsync("k/b", null, "")).Swapped);
        var page = await store.ListPageAsync("k/", limit: 1);
        Assert.Equal("k/b", (await store.ListPageAsync("k/", page.Next!.Value)).Entries.Single().KeyText);
        Assert.True((await store.DeleteAsync("k/b")).Deleted);
        Assert.Equal(1, (await store.RangeAsync(new RangeQuery(KeyRange.All))).Count);
        var changes = await store.WatchAsync("k/a", from: 1).Take(3).ToListAsync();
        Assert.Equal(["1", "2", "3"], changes.Select(change => change.ValueText));

        var lease = await store.WithLeasePrefix("k/"u8.ToArray()).GrantLeaseAsync(TimeSpan.FromHours(1));
        await store.PutAsync("k/c", "1", lease);
        await Assert.ThrowsAsync<KeyValueRefusedException>(() => store.PutAsync("outside", "1", lease));
        Assert.Single((await store.GetLeaseAsync(lease))!.Keys);
        Assert.Equal(lease, (await store.ListLeasesPageAsync()).Single().Id);
        Assert.True((await store.RevokeLeaseAsync(lease)).Deleted);
        Assert.Equal([lease], await store.RenewLeasesAsync([lease]));
        Assert.Null(await store.GetLeaseAsync(lease));

        await store.CompactAsync(2);
        await store.ConfigureAsync(new KeyValueSettings { HistoryRevisions = 77 });
        var status = await store.StatusAsync();
        Assert.Equal((2, 77), (status.CompactedRevision, status.Settings.HistoryRevisions));
    }

    private async Task StartAsync(RaftTestOptions options)
    {
        _cluster = await RaftTestCluster.StartAsync(() => new KeyValueMachine(), options);
        _store = Sys.ActorOf(KeyValueClientActor.Props(_cluster.Client));
    }
}
