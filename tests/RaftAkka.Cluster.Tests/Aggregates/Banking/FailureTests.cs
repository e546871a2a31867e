using RaftAkka.Client;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>What the journal remembers of failed runs, and of runs that end their process.</summary>
public sealed class FailureTests : BankTest
{
    private int _crashes;

    private IEnumerable<int> Attempts => Checks.Select(check => check.Context.Attempt);

    [Fact]
    public void The_number_of_failures_and_the_last_error_survive_a_restart()
    {
        Check = context => throw new IOException($"Down {context.Attempt}.");
        Pay("ann", ["bob"], isChecked: true);
        Pass(seconds: 7);

        Restart(crashes: true);
        Pass(seconds: 14);

        Assert.Equal([1, 2, 3], Attempts);
        var listed = Assert.Single(List(MessageState.Failing));
        Assert.Equal(("account/bob", "account-ann", 3), (listed.Recipient, listed.Sender, listed.Failures));
        Assert.EndsWith("CheckedCredit", listed.Type, StringComparison.Ordinal);
        Assert.EndsWith("IOException: Down 3.", listed.LastError, StringComparison.Ordinal);
        Assert.InRange((Clock.GetUtcNow() - listed.LastErrorTime!.Value).TotalSeconds, 0, 14);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_write_that_the_journal_refuses_is_neither_a_failure_nor_a_crash(bool isDiskFull)
    {
        var kind = isDiskFull ? FailureKind.DiskReserved : FailureKind.Unavailable;
        Pay("ann", ["bob"], isChecked: true);
        FailureOf = command => command is StoreDecisions && Checks.Count < 6
            ? new CommandNotAppliedException("Not now.") { Kind = kind }
            : null;

        Pass(seconds: 220);

        Assert.Empty(Pending());
        Assert.Equal([1, 1, 1, 1, 1, 1], Attempts);
    }

    [Fact]
    public void A_decision_that_the_journal_forbids_leaves_its_error_but_is_no_failure_of_the_handler()
    {
        Pay("ann", ["bob"], isChecked: true);
        FailureOf = command => command is StoreDecisions ? new NotPermittedException("Forbidden.") : null;

        Pass(seconds: 21);

        Assert.Equal([1, 1, 1], Attempts);
        Assert.Equal("Forbidden.", Assert.Single(List(MessageState.Failing)).LastError);
    }

    [Fact]
    public void The_suspects_of_one_kill_run_alone_one_after_the_other()
    {
        Check = _ => DelayAsync(seconds: 0.5);
        Pay("shop", Enumerable.Range(0, 20).Select(number => $"{number}"), isChecked: true);
        foreach (var seconds in (double[])[0.2, 5])
        {
            Pass(seconds);
            Restart(crashes: true);
        }

        Pass(seconds: 20.5);

        Assert.Empty(Pending());
        Assert.InRange((Checks[^1].Time - Checks[^20].Time).TotalSeconds, 9.5, 10);
    }

    [Fact]
    public void A_conflict_is_no_failure()
    {
        Execute("bob", new Deposit(1));
        var rival = Start();
        Check = _ => Checks.Count < 4 ? rival.ExecuteHereAsync("bob", new Deposit(1)) : Task.CompletedTask;

        Pay("ann", ["bob"], isChecked: true);
        Pass(seconds: 1);

        Assert.Empty(Pending());
        Assert.Equal([1, 1, 1, 1], Attempts);
    }

    [Fact]
    public void Failures_before_the_feature_level_count_in_memory_and_reach_the_journal_after_it()
    {
        Journal.LevelOfMembers = 6;
        Check = _ => Fail();
        Pay("ann", ["bob"], isChecked: true);
        Pass(seconds: 10);
        Assert.Null(Assert.Single(Pending()).Status);

        Journal.LevelOfMembers = 7;
        Pass(seconds: 6);

        Assert.Equal([1, 2, 3], Attempts);
        Assert.Equal(3, Assert.Single(List()).Failures);
    }

    [Fact]
    public void A_long_error_is_shortened_between_two_characters()
    {
        var faces = string.Concat(Enumerable.Repeat("😀", 2_000));
        Check = context => throw new IOException(context.Id + faces);

        Pay("ann", ["b", "bo"], isChecked: true);
        Pass(seconds: 1);

        Assert.Equal(["😀…", "😀…"], List().Select(one => one.LastError![^3..]));
    }

    [Theory]
    [InlineData("ann", 1), InlineData("bob", 0)]
    public void An_erase_of_the_sender_or_the_recipient_removes_the_stored_error(string erased, int left)
    {
        Options.FailEraseIfMessagesPending = false;
        Check = _ => Fail();
        Pay("ann", ["bob"], isChecked: true);
        Pass(seconds: 1);
        Assert.NotNull(Assert.Single(List()).LastError);

        Erase(erased);

        Assert.Equal(left, List().Count);
        Assert.All(List(), message => Assert.Null(message.LastError));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_message_that_ends_its_process_is_parked_and_those_beside_it_are_not(bool isPaced)
    {
        if (isPaced) Options.Limit<CheckedCredit>(concurrent: 10);
        Check = context => context.Id == "bad" ? CrashAsync() : DelayAsync(seconds: 0.5);
        Pay("shop", ["a", "b", "bad", "c", "d"], isChecked: true);

        Pass(seconds: 90);

        var parked = Assert.Single(List());
        Assert.Equal(("account/bad", MessageState.Parked), (parked.Recipient, parked.State));
        Assert.Equal((3, MessageCommands.CrashError), (_crashes, parked.LastError));
    }

    [Theory]
    [InlineData("GoneCredit", false), InlineData(nameof(CheckedCredit), false)]
    [InlineData(nameof(CheckedCredit), true)]
    public void A_message_that_ends_its_process_while_it_is_read_is_parked(string storedName, bool isPaced)
    {
        if (isPaced) Options.Limit<CheckedCredit>(concurrent: 10);
        using var application = Application = new VirtualInstance(
            type => type.Namespace == typeof(Account).Namespace, mend: _ => CrashAtOnce());
        Check = _ => DelayAsync(seconds: 0.5);
        Pay("shop", ["a", "b"], isChecked: true);
        StoreUnreadable("account/bad", MessageKeys.OfAggregate("account-old", 1, 0), storedName);

        Pass(seconds: 120);

        var parked = Assert.Single(List());
        Assert.Equal(("account/bad", MessageState.Parked), (parked.Recipient, parked.State));
        Assert.Equal((3, MessageCommands.CrashError), (_crashes, parked.LastError));
    }

    [Fact]
    public void A_failed_load_after_a_crash_ends_the_open_run_and_frees_its_lane()
    {
        Options.Limit<CheckedCredit>(concurrent: 1);
        Check = _ =>
        {
            BeforeLookup = () => throw new NotPermittedException("Forbidden.");
            return CrashAsync();
        };
        Pay("ann", ["bob"], isChecked: true);

        Pass(seconds: 30);

        var status = Assert.Single(Pending()).Status!;
        Assert.Equal(("Forbidden.", 0, LaneStep.None), (status.Error, status.OpenRuns, status.Step));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_parked_message_is_not_deserialized_behind_an_earlier_one(bool isEarlierAsync)
    {
        using var application = Application = new VirtualInstance(
            type => type.Namespace == typeof(Account).Namespace, mend: _ => CrashAtOnce());
        Start();
        Operate(messages => messages.PauseAsync());
        Pay("ann", ["bob"], isChecked: isEarlierAsync);
        var key = MessageKeys.OfAggregate("account-ann", revision: 1000, 0);
        StoreUnreadable("account/bob", key, "GoneCredit");
        Operate(messages => messages.ParkAsync("account/bob", key));

        Operate(messages => messages.ResumeAsync());
        Pass(seconds: 120);

        Assert.Equal(0, _crashes);
        Assert.Equal([(key, MessageState.Parked)], List().Select(one => (one.Key, one.State)));
    }

    [Fact]
    public void A_suspect_runs_beside_no_other_message_and_a_retry_risks_one_more_crash()
    {
        var (others, besideSuspect) = (0, new List<int>());
        Check = async context =>
        {
            if (context.Id == "bad") besideSuspect.Add(others);
            others++;
            await (context.Id == "bad" ? CrashAsync() : DelayAsync(seconds: 0.3));
            others--;
        };
        Pay("shop", ["bad"], isChecked: true);
        Pass(seconds: 60);
        var parked = Assert.Single(List(MessageState.Parked));
        others = 0;

        Pay("shop", ["busy", "busier"], credits: 20, isChecked: true);
        Pass(seconds: 0.5);
        Operate(messages => messages.RetryAsync(parked.Recipient, parked.Key));
        Pass(seconds: 60);

        Assert.Equal((4, 0), (_crashes, besideSuspect[^1]));
        Assert.Equal(MessageState.Parked, Assert.Single(List()).State);
    }

    [Fact]
    public void Orderly_stops_during_its_handler_park_no_message()
    {
        Check = _ =>
        {
            if (Checks.Count < 6) Restart(crashes: false);
            return DelayAsync(seconds: 1);
        };
        Pay("ann", ["bob"], isChecked: true);

        Pass(seconds: 220);

        Assert.Empty(Pending());
        Assert.Equal([1, 1, 1, 1, 1, 1], Attempts);
    }

    [Fact]
    public void A_run_alone_whose_instance_was_only_cut_off_ends_its_own_parking()
    {
        Check = _ =>
        {
            if (Checks.Count == 3)
                FailureOf = one => one is ClaimReminders ? null : new CommandNotAppliedException("Cut.");
            return Checks.Count < 3 ? CrashAsync() : Task.CompletedTask;
        };
        Pay("ann", ["bob"], isChecked: true);
        Pass(seconds: 40);
        Assert.Single(List(MessageState.Parked));

        FailureOf = _ => null;
        Pass(seconds: 40);

        Assert.Empty(Pending());
    }

    private void StoreUnreadable(string recipient, string key, string storedName)
    {
        using var unreadable = new Packer();
        var message = new StoredReminder(recipient, key)
        {
            Token = 1,
            Due = Clock.GetUtcNow().UtcTicks,
            Message = unreadable.Number(TypedValueSerializer.Id).Text(storedName).Raw("?"u8).ToArray(),
        };
        Journal.Apply(new ChangeReminders(ReminderEdit.Encode([new(ReminderAction.Schedule, message)])));
    }

    private object CrashAtOnce()
    {
        _crashes++;
        Home.FallSilent();
        Restart(crashes: true);
        throw new InsufficientExecutionStackException();
    }

    private async Task CrashAsync()
    {
        await DelayAsync(seconds: 0.1);
        _crashes++;
        Restart(crashes: true);
        await DelayAsync(seconds: 1);
    }
}
