using Akka.Event;
using RaftAkka.Server.Messages;
using RaftAkka.Telemetry;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>Ann keeps up with the leader, and Bea has trouble. Twenty beats are a second.</summary>
public sealed class LagMonitorTests : ServerStory
{
    private int _last = 1;

    public LagMonitorTests() => LeadsInHarmony(term: 5);

    [Fact]
    public void A_follower_that_is_always_a_little_behind_has_no_problem()
    {
        UnderLoad(beats: 200, () => Bea.Accepts(term: 5, matched: int.Max(1, _last - 3)));

        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void A_silent_follower_is_named_without_a_guess_at_the_cause()
    {
        UnderLoad(beats: 120, () => { });

        Assert.StartsWith("bea has not answered the leader for 6 s.", Problem(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_silent_follower_is_no_problem_of_the_leader_itself()
    {
        UnderLoad(beats: 120, () => { });

        Clem.Says(new AskProblems());

        var problems = Clem.Hears<Problem[]>();
        Assert.Contains(problems, problem => problem.Code == ProblemCode.Follower);
        Assert.All(problems, problem => Assert.Equal(ProblemSeverity.Notice, problem.Severity));
    }

    [Fact]
    public void A_follower_that_returns_has_time_to_catch_up()
    {
        UnderLoad(beats: 200, () => { });
        UnderLoad(beats: 20, () => Bea.Accepts(term: 5, matched: 1));

        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void A_follower_that_answers_and_stores_nothing_is_stuck_until_it_has_caught_up()
    {
        var log = CreateTestProbe();
        Sys.EventStream.Subscribe(log.Ref, typeof(Warning));

        UnderLoad(beats: 200, () => Bea.Accepts(term: 5, matched: 1));
        Assert.Matches("^bea is stuck: it answers, .* lacks 200 entries", Problem());
        Assert.Contains("bea is stuck", $"{log.ExpectMsg<Warning>().Message}", StringComparison.Ordinal);
        Assert.False(log.HasMessages);

        UnderLoad(beats: 3, () => Bea.Accepts(term: 5, matched: _last));
        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void A_follower_that_stores_slowly_is_catching_up()
    {
        Cora.ProposesBatches(100);
        _last += 100;
        var beats = 0;

        UnderLoad(beats: 120, () => Bea.Accepts(term: 5, matched: 1 + (++beats / 10)));

        Assert.StartsWith("bea is catching up: it lacks 208 entries.", Problem(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_follower_that_receives_one_large_entry_over_a_slow_link_is_neither_silent_nor_stuck()
    {
        Bea.IsBusy = true;

        UnderLoad(beats: 200, () => { });

        Assert.StartsWith("bea is catching up", Problem(), StringComparison.Ordinal);
    }

    private string Problem() => Assert.Single(Status().Problems);

    private void UnderLoad(int beats, Action beaAnswers) => ForBeats(beats, () =>
    {
        Cora.Proposes(batch: ++_last);
        Disk.CatchesUp();
        Ann.Accepts(term: 5, matched: _last);
        MachineApplies();
        beaAnswers();
    });
}
