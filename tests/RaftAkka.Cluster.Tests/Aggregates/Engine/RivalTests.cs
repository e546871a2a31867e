using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Protocol;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public enum Outdating
{
    Write,
    Erase,
    Restore,
}

/// <summary>The history changes behind an aggregate's back.</summary>
public sealed class RivalTests : CartTest
{
    public static TheoryData<Outdating> Ways => [.. Enum.GetValues<Outdating>()];

    [Theory, MemberData(nameof(Ways))]
    public void A_query_never_answers_from_an_outdated_state(Outdating way)
    {
        var items = Outdate(way);

        Assert.Equal(items, ItemsOf());
    }

    [Theory, MemberData(nameof(Ways))]
    public void A_decision_on_an_outdated_state_is_made_again(Outdating way)
    {
        Outdate(way);

        Fails(Send(new Add("new")), AggregateFailure.Refused);
    }

    [Theory, MemberData(nameof(Ways))]
    public void A_handler_with_a_service_never_runs_on_a_state_that_was_outdated_before(Outdating way)
    {
        Start<PayingCart>();
        var (items, runs) = (Outdate(way), 0);
        Provider.Block = () => runs++;

        Assert.Equal((items.Length + 1, 1), (End(Send(new Weigh("tea"))), runs));
    }

    [Fact]
    public void An_exception_on_an_outdated_state_does_not_count()
    {
        Outdate(Outdating.Write);

        Assert.Equal(3, End(Send(new AddAt(2, "tea"))));
    }

    [Fact]
    public void A_rivals_decision_without_events_keeps_its_message_and_its_place()
    {
        AddEach("tea");
        AtRival(() => Execute(new Give("bob", "first")));

        Execute(new Give("bob", "second"));

        Notify(Pending());
        Assert.Equal(["first", "second"], ItemsOf("bob"));
    }

    [Fact]
    public void A_message_that_a_rival_has_handled_meanwhile_calls_no_service()
    {
        Start<PayingCart>();
        Execute(new Give("bob", "tea", IsMailed: true));
        var list = Link.HoldReplyToNext<ReadMessages>();
        Notify(Pending());
        Start<PayingCart>();
        Notify(Pending());
        EndCall();

        Do(list);

        Assert.Single(Provider.Calls);
    }

    [Theory]
    [InlineData("b"), InlineData("b", "c", "d")]
    public void A_load_takes_no_event_or_snapshot_that_came_after_its_start(params string[] later)
    {
        AtRival(() => AddEach("a"));
        var status = Link.HoldReplyToNext<ReadOutcomes>();
        var load = default(Task<CommittedState>)!;
        Do(() => load = Services.Loader.LoadAsync("ann", new(Services.Instance.Loads)));
        AtRival(() => AddEach(later));

        Do(status);

        if (later is [_]) Assert.Equal(["a"], ((Contents)End(load).Value).Items);
        else Assert.Throws<LoadOvertakenException>(() => End(load));
    }

    [Fact]
    public void A_load_that_ends_at_its_snapshot_is_not_repeated_for_a_later_event()
    {
        AtRival(() => AddEach("a", "b", "c"));
        Link.BeforeNext<ReadIdStatus>(() => AtRival(() => AddEach("d")));

        Assert.Equal(["a", "b", "c"], ItemsOf());
    }

    [Theory]
    [InlineData, InlineData("x", "y"), InlineData("poison", "y")]
    public void A_load_that_meets_an_erase_begins_again(params string[] later)
    {
        AddEach("a");
        Start<LoudCart>();
        var snapshot = Link.HoldNext<FindSnapshot>();
        Do(() => _ = Ask(new GetItems()));
        Journal.Apply(new EraseId(Ann));
        AtRival(() => AddEach(later));

        Do(snapshot);

        Assert.Matches("has changed while it was loaded", Assert.IsType<Postponed>(Replies[^1]).Reason);
        Assert.Null(Services.Warnings.FindRecent(LogId.AggregateReadFailed));
    }

    [Fact]
    public void A_query_that_joins_an_earlier_load_still_sees_what_was_stored_before_it()
    {
        var load = Link.HoldReplyToNext<ReadOutcomes>();
        Do(() => _ = Send(new Add("tea")));
        AtRival(() => AddEach("tea"));
        var query = Ask(new GetItems());
        Pass(seconds: 0);

        Do(load);

        Assert.Equal(["tea"], End(query));
    }

    [Theory]
    [InlineData("a", "b"), InlineData("a", "b", "rival")]
    public void A_query_waits_for_the_reply_to_a_stored_write_and_loads_only_for_more(params string[] items)
    {
        AddEach("a");
        var reply = Link.HoldReplyToNext<StoreDecisions>();
        Do(() => _ = Send(new Add("b")));
        AtRival(() => AddEach(items[2..]));
        var query = Ask(new GetItems());
        Assert.Equal("ReadIdStatus", RequestsOf(() => Pass(seconds: 0)));

        var requests = RequestsOf(() => Do(reply));

        Assert.Equal(items, End(query));
        Assert.Equal(items.Length == 2 ? "" : "ReadOutcomes FindSnapshot ReadIdStatus", requests);
    }

    [Fact]
    public void A_slow_confirmation_is_checked_against_the_state_that_a_write_has_brought_since()
    {
        AddEach("a");
        var status = Link.HoldNext<ReadIdStatus>();
        var query = Ask(new GetItems());
        AddEach("b");
        AtRival(() => AddEach("c"));

        Do(status);

        Assert.Equal(["a", "b", "c"], End(query));
    }

    // After an erase or a restore, the new history has the same numbers as the old one.
    private string[] Outdate(Outdating way)
    {
        var restore = Journal.Backup();
        AddEach("old");
        if (way == Outdating.Erase) Journal.Apply(new EraseId(Ann));
        if (way == Outdating.Restore)
        {
            restore();
            Journal.Machine.Apply(new CommittedCommand { LossTime = 1_800_000_000_000_000 });
        }

        AtRival(() => AddEach("new"));
        return way == Outdating.Write ? ["old", "new"] : ["new"];
    }
}
