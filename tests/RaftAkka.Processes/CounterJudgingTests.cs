using RaftAkka.Campaigns.Counting;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Links;

namespace RaftAkka.Processes;

/// <summary>The checks of aggregates in the campaign 'counters' find planted violations.</summary>
public sealed class CounterJudgingTests
{
    private static readonly StoredCounter Stored = new("a", Marks: "(7)(3)", MirrorMarks: "(7)(3)");
    private static readonly CounterAnswer First = new("a", "(7)", 1);
    private static readonly CounterRequest Failed = new(0, "GET a", TimeSpan.Zero, TimeSpan.Zero, "504");

    [Fact]
    public void Answers_and_retries_with_the_positions_of_their_events_pass() =>
        Assert.Empty(Stored.ViolationsIn([First, new("a", "(3)", 2), First, new("b", "(4)", 1)]));

    [Theory]
    [InlineData("(3)", 1, "a has answered (3) with 1, but it is event 2")]
    [InlineData("(7)", 2, "a has answered (7) with 1 and 2, but it is event 1")]
    [InlineData("(9)", 3, "a has answered (9) with 3, but has no such event")]
    public void Another_number_is_a_violation(string mark, long number, string violation) =>
        Assert.Equal([violation], Stored.ViolationsIn([First, new("a", mark, number)]));

    [Theory]
    [InlineData("(7)")]
    [InlineData("(7)(3)(3)")]
    [InlineData("(3)(7)")]
    public void A_lost_doubled_or_reordered_message_is_a_violation(string mirror) =>
        Assert.Single((Stored with { MirrorMarks = mirror }).ViolationsIn([First]));

    [Fact]
    public void Only_an_actor_may_fail_a_request_in_a_partition()
    {
        var verdict = new CounterVerdict(CounterKind.Actor, CounterFault.Drop, [Failed], [], 0);

        Assert.True(verdict.HasPassed);
        Assert.False((verdict with { Kind = CounterKind.Aggregate }).HasPassed);
    }

    [Fact]
    public void A_fault_costs_what_the_healthy_copies_have_waited()
    {
        CounterRequest[] requests =
            [CallAt(copy: 0, 9), CallAt(copy: 1, 3), CallAt(copy: 2, 8) with { ReadsJournal = true }];
        HandlerRun[] runs = [RunAt(copy: 0, "a-mirror", 1), RunAt(copy: 1, "a-mirror", 5)];

        var cost = FaultCost.Of(CounterKind.Awaiting, requests, [First], runs, victim: 0);

        Assert.Equal((3, 5), (cost.SlowestCall.Wait.Seconds, cost.MessageDelay.Seconds));
        Assert.Empty(cost.Repeats);
    }

    [Fact]
    public void Only_an_awaiting_handler_may_wait_for_a_paused_home()
    {
        var verdict = VerdictOf(CounterFault.Pause, CallAt(copy: 1, 3));

        Assert.True(verdict.JudgeWaits().HasPassed);
        Assert.False((verdict with { Kind = CounterKind.Aggregate }).JudgeWaits().HasPassed);
        Assert.False((verdict with { Fault = CounterFault.Kill }).JudgeWaits().HasPassed);
    }

    [Fact]
    public void A_stop_may_not_repeat_a_handler()
    {
        var (call, run) = (CallAt(copy: 1, 1), RunAt(copy: 0, "a", 1));

        Assert.True(VerdictOf(CounterFault.Deploy, call, run).JudgeRepeats().HasPassed);
        Assert.False(VerdictOf(CounterFault.Deploy, call, run, RunAt(1, "a", 2)).JudgeRepeats().HasPassed);
    }

    [Fact]
    public void Only_an_actor_may_fail_a_request_when_a_link_breaks_briefly()
    {
        var cut = LinkCut.Choose(LinkFault.All[0], number: 1);
        var verdict = new LinkVerdict(CounterKind.Actor, cut, TimeSpan.FromSeconds(3), [], [Failed], []);

        Assert.True(verdict.HasPassed);
        Assert.False((verdict with { Kind = CounterKind.Aggregate }).HasPassed);
    }

    private static CounterRequest CallAt(int copy, int seconds) =>
        new(copy, "POST a", TimeSpan.Zero, TimeSpan.FromSeconds(seconds), Failure: null);

    private static HandlerRun RunAt(int copy, string id, int second) =>
        new("awaiting", id, First.Mark, copy, TimeSpan.FromSeconds(second));

    private static CounterVerdict VerdictOf(
        CounterFault fault, CounterRequest call, params HandlerRun[] runs) =>
        new(CounterKind.Awaiting, fault, [call], [], SurvivorsEnded: 0)
        {
            Cost = FaultCost.Of(CounterKind.Awaiting, [call], [First], runs, victim: null),
        };
}
