using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using RaftAkka.Testing.Disks;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Copying;

public sealed class MessageCopyTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly DirectJournal _source = new();
    private readonly DirectJournal _target = new();

    [Fact]
    public async Task A_copy_keeps_failures_parked_messages_and_pauses_and_lets_paced_messages_queue_again()
    {
        var (failing, parked, paced) = (MessageTo("a"), MessageTo("b"), MessageTo("c"));
        _source.Apply(Change(failing, parked, paced));
        _source.Apply(Edit(MessageAction.Fail, failing, parked));
        _source.Apply(Edit(MessageAction.Park, parked));
        _source.Apply(Edit(MessageAction.Enqueue, paced));
        _source.Apply(new PauseDeliveries(DirectJournal.Name("order"), IsPaused: true));
        _source.Apply(new PauseDeliveries(default, IsPaused: true));

        using (var file = new ExportFile(_folder["export"]))
            new JournalCopy(new RaftRecords(_source.Client).Export(), file, default).Run();
        new JournalCopy(ExportFile.Read(_folder["export"]), new RaftRecords(_target.Client), default).Run();

        var messages = new MessageClient(() => _target.Client);
        Assert.Equal(
            ["Failing 1 No van. True", "Parked 1 No van. False", "Pending 0  True"],
            (await DirectJournal.ListAsync(messages.ListAsync()))
                .Select(one => $"{one.State} {one.Failures} {one.LastError} {one.NextAttempt is not null}"));
        var status = await messages.GetStatusAsync();
        Assert.Equal((true, new("order", IsPaused: true, 1, 1, 0)), (status.IsAllPaused, status.Classes[0]));
        Assert.Empty(_target.BrokenInvariants());
    }

    [Fact]
    public void A_copy_keeps_the_retry_of_a_message_that_was_parked_for_an_erase()
    {
        var retried = MessageTo("a");
        _source.Apply(Change(retried));
        _source.Apply(Edit(MessageAction.ParkAfterErase, retried));
        _source.Apply(Edit(MessageAction.Retry, retried));

        new JournalCopy(new RaftRecords(_source.Client).Export(), new RaftRecords(_target.Client), default)
            .Run();

        using var view = _target.OpenView();
        Assert.Equal(
            new() { ParkedAtErase = 1 }, ReminderTable.Find(view, retried.Reminder.Name())!.Reminder.Status);
    }

    [Fact]
    public void Only_an_import_of_the_new_level_can_bring_a_status_and_it_brings_no_place_in_a_lane()
    {
        var failing = MessageTo("a").Reminder with { Status = new() { Failures = 1 } };
        var paced = failing with { Status = failing.Status with { Step = LaneStep.Running, Lane = "l" } };
        var bytes = ImportOf(failing).Encode();
        Assert.Null(_target.Machine.Validate(bytes));

        bytes[1] = 2;

        Assert.NotNull(_target.Machine.Validate(bytes));
        Assert.Throws<InvalidDataException>(() => ImportOf(paced).Encode());

        static ImportReminders ImportOf(StoredReminder message) =>
            new(ReminderEdit.Encode([new(ReminderAction.Import, message)]));
    }

    public void Dispose()
    {
        _source.Dispose();
        _target.Dispose();
        _folder.Dispose();
    }

    private static ReminderEdit MessageTo(string id) =>
        Due($"order/{id}", MessageKeys.OfAggregate("shop", 1, 0), DateTimeOffset.UnixEpoch);
}
