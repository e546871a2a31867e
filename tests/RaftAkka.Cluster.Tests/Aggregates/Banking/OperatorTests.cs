using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

public sealed class OperatorTests : BankTest
{
    private DeliveryStatus Status => Operate(messages => messages.GetStatusAsync());

    [Fact]
    public void A_retry_runs_a_failing_message_now_as_its_first_attempt_and_then_those_behind_it()
    {
        var first = FailForMinutes(credits: 3);
        Check = _ => Task.CompletedTask;

        Assert.True(Operate(messages => messages.RetryAsync(first.Recipient, first.Key)));
        Pass(seconds: 0.1);

        Assert.Empty(Pending());
        Assert.Equal([1, 1, 1], Checks.Select(check => check.Context.Attempt));
    }

    [Fact]
    public void A_retry_of_all_takes_the_failing_messages_and_leaves_the_parked_one()
    {
        Check = _ => Fail();
        Pay("shop", Enumerable.Range(0, 1_200).Select(number => $"{number}"), isChecked: true);
        Pass(seconds: 1);
        var parked = List(MessageState.Failing)[7];
        Operate(messages => messages.ParkAsync(parked.Recipient, parked.Key));
        Assert.Equal(new ClassDelivery("account", IsPaused: false, 1_199, 1, 0), Status.Classes.Single());
        Check = _ => Task.CompletedTask;

        Assert.Equal(1_199, Operate(messages => messages.RetryAllAsync()));
        Pass(seconds: 1);

        Assert.Equal(parked.Recipient, Assert.Single(Pending()).Recipient);
    }

    [Fact]
    public void A_parked_message_keeps_its_error_and_holds_back_only_its_senders_later_ones()
    {
        var first = FailForMinutes(credits: 2);
        Operate(messages => messages.ParkAsync(first.Recipient, first.Key));
        Check = _ => Task.CompletedTask;

        Restart(crashes: true);
        Pass(seconds: 0.1);
        Pay("ann", ["bob"]);
        Pay("cy", ["bob"]);
        Pass(seconds: 1_000);

        Assert.Empty(Checks);
        Assert.Equal(
            [MessageState.Parked, MessageState.Pending, MessageState.Pending],
            List().Select(one => one.State));
        Assert.Equal([first.LastError, null, null], List().Select(one => one.LastError));

        Operate(messages => messages.RetryAsync(first.Recipient, first.Key));
        Pass(seconds: 0.1);
        Assert.Empty(Pending());
    }

    [Fact]
    public void A_message_that_is_parked_behind_others_stops_their_round()
    {
        Start();
        Operate(messages => messages.PauseAsync());
        Pay("ann", ["bob"], credits: 3);
        var second = List()[1];
        Operate(messages => messages.ParkAsync(second.Recipient, second.Key));

        Operate(messages => messages.ResumeAsync());
        Pass(seconds: 10);

        Assert.Equal([MessageState.Parked, MessageState.Pending], List().Select(one => one.State));
    }

    [Fact]
    public void A_drop_returns_its_message_and_lets_the_next_ones_run_at_once()
    {
        var first = FailForMinutes(credits: 3);
        Check = _ => Task.CompletedTask;

        var dropped = Operate(messages => messages.DropAsync(first.Recipient, first.Key));
        Pass(seconds: 0.1);

        Assert.Equal(first.Payload.ToArray(), dropped!.Payload.ToArray());
        Assert.Equal((2, 0), (Checks.Count, Pending().Count));
        Assert.Null(Operate(messages => messages.DropAsync(first.Recipient, first.Key)));
    }

    [Fact]
    public void The_drop_of_a_later_message_leaves_the_back_off_of_the_oldest()
    {
        FailForMinutes(credits: 2);
        var second = List()[1];

        Operate(messages => messages.DropAsync(second.Recipient, second.Key));
        Pass(seconds: 0.1);

        Assert.Empty(Checks);
    }

    [Fact]
    public void The_beginning_of_a_key_names_no_message()
    {
        var first = FailForMinutes(credits: 1);

        Assert.Null(Operate(messages => messages.DropAsync(first.Recipient, first.Key[..^1])));
        Assert.Single(Pending());
    }

    [Theory]
    [InlineData(null), InlineData("account")]
    public void A_pause_stops_a_backlog_without_any_write_and_its_end_lets_that_go_on_at_once(string? name)
    {
        Check = _ => DelayAsync(seconds: 1);
        Pay("ann", ["bob"], credits: 100, isChecked: true);
        Pass(seconds: 90);

        Operate(messages => messages.PauseAsync(name));
        Pay("ann", ["cy"]);
        Pass(seconds: 2);
        var checks = Checks.Count;
        Commands.Clear();
        Journal.Reopen();
        Pass(seconds: 20);
        Assert.Equal((checks, 0), (Checks.Count, Commands.Count));
        Assert.Equal((name is null, name is not null), (Status.IsAllPaused, Status.Classes[0].IsPaused));

        Operate(messages => messages.ResumeAsync(name));
        Pass(seconds: 10.5);
        Assert.Empty(Pending());
    }

    [Fact]
    public void The_pause_of_all_covers_new_projections_and_its_end_leaves_other_pauses()
    {
        Start();
        Array.ForEach(["own", "old"], Register);
        Journal.Apply(new PauseProjection(DirectJournal.Name("own")));
        Operate(messages => messages.PauseAsync("account"));

        Operate(messages => messages.PauseAsync());
        Register("new");
        Assert.Equal(["new", "old", "own"], PausedProjections());
        Register("later");
        Journal.Apply(new PauseProjection(DirectJournal.Name("later")));
        Operate(messages => messages.ResumeAsync());

        Assert.Equal(["later", "own"], PausedProjections());
        Assert.True(Status.Classes.Single().IsPaused);

        void Register(string name) =>
            Journal.Apply(new RegisterProjection(DirectJournal.Name(name), Tag: default, Workers: 1));

        IEnumerable<string> PausedProjections() =>
            End(() => new ProjectionClient(() => Journal.Client).ListAsync())
                .Where(one => one.IsPaused).Select(one => one.Name);
    }

    [Fact]
    public void Neither_a_retry_of_all_nor_a_claim_writes_many_large_messages_in_one_command()
    {
        byte[] payload = [1, 0, .. new byte[60_000]];
        var large = Enumerable.Range(0, 20).Select(key => new StoredReminder("far", $"{key}")).ToList();
        Journal.Apply(new ChangeReminders(ReminderEdit.Encode(large.Select(
            one => new ReminderEdit(ReminderAction.ScheduleKnown, one with { Message = payload })))));
        var crashing = large.Select(one => new MessageEdit(MessageAction.Begin, one) { Count = 3, Run = 1 });
        Journal.Apply(new ChangeMessages(MessageEdit.Encode(crashing), NodeTime: 0));

        Journal.Apply(new ClaimReminders(DirectJournal.Name("far"), NodeTime: 1, 500, 1, 1));
        Assert.Equal(5, List(MessageState.Parked).Count);
        Operate(messages => messages.RetryAllAsync(new() { State = MessageState.Pending }));

        var retries = Commands.OfType<ChangeMessages>().Select(one => MessageEdit.ReadAll(one.Edits.Span));
        Assert.Equal([5, 5, 5], retries.Select(edits => edits.Count));
    }

    [Fact]
    public void A_misspelled_class_is_not_paused()
    {
        Start();

        Assert.Throws<KeyNotFoundException>(() => Operate(messages => messages.PauseAsync("acount")));
    }

    [Fact]
    public void A_retry_does_not_let_a_parked_reminder_come_early()
    {
        Execute("ann", new StartInterest());
        var reminder = Assert.Single(Pending());
        Operate(messages => messages.ParkAsync(reminder.Recipient, reminder.Key));

        Operate(messages => messages.RetryAsync(reminder.Recipient, reminder.Key));

        Assert.Equal(reminder.Due, Assert.Single(Pending()).Next);
    }

    [Fact]
    public void A_list_chooses_by_class_and_by_recipient()
    {
        Check = _ => Fail();
        Pay("ann", ["bob", "bobby"], isChecked: true);
        Pass(seconds: 1);

        Assert.Equal(1, Count(new() { Recipient = "account/bob", State = MessageState.Failing }));
        Assert.Equal((2, 0), (Count(new() { Class = "account" }), Count(new() { Class = "acc" })));

        int Count(MessageFilter filter) =>
            Operate(messages => DirectJournal.ListAsync(messages.ListAsync(filter))).Count;
    }

    [Fact]
    public void Before_the_feature_level_an_operator_can_only_list()
    {
        Journal.LevelOfMembers = 6;
        Check = _ => Fail();
        Pay("ann", ["bob"], isChecked: true);
        var (recipient, key) = (List().Single().Recipient, List().Single().Key);

        Assert.Throws<CommandNotAppliedException>(() => Operate(all => all.ParkAsync(recipient, key)));
    }

    // Afterwards, the next attempt of each message is more than a minute away.
    private MessageInfo FailForMinutes(int credits)
    {
        Check = _ => Fail();
        Pay("ann", ["bob"], credits, isChecked: true);
        Pass(seconds: 220);
        Checks.Clear();
        return List()[0];
    }
}
