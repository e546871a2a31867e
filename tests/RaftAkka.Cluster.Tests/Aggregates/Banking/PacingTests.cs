using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

public sealed class PacingTests : BankTest
{
    private int MostInASecond => Checks.Select((check, at) =>
        Checks.Skip(at).TakeWhile(later => (later.Time - check.Time).TotalSeconds < 1).Count()).Max();

    [Theory]
    [InlineData(0), InlineData(86_400), InlineData(-86_400)]
    public void Three_instances_begin_no_more_handlers_in_a_second_than_the_limit(double skewSeconds)
    {
        Options.Limit<CheckedCredit>(perSecond: 100);
        Array.ForEach([0, skewSeconds, 0], skew => Start(skew));
        Check = _ => DelayAsync(seconds: 0.2);
        Pay("show", Buyers(1_000), isChecked: true);

        Pass(seconds: 11.5);

        Assert.Empty(Pending());
        Assert.Equal(1_000, Checks.Count(check => check.Context.Attempt == 1));
        Assert.InRange(MostInASecond, 90, 100);
    }

    [Fact]
    public void Handlers_that_a_slow_read_has_held_up_do_not_begin_at_once()
    {
        Options.Limit<CheckedCredit>(perSecond: 10);
        foreach (var loaded in Buyers(50)) Execute(loaded, new Deposit(1));
        Pay("show", Buyers(50), isChecked: true);
        var end = Now + TimeSpan.FromSeconds(2);
        BeforeLookup = () => Now < end ? DelayAsync((end - Now).TotalSeconds) : Task.CompletedTask;

        Pass(seconds: 9);

        Assert.Empty(Pending());
        Assert.InRange(MostInASecond, 9, 10);
    }

    [Fact]
    public void No_more_handlers_run_at_once_than_the_limit_although_each_outlasts_a_back_off()
    {
        var (running, most) = (0, 0);
        Options.Limit<CheckedCredit>(concurrent: 3);
        Check = async _ =>
        {
            most = Math.Max(most, ++running);
            await DelayAsync(seconds: 8);
            running--;
        };
        Pay("show", Buyers(12), isChecked: true);

        Pass(seconds: 32.5);

        Assert.Empty(Pending());
        Assert.Equal((3, 12), (most, Checks.Count));
    }

    [Fact]
    public void Waiting_messages_load_no_aggregate_get_no_claim_and_hold_up_no_other_type()
    {
        Options.Limit<CheckedCredit>(perSecond: 0.01);
        Pay("show", Buyers(500), isChecked: true);
        Pass(seconds: 1);
        Assert.InRange(Home.Shard.Count, 1, 3);

        Pay("ann", ["7"]);
        Pass(seconds: 0.05);
        Assert.Single(Pending("7"), message => message.Recipient == "account/7");

        Commands.Clear();
        Pass(seconds: 100);
        Assert.InRange(Commands.Count, 0, 5);
        Assert.Equal(499, List(MessageState.Paced).Count);
        Assert.Equal(499, Operate(messages => messages.GetStatusAsync()).Classes.Single().Paced);
    }

    [Fact]
    public void A_large_fan_out_waits_from_its_write_on_and_holds_up_no_other_sender()
    {
        Options.Limit<CheckedCredit>(perSecond: 0.01);
        Pay("show", Buyers(5_000), isChecked: true);
        Assert.InRange(Operate(messages => messages.GetStatusAsync()).Classes.Single().Paced, 4_999, 5_000);

        Pay("ann", ["bob"]);
        Pass(seconds: 0.05);

        Assert.Empty(Pending("bob"));
    }

    [Fact]
    public void One_of_three_instances_makes_most_claims_and_any_one_can_go_on_alone()
    {
        Options.Limit<CheckedCredit>(perSecond: 100);
        BankInstance[] instances = [Start(), Start(skewSeconds: -0.003), Start(skewSeconds: 0.003)];
        Pay("show", Buyers(900), isChecked: true);
        Commands.Clear();

        Pass(seconds: 4);

        Assert.InRange(Commands.OfType<ClaimReminders>().Count(), 100, 200);
        foreach (var crashed in instances[1..]) Later(crashed.Crash);
        Pass(seconds: 7);
        Assert.Equal(900, Checks.Count);
    }

    [Theory]
    [InlineData(3), InlineData(12), InlineData(15), InlineData(20), InlineData(40), InlineData(400)]
    public void Instances_that_leave_the_claims_to_each_other_still_reach_the_limit(int perSecond)
    {
        Options.Limit<CheckedCredit>(concurrent: 1 + (perSecond / 10), perSecond);
        Array.ForEach([0, -0.003, 0.003], skew => Start(skew));
        Check = _ => DelayAsync(seconds: 0.04);
        Pay("show", Buyers(5 * perSecond), isChecked: true);

        Pass(seconds: 5.7);

        Assert.Equal(5 * perSecond, Checks.Count);
    }

    [Fact]
    public void New_messages_do_not_wait_for_the_next_slot_of_a_former_lower_limit()
    {
        Options.Limit<CheckedCredit>(perSecond: 0.001);
        Pay("show", ["ann"], isChecked: true);
        Pass(seconds: 1);
        Options.Limit<CheckedCredit>(perSecond: 100);

        Pay("show", Buyers(10), isChecked: true);
        Pass(seconds: 1);

        Assert.Equal(11, Checks.Count);
    }

    [Fact]
    public void New_messages_do_not_wait_for_the_slot_of_a_clock_that_was_a_day_ahead()
    {
        Options.Limit<CheckedCredit>(perSecond: 100);
        LeaderSkew = TimeSpan.FromDays(1);
        Start(LeaderSkew.TotalSeconds);
        Pay("show", ["ann"], isChecked: true);
        Pass(seconds: 1);
        LeaderSkew = TimeSpan.Zero;
        Restart(crashes: false);
        Pass(seconds: 1);

        Pay("show", Buyers(10), isChecked: true);
        Pass(seconds: 1);

        Assert.Equal(11, Checks.Count);
    }

    [Fact]
    public void A_decision_names_no_lane_before_the_journal_has_taken_a_report()
    {
        Options.Limit<CheckedCredit>(perSecond: 100);
        FailureOf = command => command is ChangeMessages
            ? new CommandNotAppliedException("The level is held back.") { Kind = FailureKind.Permanent }
            : null;

        Pay("show", Buyers(3), isChecked: true);
        Pass(seconds: 1);

        Assert.Equal(3, Checks.Count);
        Assert.DoesNotContain(Commands.OfType<StoreDecisions>(), write => write.NeedsLevelOfCatalog);
    }

    [Fact]
    public void The_messages_of_one_sender_keep_their_order_and_reach_the_limit()
    {
        Options.Limit<CheckedCredit>(perSecond: 20);
        Pay("show", ["gateway"], credits: 200, isChecked: true);
        Pay("show", ["gateway"]);

        Pass(seconds: 11.5);

        Assert.Empty(Pending());
        Assert.InRange(MostInASecond, 18, 20);
    }

    [Fact]
    public void After_a_crash_the_lost_messages_come_again_within_the_limit_and_none_is_parked()
    {
        Options.Limit<CheckedCredit>(concurrent: 20, perSecond: 50);
        Check = _ => DelayAsync(seconds: 0.1);
        Pay("show", Buyers(500), isChecked: true);
        Pass(seconds: 3);

        Restart(crashes: true);
        Pass(seconds: 13);

        Assert.Empty(Pending());
        Assert.InRange(MostInASecond, 45, 50);
    }

    [Fact]
    public void Invitations_that_arrive_late_together_do_not_begin_together()
    {
        Options.Limit<CheckedCredit>(perSecond: 20);
        Check = context => context.Id == "busy" && Checks.Count == 1 ? DelayAsync(3) : Task.CompletedTask;
        foreach (var sender in Buyers(100)) Pay(sender, ["busy"], isChecked: true);

        Pass(seconds: 9);

        Assert.Empty(Pending());
        Assert.InRange(MostInASecond, 18, 20);
    }

    [Fact]
    public void A_message_keeps_its_turn_while_its_recipient_runs_another_handler()
    {
        Options.Limit<CheckedCredit>(concurrent: 2, perSecond: 1);
        Check = _ => DelayAsync(seconds: Checks.Count == 1 ? 9 : 0);
        Pay("ann", ["busy"], isChecked: true);
        Pay("cy", ["busy", .. Buyers(30)], isChecked: true);

        Pass(seconds: 10);

        Assert.Equal(2, Checks.Count(check => check.Context.Id == "busy"));
    }

    [Fact]
    public void A_failing_message_frees_its_place_and_its_retry_is_paced_too()
    {
        Options.Limit<CheckedCredit>(concurrent: 1, perSecond: 10);
        Check = context => context.Attempt == 1 ? Fail() : Task.CompletedTask;
        Pay("show", Buyers(100), isChecked: true);

        Pass(seconds: 26);

        Assert.Empty(Pending());
        Assert.Equal(200, Checks.Count);
        Assert.InRange(MostInASecond, 9, 10);
    }

    [Theory]
    [InlineData(0), InlineData(-86_400)]
    public void A_handler_that_asks_for_a_delay_runs_again_after_it_and_has_not_failed(double skewSeconds)
    {
        Start(skewSeconds);
        Start(skewSeconds: 0);
        var minute = TimeSpan.FromMinutes(1);
        Check = _ => Checks.Count < 3 ? throw new RetryAfterException(minute) : Task.CompletedTask;
        Pay("ann", ["bob"], credits: 2, isChecked: true);

        Pass(seconds: 59);
        Assert.Empty(List(MessageState.Failing));
        Pass(seconds: 86);

        Assert.Empty(Pending());
        Assert.Equal([1, 1, 1, 1], Checks.Select(check => check.Context.Attempt));
        Assert.InRange((Checks[1].Time - Checks[0].Time).TotalSeconds, 60, 72.1);
        Assert.Null(Home.Services.Warnings.FindRecent(LogId.AggregateMessageFailed));
    }

    [Fact]
    public void Before_the_feature_level_messages_run_without_their_limit_and_the_log_says_why()
    {
        Journal.LevelOfMembers = 6;
        Options.Limit<CheckedCredit>(perSecond: 1);
        Pay("show", Buyers(10), isChecked: true);

        Pass(seconds: 1);

        Assert.Empty(Pending());
        Assert.Matches("without its Limit", Home.Services.Warnings.FindRecent(LogId.SettingDoubtful));
    }

    [Fact]
    public void Messages_without_a_limit_that_succeed_cost_no_further_write_even_in_a_long_backlog()
    {
        Check = _ => DelayAsync(seconds: 0.1);
        Pay("show", Buyers(100));
        Pay("show", ["slow"], credits: 200, isChecked: true);

        Pass(seconds: 22);

        Assert.Empty(Pending());
        Assert.Empty(Commands.OfType<ChangeMessages>());
    }

    [Theory]
    [InlineData(null, null), InlineData(0, null), InlineData(null, 0.0), InlineData(1, double.NaN)]
    public void A_limit_that_limits_nothing_or_lets_nothing_run_is_refused(int? concurrent, double? rate) =>
        Assert.Throws<ArgumentException>(() => Options.Limit<Credit>(concurrent, rate));

    [Fact]
    public void A_limit_for_a_type_without_a_handler_of_messages_is_refused()
    {
        Options.Limit<Deposit>(concurrent: 1);

        var refused = Assert.Throws<RaftConfigurationException>(() => Start());

        Assert.Contains("no handler for the Deposit", refused.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<string> Buyers(int count) =>
        Enumerable.Range(0, count).Select(number => $"{number}");
}
