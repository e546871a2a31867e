using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public sealed class ReplayTests : CartTest
{
    [Fact]
    public void After_a_change_of_the_version_the_history_is_replayed_before_it_serves()
    {
        AddEach("a", "b", "c", "d");

        Start<LoudCartOfVersion2>();

        Assert.Equal(["A", "B", "C", "D"], ItemsOf());
        Assert.Single(Journal.KindsOfKeys(), 'S');
    }

    [Fact]
    public void An_event_that_Apply_rejects_is_never_skipped_but_a_retry_still_gets_its_answer()
    {
        AddEach("a", "poison");

        Start<LoudCart>();

        Fails(Send(new Add("b")), Faulted, "The replay of event 2 has thrown NotSupportedException");
        Assert.Equal(1, End(Send(new Add("a"), "a")));
        Assert.Equal(1, End(Send(new Add("a"), id: "bob")));
        Assert.NotNull(Services.Warnings.FindRecent(LogId.AggregateNotLoaded));
    }

    [Fact]
    public void With_deleted_events_it_uses_an_outdated_snapshot_and_keeps_that()
    {
        AddEach("a", "b", "c");
        Journal.Apply(new DeleteEvents(Ann, 3));

        Start<LoudCartOfVersion2>();
        AddEach("d", "e", "f");

        Assert.Equal(["a", "b", "c", "D", "E", "F"], ItemsOf());
        Assert.NotNull(Services.Warnings.FindRecent(LogId.AggregateSnapshotProblem));
        Assert.Equal(2, Journal.KindsOfKeys().Count(kind => kind == 'S'));
    }

    [Fact]
    public void With_deleted_events_beyond_its_snapshot_it_fails()
    {
        AddEach("a", "b", "c", "d");
        Journal.Apply(new DeleteEvents(Ann, 4));

        Start<Cart>();

        Fails(Send(new Add("e")), Faulted, "up to number 4 are deleted");
        Fails(Ask(new GetItems()), Faulted, "save a snapshot in the source, and copy it again");
    }

    [Fact]
    public void An_entitys_snapshot_ahead_of_its_events_hides_no_new_one()
    {
        AddEach("a", "b", "c");
        var found = End(Journal.Client.QueryAsync(new FindSnapshot(Ann, new(0, 3)), default));
        Journal.Apply(new StoreSnapshot(Ann, SequenceNr: 5, Ticks: 1, found.LastBytes));

        Start<Cart>();
        AddEach("d");
        Start<Cart>();

        Assert.Equal(["a", "b", "c", "d"], ItemsOf());
    }

    [Fact]
    public void A_history_of_many_pages_and_a_snapshot_of_several_chunks_load_whole()
    {
        End(Task.WhenAll(Enumerable.Range(0, 12).Select(_ => Send(new AddAll([new string('x', 100_000)])))));

        Start<Cart>();
        Assert.Equal(13, End(Send(new Add("a"))));
        Start<LoudCartOfVersion2>();

        Assert.Equal(14, End(Send(new Add("b"))));
    }

    [Fact]
    public void An_event_that_the_mender_drops_is_left_out()
    {
        AddEach("a");
        using Packer content = new(), events = new();
        content.Number(EventEncoder.Format).Number(1).Text("entity").Text("").Number(999).Text("Gone");
        EventFields.Write(events, 2, [], content.Written);
        Assert.IsType<Done>(Journal.Apply(new WriteEvents(Ann, Known: 1, events.ToArray())));

        AddEach("b");

        Assert.Equal(["a", "b"], ItemsOf());
    }

    [Fact]
    public void A_constructor_that_throws_fails_the_load_and_a_lack_of_memory_only_delays_it()
    {
        AddEach("a");
        Start<BlockingCart>();

        Provider.Block = () => throw new IOException("No service.");
        Fails(Ask(new GetItems()), Faulted, "Its constructor has thrown IOException");
        Provider.Block = () => throw new InsufficientMemoryException();
        Do(() => _ = Ask(new GetItems()));

        Assert.IsType<Postponed>(Replies[^1]);
    }

    [Fact]
    public void A_slow_load_is_named_until_it_ends()
    {
        Pass(seconds: 1);
        var load = Link.HoldNext<ReadOutcomes>();
        Link.HoldNext<StoreDecisions>();
        _ = Send(new Add("a"));

        Pass(seconds: 5);

        Assert.Equal(
            [("ann", "The load of the cart \"ann\" has run for 5 s.", true)],
            Shard.FindSlowerThan(Seconds(5)));
        Do(load);
        Assert.Empty(Shard.FindSlowerThan(Seconds(5)));
    }
}
