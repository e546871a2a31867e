using RaftAkka.Campaigns.Deploys;

namespace RaftAkka.Processes;

/// <summary>The checks of the campaign 'deploys' find planted violations.</summary>
public sealed class DeployJudgingTests
{
    private static readonly AcknowledgedDeposit[] TwoAnswers = [new("a", 10, 1), new("a", 11, 2)];
    private static readonly CopyPause PauseOfCopy0 = new(Copy: 0, At(10), At(40));

    [Fact]
    public void A_failed_request_may_be_stored_or_not()
    {
        Assert.Empty(JudgeDeposits(10, 11));
        Assert.Empty(JudgeDeposits(10, 11, 12));
    }

    [Theory]
    [InlineData("Request 11 was acknowledged, and wallet a has no event", 10L)]
    [InlineData("Request 11 is stored 2 times", 10L, 11L, 11L)]
    [InlineData("Request 12 is stored 2 times", 10L, 11L, 12L, 12L)]
    [InlineData("as deposit 2 of wallet a, and is stored as deposit 3", 10L, 12L, 11L)]
    public void A_lost_doubled_or_misplaced_deposit_is_a_violation(string expected, params long[] stored) =>
        Assert.Contains(expected, Assert.Single(JudgeDeposits(stored)), StringComparison.Ordinal);

    [Fact]
    public void A_wallet_without_events_has_lost_all_its_deposits() =>
        Assert.Equal(2, DepositJudge.Violations(TwoAnswers, new Dictionary<string, long[]>()).Count());

    [Fact]
    public void An_event_that_means_something_else_than_its_request_is_a_violation()
    {
        var sent = new Dictionary<long, SentDeposit> { [7] = new("a", 7, 107, "USD", "Shop") };
        var exact = new StoredDeposit(7, 107, "USD", "Shop", Installments: 1);
        StoredDeposit[] wrong =
        [
            exact with { Channel = "Web" }, exact with { Currency = "EUR" }, exact with { Cents = 100 },
            exact with { Installments = 0 }, exact with { Installments = null }, exact with { Request = 8 },
        ];

        Assert.Empty(MeaningJudge.Violations(sent, [exact], release: 4));
        Assert.Empty(MeaningJudge.Violations(sent, [exact with { Installments = null }], release: 3));
        Assert.All(wrong, stored => Assert.Single(MeaningJudge.Violations(sent, [stored], release: 4)));
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void Instances_may_follow_each_other_and_different_jobs_may_overlap()
    {
        JobRecord[] records = [.. Worked(0, 1, 5), .. Worked(1, 6, 9), .. Worked("worker-0", "w", 2, 1, 9)];

        Assert.Empty(new JobJudge(records, []).Violations());
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void An_instance_that_begins_before_another_has_ended_is_a_violation()
    {
        var judge = new JobJudge([.. Worked(1, 4, 9), .. Worked(0, 1, 5)], []);

        var violation = Assert.Single(judge.Violations());
        Assert.StartsWith("singleton ran twice, on copies 0 and 1", violation, StringComparison.Ordinal);
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void A_long_instance_overlaps_each_short_one()
    {
        var judge = new JobJudge([.. Worked(0, 1, 9), .. Worked(1, 2, 3), .. Worked(2, 5, 6)], []);

        Assert.Equal(2, judge.Violations().Count());
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void Two_instances_on_one_copy_are_a_violation()
    {
        JobRecord[] records = [.. Worked("worker-1", "x", 0, 1, 5), .. Worked("worker-1", "y", 0, 4, 9)];

        Assert.Single(new JobJudge(records, []).Violations());
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void Work_just_after_a_pause_is_counted_and_is_no_violation()
    {
        var judge = new JobJudge([.. Worked(0, 1, 9, 41), .. Worked(1, 25, 50)], [PauseOfCopy0]);

        Assert.Empty(judge.Violations());
        Assert.Equal(At(1), Assert.Single(judge.LateWork()).AfterWaking);
    }

    [Fact]
    public void Work_after_a_pause_without_a_successor_is_not_late() =>
        Assert.Empty(new JobJudge(Worked(0, 1, 9, 41, 50), [PauseOfCopy0]).LateWork());

    [Fact]
    [Needs(Need.RealTime)]
    public void Work_that_continues_after_a_pause_is_a_violation() => Assert.Single(
        new JobJudge([.. Worked(0, 1, 41, 43), .. Worked(1, 25, 50)], [PauseOfCopy0]).Violations());

    [Fact]
    [Needs(Need.RealTime)]
    public void A_pause_excuses_no_other_copy() =>
        Assert.Single(new JobJudge([.. Worked(2, 1, 41), .. Worked(1, 25, 50)], [PauseOfCopy0]).Violations());

    [Fact]
    public void A_job_without_recent_work_is_idle()
    {
        var judge = new JobJudge([.. Worked(0, 1, 9), .. Worked("worker-0", "w", 1, 1, 4)], []);

        Assert.Equal(["worker-0", "worker-1", "worker-2"], judge.IdleSince(At(5)));
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void Only_a_fault_may_fail_a_request_and_no_step_may_have_a_violation()
    {
        Assert.True(Report(DeployStepKind.Planned, failure: null).HasPassed);
        Assert.False(Report(DeployStepKind.Planned, "HTTP 504").HasPassed);
        Assert.True(Report(DeployStepKind.Fault, "HTTP 504").HasPassed);
        Assert.False(Report(DeployStepKind.Fault, failure: null, "A request is lost.").HasPassed);
    }

    private static IEnumerable<string> JudgeDeposits(params long[] stored) =>
        DepositJudge.Violations(TwoAnswers, new Dictionary<string, long[]> { ["a"] = stored });

    private static TimeSpan At(int second) => TimeSpan.FromSeconds(second);

    private static JobRecord[] Worked(int copy, params int[] seconds) =>
        Worked("singleton", $"on-{copy}", copy, seconds);

    private static JobRecord[] Worked(string job, string instance, int copy, params int[] seconds) =>
        [.. seconds.Select(second => JobRecord.Parse(copy, $"work {job} {instance} {At(second).Ticks}")!)];

    [Fact]
    [Needs(Need.RealTime)]
    public void A_planned_step_fails_if_a_copy_does_not_end_cleanly() =>
        Assert.False(
            (Report(DeployStepKind.Planned, failure: null) with { Exits = [new(0, 137)] }).HasPassed);

    private static StepReport Report(DeployStepKind kind, string? failure, params string[] violations) => new(
        new DeployStep("step", kind, () => Task.FromResult("")),
        Measured: "",
        [new DepositOutcome("a", Copy: 0, At(1), At(1), failure)],
        Exits: [],
        violations);
}
