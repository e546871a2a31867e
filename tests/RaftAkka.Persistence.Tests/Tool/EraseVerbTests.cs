using RaftAkka.Persistence.Wire;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Tool;

/// <summary>The tool can ask no entity for its id, so it cancels only what it is told.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EraseVerbTests : Copying.Moving
{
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
}
