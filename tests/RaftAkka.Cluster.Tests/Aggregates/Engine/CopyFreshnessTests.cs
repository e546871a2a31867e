using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>A copy answers only what the journal has had during the query.</summary>
public sealed class CopyFreshnessTests : CopyTest
{
    [Fact]
    public void A_copy_follows_the_writes_of_the_home_without_a_read_of_the_journal()
    {
        AddEach("a");
        FromCopy();
        AddEach("b", "c", "d");
        Execute(new Give("bob", "a decision without events"));
        End(Send(new AddAll(["e", "f"])));

        Assert.Equal("", RequestsOf(() => Assert.Equal(["a", "b", "c", "d", "e", "f"], FromCopy())));
    }

    [Fact]
    public void A_query_waits_until_the_replica_has_the_writes_before_it()
    {
        AddEach("a");
        FromCopy();
        Lags = true;
        AddEach("b");

        var read = AskHere(new GetItems());
        Pass(seconds: 0.1);
        Assert.False(read.IsCompleted);
        CatchUp();

        Assert.Equal(["a", "b"], End(read));
        Assert.Equal(0, SentHome);
    }

    [Fact]
    public void Queries_that_arrive_during_a_barrier_share_the_next_one()
    {
        AddEach("a");
        End(Send(new Add("b"), id: "bob"));
        Assert.Equal(("a", "b"), (FromCopy()[0], FromCopy("bob")[0]));
        (Lags, var before) = (true, Barriers.Count);
        var first = AskHere(new GetItems());
        Task[] later = [AskHere(new GetItems()), AskHere(new GetItems(), "bob"), AskHere(new GetItems())];

        Do(() => Barriers[^1].OnEnd(hasPassed: true));
        Assert.True(first.IsCompletedSuccessfully);
        Assert.DoesNotContain(later, read => read.IsCompleted);
        CatchUp();

        Assert.All(later, read => Assert.True(read.IsCompletedSuccessfully));
        Assert.Equal((2, 0), (Barriers.Count - before, SentHome));
    }

    [Fact]
    public void A_write_during_the_load_counts_once()
    {
        AddEach("a");
        var status = Link.HoldNext<ReadOutcomes>();
        var read = AskHere(new GetItems());
        Pass(seconds: 0);
        AddEach("b");
        var events = Link.HoldNext<FindSnapshot>();
        Do(status);
        End(Send(new AddAll(["c"])));

        Do(events);

        Assert.Equal(["a", "b", "c"], End(read));
        Assert.Equal(0, SentHome);
    }

    [Fact]
    public void After_an_erase_the_copy_is_gone_and_the_next_one_has_the_new_history()
    {
        AddEach("a", "b");
        FromCopy();

        Journal.Apply(new EraseId(Ann));

        Assert.Equal(0, Local.Table.Bytes);
        AddEach("x", "y", "z");
        Assert.Equal(["x", "y", "z"], FromCopy());
    }

    [Fact]
    public void A_replica_that_is_behind_an_erase_adds_no_old_write_to_the_new_history()
    {
        AddEach("a");
        Lags = true;
        AddEach("old");
        Journal.Apply(new EraseId(Ann));
        AddEach("new");
        var read = AskHere(new GetItems());
        Pass(seconds: 0);

        CatchUp();

        Assert.Equal(["new"], End(read));
        Assert.Equal(1, SentHome);
    }

    [Fact]
    public void An_erase_during_the_load_sends_the_query_home()
    {
        AddEach("a", "b");
        var events = Link.HoldReplyToNext<FindSnapshot>();
        var read = AskHere(new GetItems());
        Pass(seconds: 0);

        Journal.Apply(new EraseId(Ann));
        Do(events);

        Assert.Empty(End(read));
        Assert.Equal(1, SentHome);
    }

    [Fact]
    public void After_a_restore_no_copy_has_the_lost_events()
    {
        AddEach("a");
        var restore = Journal.Backup();
        AddEach("lost");
        FromCopy();

        restore();

        Assert.Equal(["a"], FromCopy());
    }

    [Fact]
    public void A_snapshot_from_the_leader_may_hide_any_change()
    {
        AddEach("a");
        FromCopy();

        Journal.Reopen(missed: new EraseId(Ann));

        Assert.Empty(FromCopy());
    }

    [Theory]
    [InlineData("loss"), InlineData("write"), InlineData("delete"), InlineData("advance")]
    [InlineData("emit"), InlineData("import")]
    public void Any_other_change_of_the_history_drops_the_copy(string change)
    {
        AddEach("a");
        FromCopy();
        var write = DirectJournal.WriteOf("cart-ann", known: 1, (2, 1, []));
        var emit = new StoreOffset("totals"u8.ToArray(), 0, 0, 0, [new EmitEvent(Ann, default)]);

        if (change == "loss") Journal.Machine.Apply(new CommittedCommand { LossTime = 1L << 51 });
        else if (change == "write") Journal.Apply(write);
        else if (change == "delete") Journal.Apply(new DeleteEvents(Ann, To: 1));
        else if (change == "advance") Journal.Apply(new AdvanceId(Ann, To: 5));
        else if (change == "import") Journal.Feed.OnApplied(new ImportKeys(default), Done.Instance);
        else Journal.Feed.OnApplied(emit, Done.Instance);

        Assert.Equal(0, Local.Table.Bytes);
    }

    [Fact]
    public void A_write_that_the_journal_refuses_changes_no_copy()
    {
        AddEach("a");
        FromCopy();
        var held = Link.HoldNext<StoreDecisions>();
        Do(() => _ = Send(new AddAt(Count: 1, "refused")));
        AtRival(() => Execute(new Give("bob", "a decision without events")));
        var retry = Link.HoldNext<StoreDecisions>();

        Do(held);

        Assert.Equal(["a"], FromCopy());
        Do(retry);
    }
}
