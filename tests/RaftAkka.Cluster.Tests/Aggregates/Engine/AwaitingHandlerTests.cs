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
            ["The handler of Pay at the cart \"ann\" has run for 6 s."], Shard.FindSlowerThan(Seconds(5)));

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
}
