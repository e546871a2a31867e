using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Tests.Tool;
using RaftAkka.Persistence.Wire;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Copying;

[Needs(Need.RealTime)]
public sealed class ReminderCopyTests : Moving
{
    private static readonly DateTimeOffset Past = new(2001, 2, 3, 4, 5, 6, TimeSpan.Zero);

    [Fact]
    [Needs(Need.Sockets)]
    public async Task A_file_keeps_reminders_with_their_attempts_and_writers_and_the_tool_lists_them()
    {
        string[] lines;
        await using (var source = Raft())
        {
            await RemindAsync(source.Client);
            for (var part = 0; part < 2; part++)
            {
                var edits = Enumerable.Range(0, 600).Select(key => Due($"many/{part}", $"{key}", Past));
                await source.Client.ExecuteAsync(Change([.. edits]).Encode());
            }

            await File.WriteAllLinesAsync(Folder["export"], lines = await LinesAsync(source));
        }

        await using (var target = Raft("target"))
        {
            await JournalImport.FromFileAsync(target.System, Folder["export"]);
            Assert.Equal(lines, await LinesAsync(target));
        }

        var tool = JournalTool.Patient("--data", Folder["target"]);
        Assert.Equal(
            ["orders/1\tk\t2001-02-03T04:05:06.0000000Z\t01:00:00\t1\t\tA"],
            await tool.LinesAsync("reminders", "orders/1"));
        Assert.Equal(2, (await tool.LinesAsync("reminders", "orders/")).Length);
        Assert.Equal(
            lines.Where(line => line.Contains("\"reminder\"", StringComparison.Ordinal)),
            await tool.LinesAsync("reminders", "--json"));
        await tool.LinesAsync("erase", "id");
        Assert.Empty(await tool.LinesAsync("reminders", "orders/"));
    }

    [Fact]
    public async Task A_copy_to_SQL_is_refused_unless_it_may_drop_the_reminders()
    {
        await using var copier = Sql();
        await RemindAsync(RaftPersistence.Get(copier.System).GetClient());

        var export = new JournalExport(copier.System) { DropMetadata = true };
        await AssertRefusedAsync("DropReminders", export.ToSqlAsync(SqlJournal, SqlSnapshots));

        export = new JournalExport(copier.System) { DropReminders = true };
        Assert.Equal(1, (await export.ToSqlAsync(SqlJournal, SqlSnapshots)).Events);
    }

    [Fact]
    [Needs(Need.Sockets)]
    public async Task The_state_of_projections_passes_through_a_file_but_not_into_SQL()
    {
        await using (var copier = Sql())
        {
            var client = RaftPersistence.Get(copier.System).GetClient();
            await RemindAsync(client);
            foreach (var command in ProjectionVerbsTests.SkipTheFirstEvent())
                await client.ExecuteAsync(command);
            var export = new JournalExport(copier.System) { DropReminders = true };
            await AssertRefusedAsync("DropProjections", export.ToSqlAsync(SqlJournal, SqlSnapshots));
            await export.ToFileAsync(Folder["export"]);
        }

        var tool = JournalTool.Patient("--data", Folder["target"]);
        await tool.LinesAsync("import", Folder["export"]);
        Assert.Equal(["tea\t2.50"], await tool.LinesAsync("projections", "totals", "sales"));
    }

    private static async Task RemindAsync(RaftAkka.Client.RaftClient client)
    {
        using Packer content = new(), events = new();
        content.Number(1).Number(Past.Ticks).Text("w").Text("").Number(1).Text("");
        EventFields.Write(events, 1, [], content.Written);
        var write = new WriteEvents("id"u8.ToArray(), Known: 0, events.ToArray());
        var edit = Due("orders/1", "k", Past);
        var repeating = edit.Reminder with { Token = long.MaxValue, Interval = TimeSpan.TicksPerHour };
        await client.ExecuteAsync(
            With(write, edit with { Reminder = repeating }, Due("orders/10", "k", Past)).Encode());
        await client.ExecuteAsync(Claim("orders/", Past).Encode());
    }
}
