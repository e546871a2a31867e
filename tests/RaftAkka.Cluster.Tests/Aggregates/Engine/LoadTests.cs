using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public sealed class LoadTests : CartTest
{
    [Fact]
    public void A_silence_of_twenty_seconds_fails_no_call()
    {
        OnTheWay = _ => null;
        var call = Send(new Add("tea"));
        Pass(seconds: 20);

        OnTheWay = request => request;
        Pass(seconds: 2);

        Assert.Equal(1, End(call));
    }

    [Fact]
    public void A_timeout_names_its_call_and_leaves_no_command_in_a_buffer()
    {
        var buffer = new List<AggregateRequest>();
        OnTheWay = request =>
        {
            buffer.Add(request);
            return null;
        };

        var call = Send(new Add("tea"));
        Pass(seconds: 30);

        Fails(call, OutcomeUnknown, "The Add for the cart \"ann\" has an unknown outcome");
        Assert.Equal(16, buffer.Count(request => request.Body is null));
    }

    [Fact]
    public void A_canceled_call_says_that_its_outcome_is_unknown()
    {
        using var stop = new CancellationTokenSource();
        var call = Caller.CallAsync<int>(InputKind.Command, "ann", new Add("tea"), null, stop.Token);

        stop.Cancel();

        Assert.True(Assert.Throws<CallCanceledException>(() => End(call)).OutcomeUnknown);
    }

    [Fact]
    public void A_call_with_a_canceled_token_is_not_sent()
    {
        var call = Caller.CallAsync<int>(InputKind.Command, "ann", new Add("tea"), null, new(canceled: true));

        Assert.False(Assert.Throws<CallCanceledException>(() => End(call)).OutcomeUnknown);
        Assert.Empty(Link.Requests);
    }

    [Fact]
    public void A_command_past_its_callers_time_is_dropped_unless_a_later_call_has_joined_it()
    {
        Options.CallTimeout = Seconds(2);
        Start<PayingCart>();
        _ = (Send(new Pay("tea")), Send(new Pay("jam")), Send(new Add("oil"), "k"), Send(new Add("egg")));
        Pass(seconds: 1.5);
        var joined = Send(new Add("oil"), "k");
        Pass(seconds: 0.6);

        EndCall();

        Assert.Equal(2, End(joined));
        Assert.Equal(["tea", "oil"], ItemsOf());
        Assert.Single(Provider.Calls);
    }

    [Fact]
    public void Beyond_each_limit_a_call_fails_at_once_and_all_serves_afterwards()
    {
        var hold = new TaskCompletionSource();
        Link.Hold = hold.Task;

        var ann = Fill("ann");
        Fails(Send(new Add("tea"), "k"), Overloaded, "1000 requests wait at the cart \"ann\"");
        var bob = Fill("bob");
        Fails(Send(new Add("tea"), id: "cy"), Overloaded, "This instance has 2000 requests");
        Caller = NewCaller();
        while (Services.Instance.Waiting.TryTake(bytes: 0)) continue;
        Fails(Send(new Add("tea"), id: "cy"), Overloaded, "6000 requests or 16 MiB wait at the instance");

        Link.Hold = Task.CompletedTask;
        Shard.Stop();
        Assert.Equal(4000, Services.Instance.Waiting.Count);
        Start<Cart>();
        Pass(seconds: 1);
        Assert.Equal(2000, End(ann).Length + End(bob).Length);
        Assert.Equal(1, End(Send(new Add("tea"), "k")));

        Task<int[]> Fill(string id) =>
            Task.WhenAll(Enumerable.Range(0, 1000).Select(_ => Send(new AddAll([]), id: id)));
    }

    [Fact]
    public void Large_commands_reach_the_limit_of_bytes_first()
    {
        Link.Hold = new TaskCompletionSource().Task;
        var large = new Add(new string('x', 100_000));

        var calls = Enumerable.Range(0, 168).Select(_ => Send(large)).ToList();

        Fails(calls[^1], Overloaded, "16 MiB");
        Assert.Equal(167, Services.Instance.Waiting.Count);
    }

    [Fact]
    public void Calls_wait_longer_for_a_reply_while_many_bytes_are_open()
    {
        var (large, attempts) = (new Add(new string('x', 100_000)), new List<string>());
        OnTheWay = request =>
        {
            attempts.Add(request.Id);
            return null;
        };
        for (var call = 0; call < 160; call++) _ = Send(large);

        _ = Send(large, id: "bob");
        Pass(seconds: 4.5);

        Assert.Single(attempts, "bob");
        Pass(seconds: 0.5);
        Assert.Equal(2, attempts.Count(id => id == "bob"));
    }

    [Fact]
    public void Retries_that_join_a_round_without_end_do_not_pile_up()
    {
        Link.Hold = new TaskCompletionSource().Task;

        _ = Enumerable.Range(0, 1000).Select(_ => Send(new Add("tea"), "k")).ToList();
        Fails(Send(new Add("tea"), "k"), Overloaded);
        Pass(seconds: 31);

        Assert.Equal(1, Services.Instance.Waiting.Count);
        _ = Send(new Add("jam"));
        Assert.Equal(2, Services.Instance.Waiting.Count);
    }

    [Fact]
    public void Fewer_commands_may_wait_for_a_handler_that_awaits()
    {
        Start<PayingCart>();

        var calls = Enumerable.Range(0, 101).Select(_ => Send(new Pay("tea"))).ToList();

        Fails(calls[100], Overloaded, "100 commands with asynchronous handlers");
        Assert.False(calls[99].IsCompleted);
    }

    [Fact]
    public void After_a_refusal_the_caller_sends_only_as_many_calls_as_find_room()
    {
        Start<PayingCart>();
        for (var call = 0; call < 100; call++) _ = Send(new Pay("tea"));
        Fails(Send(new Pay("tea")), Overloaded);
        Replies.Clear();

        Fails(Send(new Pay("tea")), Overloaded, "100 commands with asynchronous handlers");
        Assert.Empty(Replies);
        Assert.Equal(1, End(Send(new Add("jam"), id: "bob")));
        Assert.Empty(ItemsOf());

        for (var call = 0; call < 4; call++) EndCall();
        Replies.Clear();
        var later = Enumerable.Range(0, 7).Select(_ => Send(new Pay("tea"))).ToList();
        Pass(seconds: 0);

        Assert.Equal((3, 1), (later.Count(call => call.IsFaulted), Replies.Count));
    }

    [Fact]
    public void A_caller_forgets_a_refusal_after_a_second()
    {
        Services.Instance.Waiting.TryTake(RequestBudget.BytesMax);
        Fails(Send(new Add("tea")), Overloaded);
        Services.Instance.Waiting.Return(RequestBudget.BytesMax);

        Pass(seconds: 1);

        Assert.Equal(1, End(Send(new Add("tea"))));
    }

    [Fact]
    public void A_query_of_an_unknown_id_leaves_nothing()
    {
        Assert.Empty(ItemsOf("nobody"));

        Assert.Equal((0, 1), (Shard.Count, Journal.Queries));
        Assert.Empty(Journal.Dump());
    }

    [Fact]
    public void Idle_aggregates_make_room_and_the_oldest_go_first()
    {
        End(Send(new Add("tea")));
        Shard.Tick(isShortOfMemory: true);
        End(Send(new Add("jam"), id: "bob"));

        Shard.Tick(isShortOfMemory: true);
        Assert.Equal(1, Shard.Count);
        Pass(seconds: 61);

        Assert.Equal(0, Shard.Count);
        Assert.Equal(["tea"], ItemsOf());
    }

    [Fact]
    public void An_aggregate_in_memory_needs_one_request_for_a_command_or_a_query()
    {
        Assert.Equal("ReadOutcomes StoreDecisions", RequestsOf(() => AddEach("tea")));
        Pass(seconds: 119);

        Assert.Equal("ReadIdStatus", RequestsOf(() => ItemsOf()));
        Assert.Equal("StoreDecisions", RequestsOf(() => AddEach("jam")));
        Assert.Equal(1, Shard.Count);
        Pass(seconds: 61);
        Assert.Equal("ReadOutcomes FindSnapshot ReadIdStatus", RequestsOf(() => ItemsOf()));
    }

    [Fact]
    public void Only_the_round_after_a_used_key_looks_keys_up()
    {
        AddEach("tea");
        Link.BeforeNext<ReadOutcomes>(() => _ = Send(new Add("jam")));

        Assert.Equal("StoreDecisions ReadOutcomes StoreDecisions", RequestsOf(() => AddEach("tea")));
        Link.BeforeNext<StoreDecisions>(() => _ = Send(new Deny(2)));
        Assert.Equal("StoreDecisions StoreDecisions", RequestsOf(() => Execute(new Give("bob", "oil"))));
    }

    [Fact]
    public void A_command_whose_time_ends_during_the_load_is_not_decided()
    {
        var load = Link.HoldNext<ReadOutcomes>();
        _ = Send(new Add("tea"));
        Pass(seconds: 30);

        Do(load);

        Assert.Empty(Link.Writes);
        Assert.Equal((0, 0), (Shard.Count, Services.Instance.Waiting.Count));
    }

    [Fact]
    public void A_retry_with_less_time_does_not_shorten_that_of_the_first_call()
    {
        var load = Link.HoldNext<ReadOutcomes>();
        var first = Send(new Add("tea"), "k");
        Options.CallTimeout = Seconds(1);
        _ = Send(new Add("tea"), "k");
        Pass(seconds: 1);
        Assert.Equal(1, Services.Instance.Waiting.Count);

        Do(load);

        Assert.Equal(1, End(first));
    }

    [Fact]
    public void A_retry_with_more_time_keeps_the_place_of_the_first_call()
    {
        var load = Link.HoldNext<ReadOutcomes>();
        Options.CallTimeout = Seconds(1);
        _ = Send(new Add("tea"), "k");
        Options.CallTimeout = Seconds(5);
        _ = (Send(new Add("jam")), Send(new Add("tea"), "k"));
        Pass(seconds: 2);

        Do(load);

        Assert.Equal(["tea", "jam"], ItemsOf());
    }

    [Fact]
    public void A_full_queue_of_handlers_that_await_takes_retries_and_other_commands()
    {
        Start<PayingCart>();
        for (var key = 0; key < 100; key++) _ = Send(new Pay("tea"), $"{key}");

        Do(() => _ = (Send(new Pay("tea"), "7"), Send(new Add("jam"))));

        Assert.Empty(Replies);
        Fails(Send(new Pay("oil")), Overloaded);
        Assert.NotNull(Services.Warnings.FindRecent(LogId.AggregatesOverloaded));
    }

    [Fact]
    public void A_waiting_command_counts_its_bytes_once_however_many_calls_join_it()
    {
        var (large, budget) = (new Add(new string('x', 1000)), Services.Instance.Waiting);
        budget.TryTake(RequestBudget.BytesMax - 1500);

        var (first, joined, other) = (Send(large, "k"), Send(large, "k"), Send(large));

        Assert.Equal((1, 1), (End(first), End(joined)));
        Fails(other, Overloaded, "16 MiB");
    }

    [Fact]
    public void No_handler_or_replay_runs_in_the_thread_that_brings_the_journals_reply()
    {
        AtRival(() => AddEach("a"));
        GoesOnLater<FindSnapshot>(() => _ = Ask(new GetItems()));
        GoesOnLater<ReadIdStatus>(() => _ = Ask(new GetItems()));
        GoesOnLater<ReadOutcomes>(() => _ = Send(new Spill(Events: 3, Messages: 1), id: "cy"));
        GoesOnLater<ReadMessages>(() => Notify(Pending()));
        Start<Cart>();
        GoesOnLater<FindSnapshot>(() => _ = Ask(new GetItems(), id: "cy"));

        void GoesOnLater<TRequest>(Action begin)
        {
            var reply = Link.HoldReplyToNext<TRequest>();
            Do(begin);
            var before = (Link.Requests.Count, Replies.Count);
            Do(() =>
            {
                reply();
                Assert.Equal(before, (Link.Requests.Count, Replies.Count));
            });
            Assert.NotEqual(before, (Link.Requests.Count, Replies.Count));
        }
    }
}
