using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

public sealed class DeliveryTests : BankTest
{
    [Theory]
    [InlineData(true), InlineData(false)]
    public void Another_id_waits_only_for_the_claims_of_a_backlog(bool fails)
    {
        Check = _ => fails ? Fail() : DelayAsync(seconds: 0.1);
        Pay("newsletter", ["slow"], credits: 7_000, isChecked: true);

        // The second credit comes when the whole backlog is claimed again.
        foreach (var pause in (double[])[0, 3])
        {
            Pass(pause);
            Pay("ann", ["bob"]);
            Pass(seconds: 2);

            Assert.Empty(Pending("bob"));
        }
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Another_sender_does_not_wait_until_the_recipients_of_a_backlog_have_read(bool areInMemory)
    {
        var readers = Enumerable.Range(0, 3_000).Select(number => $"{number}").ToList();
        if (areInMemory) Pay("newsletter", readers);
        Pass(seconds: 1);
        Check = _ => DelayAsync(seconds: 1);
        QueryTime = TimeSpan.FromMilliseconds(1);
        Pay("newsletter", readers, isChecked: true);

        var sent = Now;
        Pay("ann", ["bob"], isChecked: true);
        Pass(seconds: 15);

        Assert.InRange((Checks.Find(check => check.Context.Id == "bob").Time - sent).TotalSeconds, 0, 2);
        Assert.Equal(readers.Count + 1, Checks.Count);
        Assert.Empty(Pending());
    }

    [Fact]
    public void Messages_that_fail_together_come_back_one_by_one_around_their_back_off()
    {
        Check = context => context.Attempt < 3 ? Fail() : Task.CompletedTask;
        Pay("shop", Enumerable.Range(0, 2_100).Select(number => $"{number}"), isChecked: true);

        Pass(seconds: 21);

        Assert.Empty(Pending());
        Assert.All(Checks.GroupBy(check => check.Context.Id).Select(runs => runs.ToList()), runs =>
        {
            Assert.Equal([1, 2, 3], runs.Select(run => run.Context.Attempt));
            Assert.InRange((runs[1].Time - runs[0].Time).TotalSeconds, 3.3, 6.8);
            Assert.InRange((runs[2].Time - runs[1].Time).TotalSeconds, 6.6, 13.5);
        });
        var retries = Checks.Where(check => check.Context.Attempt > 1);
        Assert.InRange(retries.CountBy(check => check.Time.Seconds).Max(second => second.Value), 0, 800);
    }

    [Fact]
    public void The_attempt_counts_runs_and_not_the_claims_of_a_message_that_waits()
    {
        Check = _ => DelayAsync(seconds: 8);
        Pay("ann", ["bob"], credits: 3, isChecked: true);

        Pass(seconds: 17);

        Assert.Equal(3, Assert.Single(Pending()).Attempts);
        Assert.Equal([1, 1, 1], Checks.Select(check => check.Context.Attempt));
    }

    [Fact]
    public void The_attempt_counts_a_run_that_hangs()
    {
        Check = context => context.Attempt == 1 ? DelayAsync(seconds: 100) : Task.CompletedTask;
        Pay("ann", ["bob"], isChecked: true);

        Pass(seconds: 17);

        Assert.Empty(Pending());
        Assert.Equal([1, 2], Checks.Select(check => check.Context.Attempt));
    }

    [Fact]
    public void Only_attempts_that_are_not_among_the_last_250_000_are_forgotten()
    {
        var attempts = new MessageAttempts();
        Fail(token: -1);
        Fail(token: -2);

        for (var token = 0; token < 2 * MessageAttempts.RememberedMin; token++)
        {
            Fail(token);
            if (token % MessageAttempts.RememberedMin == MessageAttempts.RememberedMin - 2) Fail(token: -2);
        }

        Assert.Equal((1, 4), (Fail(token: -1), Fail(token: -2)));

        int Fail(long token) => attempts.Add(new(token, Due: 0), failures: 1);
    }

    [Theory]
    [InlineData(86_400, 0), InlineData(-86_400, 0), InlineData(-0.1, 0)]
    [InlineData(0, 86_400), InlineData(0, -86_400)]
    public void No_clock_makes_a_message_or_its_retry_late(double senderSkew, double leaderSkew)
    {
        LeaderSkew = TimeSpan.FromSeconds(leaderSkew);
        Start(senderSkew);
        Check = context => context.Attempt == 1 ? Fail() : Task.CompletedTask;

        Pay("ann", ["bob"], isChecked: true);
        Pass(seconds: 0.05);
        Assert.Single(Checks);
        Pass(seconds: 6.7);

        Assert.Empty(Pending());
    }

    [Fact]
    public void An_instance_that_is_ahead_claims_a_message_while_it_waits_for_the_leader_to_reach_a_reminder()
    {
        Start(skewSeconds: 86_400);
        Execute("cy", new StartInterest());
        var reminder = Assert.Single(Pending());
        Journal.Apply(new ChangeReminders(ReminderEdit.Encode(
            [new(ReminderAction.Schedule, reminder with { Due = reminder.Due - TimeSpan.TicksPerHour })])));
        Pass(seconds: 2.1);

        Pay("ann", ["bob"]);
        Pass(seconds: 0.05);

        Assert.Equal("interest", Assert.Single(Pending()).Key);
    }

    [Theory]
    [InlineData(-0.1), InlineData(-1)]
    public void A_nightly_job_runs_once_a_night_at_an_instance_whose_clock_is_behind(double skew)
    {
        Start(skew);
        Start(skewSeconds: 0);
        Execute("ann", new StartInterest());

        Pass(10 * Account.Day.TotalSeconds);

        Assert.InRange(Nights.Count, 9, 12);
        Assert.Equal(Nights.Distinct(), Nights);
    }
}
