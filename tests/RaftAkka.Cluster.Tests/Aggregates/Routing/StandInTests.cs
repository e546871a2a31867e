using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>Calls while the home of their shard is silent.</summary>
public sealed class StandInTests : RoutingTest
{
    [Theory]
    [InlineData(true, 0.4), InlineData(false, 0.6)]
    public void Commands_pass_over_a_silent_home_in_their_order(bool isKilled, double seconds)
    {
        Start<Logbook>();
        Do(() => Silence(isKilled));

        var calls = Enumerable.Range(0, 9).Select(n => Send(new Write($"{n}"), seconds / 10)).ToList();
        Pass(seconds / 10);

        Assert.All(calls, call => Assert.True(call.IsCompletedSuccessfully));
        Assert.Equal("012345678", Read());
    }

    [Fact]
    public void An_instance_that_may_make_no_more_calls_sends_no_open_one_to_a_stand_in()
    {
        Start<Logbook>();
        Do(() => Sharding.Kill(Victim));
        var call = Send(new Write("1"), seconds: 0.1);

        Caller.Refusal = new Failed(AggregateFailure.Unavailable, "The numbers of shards differ.");
        Pass(seconds: 3);

        Assert.Equal(0, StoodIn);
        Assert.Contains("shards differ", call.Exception?.InnerException?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void All_callers_choose_the_same_stand_in()
    {
        Start<Logbook>();
        Do(() => Sharding.Kill(Victim));

        Do(() => _ = Other.ExecuteAsync("a", new Write("1")));
        Send(new Write("2"), seconds: 1);

        Assert.Equal([0, 2], new[] { Caller.StoodIn, Other.StoodIn }.Order());
    }

    [Fact]
    public void Calls_return_to_a_home_that_answers_again_and_its_old_attempts_change_nothing()
    {
        Start<Logbook>();
        Do(Victim.Clock.Pause);
        Send(new Write("1"), seconds: 3);
        Do(Victim.Clock.Resume);
        Pass(seconds: 0.2);
        var before = StoodIn;

        Send(new Write("2"), seconds: 0.1);

        Assert.Equal("12", Read());
        Assert.Equal((1, 1), (before, StoodIn));
    }

    [Fact]
    public void A_stand_in_that_goes_silent_is_passed_over_too()
    {
        Start<Logbook>();
        Caller.CanStandIn = false;
        Do(() => Sharding.Kill(Victim));
        Send(new Write("1"), seconds: 1);
        Caller.CanStandIn = true;
        Do(Other.Clock.Pause);

        Assert.True(Send(new Write("2"), seconds: 1).IsCompletedSuccessfully);
    }

    [Fact]
    public void A_handler_that_awaits_stays_at_a_paused_home_and_so_do_the_later_commands_of_its_id()
    {
        Start<Logbook>();
        Send(new WriteChecked(Service, "1"), seconds: 0.1);
        Do(Victim.Clock.Pause);

        var later = Send(new Write("2"), seconds: 1);
        var ofOtherId = Send(new Write("x"), seconds: 8, id: IdBeside("a"));

        Assert.Equal((false, true), (later.IsCompleted, ofOtherId.IsCompletedSuccessfully));
        Do(Victim.Clock.Resume);
        Do(Assert.Single(ServiceCalls).End.SetResult);
        Pass(seconds: 0.1);
        Assert.Equal("12", Read());
        Assert.Single(ServiceCalls);
    }

    [Fact]
    public void A_command_that_has_only_been_held_back_has_stored_nothing()
    {
        Start<Logbook>();
        Do(Victim.Clock.Pause);
        Send(new Write("1"), seconds: 1, IdBeside("a"));
        Sharding.Type.Options.CallTimeout = TimeSpan.FromMinutes(1);
        Send(new WriteChecked(Service, "2"), seconds: 0);
        Sharding.Type.Options.CallTimeout = TimeSpan.FromSeconds(5);

        var held = Send(new Write("3"), seconds: 6);

        var failure = Assert.IsType<AggregateCallException>(held.Exception?.InnerException);
        Assert.Equal(AggregateFailure.Unavailable, failure.Failure);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_class_withServices_gets_a_stand_in_only_after_a_closed_connection(bool isKilled)
    {
        Start<LogbookWithServices>();
        Do(() => Silence(isKilled));

        var call = Send(new Write("1"), seconds: isKilled ? 0.4 : 9);

        Assert.Equal(isKilled, call.IsCompletedSuccessfully);
    }

    [Fact]
    public void A_missing_home_is_no_closed_connection_and_may_still_run_a_handler_that_awaits()
    {
        Start<Logbook>();
        Do(() => Array.Clear(Sharding.Homes));

        var plain = Send(new Write("1"), seconds: 8);
        Send(new WriteChecked(Service, "2"), seconds: 0, IdBeside("a"));
        Assert.False(plain.IsCompleted);
        Pass(seconds: 2);

        Assert.True(plain.IsCompletedSuccessfully);
        Assert.Empty(ServiceCalls);
    }

    [Fact]
    public void A_home_that_only_the_lost_coordinator_knew_is_reached_directly_and_runs_its_handler_once()
    {
        Start<Logbook>();
        Do(() => Array.Clear(Sharding.Homes));
        Sharding.Untold = Other;
        var call = Send(new WriteChecked(Service, "1"), seconds: 0.4);
        Assert.Single(ServiceCalls);

        Do(() => Sharding.Place(Caller.Router.ShardOf("a"), Other));
        Pass(seconds: 3);
        Do(Assert.Single(ServiceCalls).End.SetResult);
        Pass(seconds: 0.1);

        Assert.Equal((true, 0), (call.IsCompletedSuccessfully, StoodIn));
    }

    [Fact]
    public void A_killed_home_stays_closed_while_Akka_has_none()
    {
        Start<LogbookWithServices>();
        Do(() => Sharding.Kill(Victim));
        Send(new Write("1"), seconds: 10);
        Do(() => Array.Clear(Sharding.Homes));
        Pass(seconds: 1);

        Assert.True(Send(new Write("2"), seconds: 0.1).IsCompletedSuccessfully);
    }

    [Fact]
    public void A_handler_that_runs_at_a_stand_in_is_not_repeated_when_the_shard_has_a_home_again()
    {
        Start<Logbook>();
        Do(() => Sharding.Kill(Victim));
        var call = Send(new WriteChecked(Service, "1"), seconds: 1);

        Do(() => Sharding.Place(Caller.Router.ShardOf("a"), Other));
        Pass(seconds: 1);
        Send(new Write("2"), seconds: 7);
        Do(Assert.Single(ServiceCalls).End.SetResult);
        Pass(seconds: 0.1);

        Assert.True(call.IsCompletedSuccessfully);
        Assert.Equal(("12", 1), (Read(), ServiceCalls.Count));
    }

    [Fact]
    public void A_slow_handler_is_no_silence()
    {
        Start<Logbook>();

        Send(new WriteChecked(Service, "1"), seconds: 0);
        Do(() => _ = Other.ExecuteAsync("a", new Write("2")));
        Pass(seconds: 9);

        Assert.Equal(0, StoodIn);
    }

    [Fact]
    public void A_slow_link_is_mistaken_for_a_silence_only_once()
    {
        Start<Logbook>();
        Sharding.Latency = TimeSpan.FromMilliseconds(300);
        Send(new Write("first"), seconds: 3);
        var before = StoodIn;

        for (var n = 0; n < 5; n++) Send(new Write($"{n}"), seconds: 3);

        Assert.Equal(before, StoodIn);
    }

    // Of its 2 s, a query may have spent half a second on its own replica.
    [Fact]
    public void A_home_that_has_been_slow_is_still_passed_over_in_time()
    {
        Start<Logbook>();
        Sharding.Latency = TimeSpan.FromMilliseconds(400);
        Send(new Write("1"), seconds: 3);
        Sharding.Latency = TimeSpan.FromMilliseconds(1);
        Do(Victim.Clock.Pause);

        Assert.True(Send(new Write("2"), seconds: 1.2).IsCompletedSuccessfully);
    }

    // Behind a silent leader, messages only come after the election, and must not wait once more.
    [Fact]
    public void One_silent_shard_reveals_the_others_that_have_been_used()
    {
        Start<Logbook>();
        var other = IdInOtherShard("a");
        Send(new Write("1"), seconds: 1, other);
        Do(Victim.Clock.Pause);
        Send(new Write("2"), seconds: 1);

        Assert.True(Send(new Write("3"), seconds: 0.1, other).IsCompletedSuccessfully);
    }

    [Fact]
    public void A_pause_of_the_caller_proves_nothing_about_the_home()
    {
        Start<Logbook>();
        Send(new Write("1"), seconds: 0);
        Do(Caller.Clock.Pause);
        Pass(seconds: 5);

        Do(Caller.Clock.Resume);
        Pass(seconds: 1);

        Assert.Equal(0, StoodIn);
    }

    [Fact]
    public void Quick_calls_cause_no_probe()
    {
        Start<Logbook>();

        for (var n = 0; n < 100; n++) Send(new Write("x"), seconds: 0.02);
        Pass(seconds: 5);

        Assert.Equal(0, Caller.Probes);
    }
}
