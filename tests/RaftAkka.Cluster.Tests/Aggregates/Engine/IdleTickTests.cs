using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>An idle instance ticks rarely, so all work with a timeout must wake the timer.</summary>
public sealed class IdleTickTests : CopyTest
{
    [Fact]
    public void A_command_wakes_the_timer_until_it_has_ended()
    {
        var write = Link.HoldNext<StoreDecisions>();

        AssertWakes(Services, begin: () => _ = Send(new Add("a")), end: () => Do(write));
    }

    [Fact]
    public void The_notice_of_a_message_wakes_the_timer_until_its_round_has_ended()
    {
        Execute(new Give("cy", "oil"));
        var (due, write) = (Pending(), Link.HoldNext<StoreDecisions>());

        AssertWakes(Services, begin: () => Notify(due), end: () => Do(write));
    }

    [Fact]
    public void A_query_of_a_copy_wakes_the_timer_until_its_load_has_ended()
    {
        AddEach("a");
        var load = Link.HoldNext<FindSnapshot>();

        AssertWakes(Local.Services, begin: () => _ = AskHere(new GetItems()), end: () => Do(load));
    }

    [Fact]
    public void A_probe_of_a_lagging_replica_wakes_the_timer_although_no_query_waits_for_it()
    {
        AddEach("a");
        FromCopy();
        Lags = true;
        _ = AskHere(new GetItems());
        Pass(seconds: 1.2);

        AssertWakes(Local.Services, begin: () => FromHome(), end: CatchUp, seconds: 0.1);
    }

    private void AssertWakes(EngineServices services, Action begin, Action end, double seconds = 0.25)
    {
        var timer = services.Instance.Ticks;
        timer.TakeWake();

        begin();
        Pass(seconds: 0);
        Assert.True(timer.TakeWake(), "New work has not woken the timer.");

        Pass(seconds);
        Assert.True(timer.TakeWake(), "A tick that leaves work open has not woken the timer.");

        end();
        timer.TakeWake();
        Pass(seconds: 1);
        Assert.False(timer.TakeWake(), "A tick without work has woken the timer.");
    }
}
