using Akka.Actor;
using Akka.Event;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Wire;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Tool;

/// <summary>The tool can ask no entity for its id, so it cancels only what it is told.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EraseVerbTests : Copying.Moving
{
    private const string Dropped =
        "The erase of 'wallet-ann' drops 1 pending message: '$from/wallet-ann/1' to 'wallet/bob'.";

    private static readonly byte[] WriteWithMessage = With(
        DirectJournal.WriteOf("wallet-ann", 0, (1, 0, [])),
        Due("wallet/bob", "$from/wallet-ann/1", DateTimeOffset.UnixEpoch)).Encode();

    [Fact]
    public async Task An_erase_names_the_reminders_that_it_keeps_and_cancels_those_of_a_named_recipient()
    {
        await using (var application = Raft())
        {
            await application.WriteAsync("user-42", "profile");
            var reminders = "abcdefg".Select(key => Due("users/42", $"{key}", DateTimeOffset.UnixEpoch));
            await application.Client.ExecuteAsync(Change([.. reminders]).Encode());
        }

        var tool = new JournalTool("--data", Folder["raft"]);
        await tool.FailsAsync(2, "invalid --recipient", "erase", "user-42", "--recipient", "users/");

        var (status, output, error) = await tool.RunAsync("erase", "user-42", "--json");
        Assert.Equal((0, """{"persistenceId":"user-42","erased":true}"""), (status, output.Trim()));
        Assert.Contains("'a', 'b', 'c', 'd', 'e' and 2 more of 'users/42'", error, StringComparison.Ordinal);
        Assert.Contains("run 'reminders cancel users/42'", error, StringComparison.Ordinal);

        // The id is gone already.
        await tool.FailsAsync(
            1, "Canceled 7 reminders of 'users/42'.", "erase", "user-42", "--recipient", "users/42");
        Assert.Empty(await tool.LinesAsync("reminders"));
    }

    [Fact]
    public async Task An_erase_warns_of_the_messages_that_it_drops()
    {
        await using (var application = Raft())
            await application.Client.ExecuteAsync(WriteWithMessage);
        var tool = JournalTool.Patient("--data", Folder["raft"]);

        var (status, output, error) = await tool.RunAsync("erase", "wallet-ann");

        Assert.Equal((0, "Erased 'wallet-ann'. Run 'purge' to clear the disks.\n"), (status, output));
        Assert.Contains($"warning: {Dropped}", error, StringComparison.Ordinal);
        Assert.Empty(await tool.LinesAsync("reminders"));
    }

    [Fact]
    public async Task An_application_without_the_class_of_the_sender_logs_the_same_warning()
    {
        await using var application = DiaryApplication.Start(
            DiaryApplication.At(Folder["raft"]), more: "akka.loglevel = WARNING");
        await application.Client.ExecuteAsync(WriteWithMessage);
        using var log = Inbox.Create(application.System);
        application.System.EventStream.Subscribe(log.Receiver, typeof(Warning));

        Assert.True(await RaftPersistence.Get(application.System).EraseAsync("wallet-ann"));

        Assert.NotNull(log.ReceiveWhere(
            one => $"{((Warning)one).Message}".Contains(Dropped, StringComparison.Ordinal), Patience.Limit));
    }
}
