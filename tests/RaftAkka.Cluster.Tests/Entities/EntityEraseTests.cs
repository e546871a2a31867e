using Akka.Actor;
using RaftAkka.Persistence;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>How an erase meets the snapshots and the messages of entities.</summary>
[Collection(nameof(Notepads))]
public sealed class EntityEraseTests(Notepads notepads)
{
    [Fact]
    public async Task An_erased_entity_recovers_only_what_it_has_stored_since()
    {
        for (var number = 1; number <= 11; number++) await notepads.NoteAsync("reborn", "old");

        await EraseAsync("reborn");
        for (var number = 1; number <= 6; number++) await notepads.NoteAsync("reborn", $"{number}");
        notepads.Passivate("reborn");

        Assert.Equal("1 2 3 4 5 6", await notepads.ReadAsync("reborn"));
    }

    [Theory, Needs(Need.RealTime)]
    [InlineData("sender"), InlineData("recipient")]
    public async Task An_erase_of_either_entity_drops_a_message_that_is_on_its_way(string erased)
    {
        var (sender, recipient) = ($"{erased}-sender", $"{erased}-recipient");
        await notepads.NoteAsync(recipient, "own");
        var held = await notepads.HoldBackAsync(recipient, new Notepad.Pass(sender, recipient, ["secret"]));

        await EraseAsync($"{erased}-{erased}");
        notepads.Region.Tell(Assert.Single(held));
        await notepads.AskAsync(new Notepad.Pass(sender, recipient, ["new"]));
        await notepads.RunRemindersAsync();

        Assert.Equal(erased == "sender" ? "own new" : "new", await notepads.ReadAsync(recipient));
    }

    private Task<bool> EraseAsync(string id) => RaftPersistence.Get(notepads.Sys).EraseAsync($"notepad-{id}");
}
