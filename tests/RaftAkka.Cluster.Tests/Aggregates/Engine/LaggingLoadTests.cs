using System.Collections.Immutable;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>The replica has just fallen behind, and nothing may rest on what a load reads there.</summary>
public sealed class LaggingLoadTests : LocalLoadTest
{
    [Fact]
    public void After_a_conflict_the_command_is_decided_on_the_leaders_state()
    {
        Lag<Cart>(known: ["a"], missed: () => AddEach("b"));

        var requests = RequestsOf(() => Fails(Send(new Add("b")), AggregateFailure.Refused));

        Assert.Equal("StoreDecisions ReadOutcomes FindSnapshot ReadIdStatus StoreDecisions", requests);
    }

    [Fact]
    public void An_exception_at_the_outdated_state_reaches_no_caller()
    {
        Lag<Cart>(known: ["a"], missed: () => AddEach("b"));

        Assert.Equal(3, End(Send(new AddAt(Count: 2, "c"))));
        Assert.Empty(Log.Lines);
    }

    [Fact]
    public void A_write_that_the_role_forbids_fails_no_caller_unless_its_state_is_current()
    {
        Lag<Cart>(known: ["a"], missed: () => AddEach("b"));
        Link.BeforeNext<StoreDecisions>(() => throw new NotPermittedException("The role lacks a recipient."));

        Assert.Equal(3, End(Send(new Add("c"))));
    }

    [Fact]
    public void A_handler_with_effects_runs_once_and_at_the_current_version()
    {
        Lag<PayingCart>(known: ["a"], missed: () => AddEach("b"));

        var pay = Send(new Pay("c"));
        Pass(seconds: 0);
        EndCall();

        Assert.Equal(3, End(pay));
        Assert.Equal(2, Assert.Single(Provider.Calls).Context.Version);
    }

    [Fact]
    public void A_query_at_the_home_and_at_a_copy_waits_for_the_replica()
    {
        Lag<Cart>(known: ["a"], missed: () => AddEach("b"));
        var (atHome, atCopy) = (Ask(new GetItems()), AskHere(new GetItems()));

        Pass(seconds: 0.1);
        Assert.False(atHome.IsCompleted || atCopy.IsCompleted);
        CatchUp();

        Assert.Equal(["a", "b"], End(atHome));
        Assert.Equal(["a", "b"], End(atCopy));
    }

    [Fact]
    public void A_query_confirms_the_state_that_an_open_command_has_loaded()
    {
        Lag<Cart>(known: ["a"], missed: () => AddEach("b"));
        var write = Link.HoldNext<StoreDecisions>();
        Do(() => _ = Send(new Add("a")));
        var read = Ask(new GetItems());
        Pass(seconds: 0);

        Do(write);

        Assert.Equal(["a", "b"], End(read));
    }

    [Fact]
    public void A_query_that_arrives_during_the_load_of_a_copy_takes_a_round_of_its_own()
    {
        AddEach("a");
        StartLocal<BlockingCart>();
        Task<ImmutableList<string>>? second = null;
        Provider.Block = () =>
        {
            (Provider.Block, Lags) = (() => { }, true);
            AtRival(() => AddEach("b"));
            second = AskHere(new GetItems());
        };

        Assert.Equal(["a"], FromCopy());

        Assert.False(second!.IsCompleted);
        CatchUp();
        Assert.Equal(["a", "b"], End(second));
    }

    [Fact]
    public void A_load_that_fails_at_an_erased_event_fails_no_call_and_logs_nothing()
    {
        Lag<LoudCart>(known: ["poison"], missed: () => Erase());

        Assert.Equal(1, End(Send(new Add("b"))));
        Assert.Empty(Log.Lines);
    }

    [Fact]
    public void A_missed_erase_brings_no_event_or_snapshot_back_and_the_version_continues()
    {
        Lag<LoudCart>(known: ["a", "b", "c"], missed: () => Erase());

        Assert.Equal(1, End(Send(new Add("d"))));

        Assert.Equal([4], HistoryOf().Select(one => one.Version));
        Assert.DoesNotContain('S', Journal.KindsOfKeys());
    }

    [Fact]
    public void A_message_is_parked_after_an_erase_that_the_replica_has_missed()
    {
        Lag<Cart>(known: ["a"], missed: () =>
        {
            Erase();
            Execute(new Give("ann", "gift"), id: "bob");
        });

        Notify(Pending());

        Assert.Equal(1, Assert.Single(Pending()).Status?.ParkedAtErase);
        Assert.Empty(HistoryOf());
    }

    [Fact]
    public void No_message_is_dropped_because_the_replica_still_shows_its_id_as_erased()
    {
        AddEach("a");
        Erase();
        Lag<DroppingCart>(known: [], missed: () =>
        {
            AddEach("b");
            Execute(new Give("ann", "gift"), id: "bob");
        });

        Notify(Pending());
        Pass(seconds: 0.25);

        Assert.Equal(["b", "gift"], ItemsOf());
    }

    [Fact]
    public void A_missed_restore_brings_no_lost_event_back_and_no_version_is_used_twice()
    {
        const long Resumed = 1L << 51;
        AddEach("a");
        var restore = Journal.Backup();
        Lag<Cart>(known: ["lost"], missed: () =>
        {
            restore();
            Journal.Machine.Apply(new CommittedCommand { LossTime = Resumed });
        });

        Assert.Equal(2, End(Send(new Add("b"))));

        Assert.Equal([1, Resumed + 1], HistoryOf().Select(one => one.Version));
    }

    [Fact]
    public void A_replica_whose_state_was_replaced_needs_a_new_round()
    {
        AddEach("a");
        StartLocal<Cart>();
        var rounds = Barriers.Count;

        Journal.Reopen();

        Assert.Equal("StoreDecisions", RequestsOf(() => End(Send(new Add("b")))));
        Assert.Equal(rounds + 1, Barriers.Count);
    }

    [Fact]
    public void A_round_does_not_confirm_a_state_that_has_replaced_its_own()
    {
        Lag<Cart>(known: ["a"], missed: () => AddEach("b"));
        var read = Ask(new GetItems());
        Pass(seconds: 0);

        Do(() =>
        {
            Barriers[^1].OnEnd(hasPassed: true);
            Replica.Views.OnReplaced();
        });

        Assert.Equal(["a", "b"], End(read));
    }

    [Fact]
    public void The_last_snapshot_of_an_actor_is_judged_although_the_replica_has_only_its_events()
    {
        AddEach("a");
        Journal.Apply(new AdvanceId(Ann, To: 2));
        Lag<Cart>(known: [], missed: () => SaveAsActor(2, ["gift", "a"]));

        var add = Send(new Add("b"));
        Pass(seconds: 0.25);

        Fails(add, AggregateFailure.Faulted, "snapshot 2, which differs");
    }

    [Theory]
    [InlineData(0), InlineData(2)]
    public void An_id_that_has_only_a_snapshot_is_not_taken_for_a_new_one(int number)
    {
        Lag<PayingCart>(known: [], missed: () => SaveAsActor(number, ["gift"]));

        var pay = Send(new Pay("a"));
        Pass(seconds: 0);
        CatchUp();

        Fails(pay, AggregateFailure.Faulted, $"snapshot {number}, which differs");
        Assert.Empty(Provider.Calls);
    }

    [Fact]
    public void An_id_without_events_waits_for_a_round_instead_of_meeting_its_own_last_decision()
    {
        StartLocal<Cart>();
        Execute(new Give("bob", "a"));
        Lags = true;
        AtRival(() => Execute(new Give("bob", "b")));
        var before = Link.Writes.Count;

        var give = Send(new Add("c"));
        Pass(seconds: 0);
        CatchUp();

        End(give);
        Assert.Equal(before + 1, Link.Writes.Count);
    }

    private void Lag<TCart>(string[] known, Action missed)
    {
        AddEach(known);
        StartLocal<TCart>();
        Lags = true;
        AtRival(missed);
    }
}
