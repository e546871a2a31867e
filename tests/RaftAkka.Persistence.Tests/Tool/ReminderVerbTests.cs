using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Wire;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Tool;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class ReminderVerbTests : Copying.Moving
{
    [Fact]
    public async Task The_tool_cancels_one_reminder_or_those_of_a_key_a_recipient_or_a_shard_type()
    {
        string[] entities = [.. Enumerable.Range(0, 600).Select(id => $"orders/{id} expiry")];
        var tool = await StoreAsync([
            .. entities, "orders/1 a", "orders/1 ab", "orders/1 b", "orders/10 a", "orders a", "orders2/1 a",
        ]);

        Assert.Equal(["Canceled 1 reminder."], await tool.LinesAsync("reminders", "cancel", "orders/1", "a"));
        Assert.Equal(["Canceled 3 reminders."], await tool.LinesAsync("reminders", "cancel", "orders/1"));
        Assert.Equal(
            ["""{"canceled":599}"""],
            await tool.LinesAsync("reminders", "--json", "cancel", "orders/", "expiry"));
        Assert.Equal(["Canceled 1 reminder."], await tool.LinesAsync("reminders", "cancel", "orders/"));

        Assert.Equal(["orders2/1", "orders"], await RecipientsAsync(tool));
    }

    [Fact]
    public async Task A_mistake_cancels_nothing_and_a_missing_slash_is_named()
    {
        var tool = await StoreAsync(["orders/1 a"]);

        await tool.FailsAsync(0, "write 'orders/'", "reminders", "orders");
        await tool.FailsAsync(1, "write 'orders/'", "reminders", "cancel", "orders");
        await tool.FailsAsync(1, @"with the key 'b\n'", "reminders", "cancel", "orders/1", "b\n");
        await tool.FailsAsync(0, "RECIPIENT [KEY]", "reminders", "cancel");   // It is also a recipient.
        await tool.FailsAsync(2, "RECIPIENT [KEY]", "reminders", "cancle", "orders/");
        await tool.FailsAsync(2, "is empty", "reminders", "cancel", "");
        await tool.FailsAsync(2, "--limit", "reminders", "cancel", "orders/", "--limit", "1");
        await tool.FailsAsync(2, "without a key", "reminders", "cancel", "orders/1", "a", "--messages");
        await tool.FailsAsync(2, "not for lists", "reminders", "orders/1", "--messages");

        Assert.Equal(["orders/1"], await RecipientsAsync(tool));
    }

    [Fact]
    public async Task An_actor_may_have_the_name_cancel()
    {
        var tool = await StoreAsync(["cancel a"]);

        Assert.StartsWith(
            "cancel\ta\t", Assert.Single(await tool.LinesAsync("reminders", "cancel")),
            StringComparison.Ordinal);
        Assert.Equal(["Canceled 1 reminder."], await tool.LinesAsync("reminders", "cancel", "cancel"));
    }

    [Fact]
    public async Task A_cancel_spares_the_messages_unless_it_has_their_key_or_the_flag()
    {
        var tool = await StoreAsync(["wallet/ann $from/a/1", "wallet/ann fee", "wallet/bob $from/a/2"]);

        Assert.Equal(["Canceled 1 reminder."], await tool.LinesAsync("reminders", "cancel", "wallet/"));
        Assert.Equal(["wallet/ann", "wallet/bob"], await RecipientsAsync(tool));
        await tool.FailsAsync(1, "pass --messages", "reminders", "cancel", "wallet/");

        Assert.Equal(
            ["Canceled 1 message."],
            await tool.LinesAsync("reminders", "cancel", "wallet/ann", "$from/a/1"));
        Assert.Equal(
            ["Canceled 1 reminder, including 1 message."],
            await tool.LinesAsync("reminders", "cancel", "wallet/", "--messages"));
        Assert.Empty(await RecipientsAsync(tool));
    }

    private static async Task<IEnumerable<string>> RecipientsAsync(JournalTool tool) =>
        (await tool.LinesAsync("reminders")).Select(line => line.Split('\t')[0]);

    // A name has the recipient, a space and the key.
    private async Task<JournalTool> StoreAsync(string[] names)
    {
        await using var application = Raft();
        await application.Client.ExecuteAsync(Change([
            .. from name in names
               let words = name.Split(' ')
               select Due(words[0], words[1], DateTimeOffset.UnixEpoch),
        ]).Encode());
        return JournalTool.Patient("--data", Folder["raft"]);
    }
}
