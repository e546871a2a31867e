using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Wire;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Tool;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class ReminderVerbTests : Copying.Moving
{
    private const string BothMessages =
        "2 pending messages: '$from/a/1' to 'wallet/ann', '$from/a/2' to 'wallet/bob'.";

    private static readonly string[] WithMessages =
        ["wallet/ann $from/a/1", "wallet/ann fee", "wallet/bob $from/a/2"];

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
        await tool.FailsAsync(2, "without a key", "reminders", "cancel", "orders/1", "a", "--keep-messages");
        await tool.FailsAsync(2, "not for lists", "reminders", "orders/1", "--keep-messages");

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

    [Theory]
    [InlineData(null, false, "", "Canceled 3 reminders, including 2 messages.")]
    [InlineData(null, true, "", "Canceled 3 reminders, including 2 messages.")]
    [InlineData("no\n", false, "--json", """{"canceled":3}""")]
    [InlineData("no\n", true, "--yes", "Canceled 3 reminders, including 2 messages.")]
    public async Task A_script_cancels_messages_unasked_and_is_told_which(
        string? typed, bool isTerminal, string flag, string result)
    {
        var listing = await StoreAsync(WithMessages);

        var (status, output, error) = await OnTerminal(typed, isTerminal).RunAsync(
            ["reminders", "cancel", "wallet/", .. flag.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal((0, $"{result}\n"), (status, output));
        Assert.Contains(BothMessages, error, StringComparison.Ordinal);
        Assert.Empty(await RecipientsAsync(listing));
    }

    [Theory]
    [InlineData("yes\n", 0, 0), InlineData("no\n", 2, 3), InlineData("\n", 2, 3), InlineData("", 2, 3)]
    public async Task On_a_terminal_messages_are_canceled_only_after_a_yes(string typed, int status, int left)
    {
        var listing = await StoreAsync(WithMessages);

        var run = await OnTerminal(typed).RunAsync("reminders", "cancel", "wallet/");

        Assert.Contains(BothMessages, run.Out, StringComparison.Ordinal);
        Assert.Equal((status, left), (run.Status, (await RecipientsAsync(listing)).Count()));
    }

    [Fact]
    public async Task Nobody_is_asked_about_timers_spared_messages_or_a_message_that_is_named_by_its_key()
    {
        var listing = await StoreAsync([.. WithMessages, "clock tick"]);
        var tool = OnTerminal("no\n");

        Assert.Equal(["Canceled 1 reminder."], await tool.LinesAsync("reminders", "cancel", "clock"));
        Assert.Equal(
            ["Canceled 1 reminder."],
            await tool.LinesAsync("reminders", "cancel", "wallet/", "--keep-messages"));
        Assert.Equal(
            ["Canceled 1 message."],
            await tool.LinesAsync("reminders", "cancel", "wallet/ann", "$from/a/1"));

        Assert.Equal(["wallet/bob"], await RecipientsAsync(listing));
    }

    private JournalTool OnTerminal(string? typed, bool isTerminal = true) =>
        new("--data", Folder["raft"]) { IsPatient = true, Typed = typed, IsTerminal = isTerminal };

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
