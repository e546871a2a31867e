using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Requests;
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
        Fails(Send(new Add("tea"), id: "cy"), Overloaded, "wait at the instance that has the aggregate");

        Assert.Equal(2000, Services.Instance.Waiting.Count);
        Link.Hold = Task.CompletedTask;
        Shard.Stop();
        Assert.Equal(0, Services.Instance.Waiting.Count);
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
    public void Retries_that_join_a_round_without_end_do_not_pile_up()
    {
        Link.Hold = new TaskCompletionSource().Task;

        _ = Enumerable.Range(0, 1000).Select(_ => Send(new Add("tea"), "k")).ToList();
        Fails(Send(new Add("tea"), "k"), Overloaded);
        Pass(seconds: 31);

        Assert.Equal(1, Services.Instance.Waiting.Count);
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
}
