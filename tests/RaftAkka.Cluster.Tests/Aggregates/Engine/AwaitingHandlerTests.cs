using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Telemetry;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public sealed class AwaitingHandlerTests : CartTest
{
    public AwaitingHandlerTests() => Start<PayingCart>();

    [Fact]
    public void Duplicates_join_the_run_and_a_later_retry_starts_none()
    {
        var first = Send(new Pay("tea"), "k");
        Pass(seconds: 5);
        var second = Send(new Pay("tea"), "k");

        EndCall();

        Assert.Equal((1, 1, 1), (End(first), End(second), End(Send(new Pay("tea"), "k"))));
        Assert.Single(Provider.Calls);
        Assert.Equal(0, Services.Instance.Waiting.Count);
    }

    [Fact]
    public void An_await_holds_back_no_earlier_command_and_no_query()
    {
        var (before, paying, after) = (Send(new Add("tea")), Send(new Pay("jam")), Send(new Add("oil")));

        Assert.Equal(1, End(before));
        Assert.Equal(["tea"], ItemsOf());

        EndCall();
        Assert.Equal((2, 3), (End(paying), End(after)));
    }

    [Fact]
    public void The_key_to_pass_on_is_stable_and_differs_between_aggregates()
    {
        var failing = Send(new Pay("tea"), "k");
        Pass(seconds: 0);
        Do(() => Provider.Calls[0].End.SetException(new IOException("Declined.")));
        Fails(failing, Faulted, "Declined.");

        _ = (Send(new Pay("tea"), "k"), Send(new Pay("tea"), "k", id: "bob"));
        Pass(seconds: 0);

        var keys = Provider.Calls.ConvertAll(call => call.Context.IdempotencyKey);
        Assert.Equal(["40d1bbd8b1d7f265b03685381f691749", keys[0]], keys[..2]);
        Assert.NotEqual(keys[0], keys[2]);
    }

    [Fact]
    public void A_hand_off_lets_the_handler_end_and_sends_waiting_commands_on()
    {
        var (paying, waiting) = (Send(new Pay("tea")), Send(new Add("jam")));
        Pass(seconds: 0);

        var drained = Shard.DrainAsync();
        Pass(seconds: 3);
        Assert.False(drained.IsCompleted);
        EndCall();
        Assert.True(drained.IsCompleted);
        Start<PayingCart>();
        Pass(seconds: 1);

        Assert.Equal((1, 2), (End(paying), End(waiting)));
        Assert.Single(Provider.Calls);
    }

    [Fact]
    public void A_hanging_handler_is_named_and_ended_and_its_late_result_is_ignored()
    {
        var (hanging, waiting) = (Send(new Pay("tea")), Send(new Add("jam")));
        Pass(seconds: 6);
        Assert.Equal(
            [("ann", "The handler of Pay at the cart \"ann\" has run for 6 s.", false)],
            Shard.FindSlowerThan(Seconds(5)));

        Pass(seconds: 4.5);

        Fails(hanging, Faulted, "has not ended within 10 s");
        Assert.NotNull(Services.Warnings.FindRecent(LogId.AggregateHandlerHangs));
        Assert.True(Assert.Single(Provider.Calls).Context.CancellationToken.IsCancellationRequested);
        Assert.Equal(1, End(waiting));
        EndCall();
        Assert.Single(Link.Writes);
    }

    [Fact]
    public void A_failure_is_known_once_a_slow_link_has_brought_the_replies_to_all_attempts()
    {
        Delay = Seconds(1.5);

        var call = Send(new Err(Mistake.Throws));
        Pass(seconds: 2.5);

        Fails(call, Faulted, "This call has stored nothing.");
    }

    [Fact]
    public void A_failure_is_unknown_while_a_lost_attempt_may_count()
    {
        OnTheWay = _ => null;
        var call = Send(new Err(Mistake.Throws), "k");

        OnTheWay = request => request;
        Pass(seconds: 3);

        Fails(call, OutcomeUnknown, "It fails. Retry with the same key.");
    }

    [Fact]
    public void A_generated_key_passes_on_another_key_than_a_callers_with_the_same_text()
    {
        OnTheWay = request => request with { Key = new CommandKey("k", request.Key.Expiry) };

        Do(() => _ = (Send(new Pay("tea"), "k"), Send(new Pay("tea"))));
        EndCall();

        Assert.Equal(2, Provider.Calls.DistinctBy(call => call.Context.IdempotencyKey).Count());
    }

    [Fact]
    public void A_handler_that_awaits_shares_its_write_with_no_later_command()
    {
        Do(() => _ = (Send(new Pay("tea")), Send(new Add("jam"))));

        EndCall();

        Assert.Equal([1, 1], Link.Writes);
    }

    [Fact]
    public void The_late_end_of_a_hanging_handler_does_not_disturb_the_next_one()
    {
        Pass(seconds: 1);
        var (hanging, next) = (Send(new Pay("tea")), Send(new Pay("jam")));
        Pass(seconds: 9.9);
        Assert.False(hanging.IsCompleted);
        Pass(seconds: 0.1);

        Do(Provider.Calls[0].End.SetResult);
        EndCall();

        Assert.Equal((1, 2), (End(next), Provider.Calls.Count));
    }

    [Fact]
    public void The_commands_beside_a_blocked_one_are_decided_again_and_count_once()
    {
        Provider.Block = () => Pass(seconds: 11);

        var (before, blocked, after) = (Send(new Add("a")), Send(new Weigh("b")), Send(new Add("c")));

        Fails(blocked, Faulted, "has not ended");
        Assert.Equal((1, 2), (End(before), End(after)));
        Assert.Equal(2, Replies.Count(reply => reply is Postponed));
        Assert.Equal([2], Link.Writes);
    }

    [Theory]
    [InlineData(0, 1), InlineData(0.7, 4), InlineData(15, 11), InlineData(29.5, 3)]
    public void A_round_of_slow_handlers_grows_with_their_wait_but_ends_in_time(double waited, int first)
    {
        Provider.Block = () => Pass(seconds: 0.1);
        Pass(seconds: 1);
        var load = Link.HoldNext<ReadOutcomes>();
        var calls = Enumerable.Range(0, 20).Select(_ => Send(new Weigh("tea"))).ToList();
        Pass(waited);

        Do(load);

        Assert.Equal((1, first), (End(calls[0]), Link.Writes[0]));
    }

    [Fact]
    public void A_blocked_query_fails_alone()
    {
        Provider.Block = () => Pass(seconds: 11);

        var (blocked, other) = (Ask(new Weigh("tea")), Ask(new GetItems()));

        Fails(blocked, Faulted, "has not ended");
        Assert.Empty(End(other));
    }

    [Fact]
    public void The_commands_behind_a_hanging_one_still_share_a_write()
    {
        _ = (Send(new Pay("a")), Send(new Add("b")), Send(new Add("c")));

        Pass(seconds: 11);

        Assert.Equal([2], Link.Writes);
    }
}
