using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Wire;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Tool;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class EraseVerbTests : Copying.Moving
{
    [Fact]
    public async Task An_erase_asks_for_the_entity_that_has_reminders_and_then_removes_them()
    {
        await using (var application = Raft())
        {
            await application.WriteAsync("user-42", "profile");
            var reminder = Due("users/42", "fee", DateTimeOffset.UnixEpoch);
            await application.Client.ExecuteAsync(Change(reminder).Encode());
        }

        var tool = JournalTool.Patient("--data", Folder["raft"]);
        await tool.FailsAsync(2, "invalid --recipient", "erase", "user-42", "--recipient", "users/");
        await tool.FailsAsync(1, "'users/42' has reminders", "erase", "user-42");

        Assert.Equal(
            ["""{"persistenceId":"user-42","erased":true}"""],
            await tool.LinesAsync("erase", "user-42", "--recipient", "users/42", "--json"));
        Assert.Empty(await tool.LinesAsync("reminders"));
        Assert.Equal(
            ["The id 'user-42' was erased before. Any later messages to it stay: see 'messages list'."],
            await tool.LinesAsync("erase", "user-42"));
    }

    [Fact]
    public async Task A_mistyped_id_fails_while_a_projection_has_yet_to_hear_of_another_erase()
    {
        await using (var application = Raft())
        {
            await application.WriteAsync("customer-7", "profile");
            var sales = new RegisterProjection(DirectJournal.Name("sales"), default, Workers: 1);
            await application.Client.ExecuteAsync(new AdoptCatalog().Encode());
            await application.Client.ExecuteAsync(sales.Encode());
        }

        var tool = JournalTool.Patient("--data", Folder["raft"]);
        await tool.LinesAsync("erase", "customer-7");

        await tool.FailsAsync(1, "has no id 'custmer-8'", "erase", "custmer-8");
    }

    [Fact]
    public async Task Only_force_drops_a_message_to_an_aggregate_and_its_sent_one_survives_an_export()
    {
        await using (var application = Raft())
        {
            var entry = CatalogValues.EntryOf("aggregate/w/0", new { IdPrefix = "w-", Region = "purse" });
            await application.Client.ExecuteAsync(new ChangeCatalog(CatalogEntry.Encode([entry])).Encode());
            await application.Client.ExecuteAsync(Send("w-ann", to: "purse/bob"));
            await application.Client.ExecuteAsync(Send("w-cy", to: "purse/ann"));
            await application.Client.ExecuteAsync(new DeleteEvents(DirectJournal.Name("w-cy"), 1).Encode());
        }

        var tool = JournalTool.Patient("--data", Folder["raft"]);
        await tool.FailsAsync(1, "'$from/w-cy/1' to 'purse/ann' has not arrived", "erase", "w-ann");
        var (status, _, error) = await tool.RunAsync("erase", "--force", "w-ann");
        Assert.Equal(0, status);
        Assert.Contains("Dropped 1 pending message", error, StringComparison.Ordinal);

        var copy = JournalTool.Patient("--data", Folder["copy"]);
        await tool.LinesAsync("export", Folder["export"]);
        await copy.LinesAsync("import", Folder["export"]);

        Assert.Matches("purse/bob.*w-ann", Assert.Single(await copy.LinesAsync("messages", "list")));
        Assert.Equal(["w-cy"], await copy.LinesAsync("ids"));
    }

    private static byte[] Send(string id, string to) =>
        With(DirectJournal.WriteOf(id, 0, (1, 0, [])), Due(to, $"$from/{id}/1", DateTimeOffset.UnixEpoch))
            .Encode();
}
