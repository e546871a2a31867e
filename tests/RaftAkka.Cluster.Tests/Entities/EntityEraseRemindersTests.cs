using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;

namespace RaftAkka.Cluster.Tests.Entities;

[Collection(nameof(Notepads))]
[Needs(Need.RealTime)]
public sealed class EntityEraseRemindersTests(Notepads notepads)
{
    [Fact]
    public async Task A_test_region_starts_an_entity_to_confirm_the_erased_id()
    {
        var (reminders, entity) = (RaftReminders.Get(notepads.Sys), Recipient.Entity(Notepad.Region, "idle"));
        var writer = notepads.Sys.ActorOf(Notepad.Create("idle"));
        await writer.AskEntityAsync<string>(new Notepad.Note("idle", "old"), Patience.Limit);
        await reminders.ScheduleAsync(entity, "greeting", "hello", TimeSpan.FromDays(1000));

        await RaftPersistence.Get(notepads.Sys).EraseAsync("notepad-idle");

        Assert.Null(await reminders.FindAsync(entity, "greeting"));
    }
}
