using Akka.Persistence.Query;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Events;

namespace RaftAkka.Persistence.Tests.Copying;

[Needs(Need.RealTime)]
public sealed class CommandIdCopyTests : Moving
{
    [Fact]
    public async Task A_file_keeps_the_ids_which_neither_actors_nor_queries_see()
    {
        await using (var source = Raft())
        {
            await source.WriteAsync("a", "plain");
            await EntityWrites.StoreAsync(source.System, "a", known: 1, "c", "once");
            Assert.Equal(["plain", "once"], await source.RecoverAsync("a"));
            await new JournalExport(source.System).ToFileAsync(Folder["export"]);

            await source.WriteAsync("a", new Diary.Forget(2));
            Assert.EndsWith("\"version\":1}", (await LinesAsync(source))[0], StringComparison.Ordinal);
        }

        await using var target = Raft("target");
        await JournalImport.FromFileAsync(target.System, Folder["export"]);

        var lines = await LinesAsync(target);
        Assert.EndsWith("\"version\":2}", lines[0], StringComparison.Ordinal);
        Assert.EndsWith(",\"commandId\":\"c\"}", lines[2], StringComparison.Ordinal);
        Assert.IsType<CommandAlreadyStored>(
            await EntityWrites.StoreAsync(target.System, "a", known: 2, "c", "again"));
        var events = await target.AllAsync(target.Queries.CurrentAllEvents(Offset.NoOffset()));
        Assert.Equal(["plain", "once"], events.Select(found => found.Event));
        Assert.Empty(events[1].Tags);
    }

    [Fact]
    public async Task A_copy_to_SQL_drops_the_ids_only_when_it_is_told_to()
    {
        await using (var source = Raft())
            await EntityWrites.StoreAsync(source.System, "a", known: 0, "c", "once");
        await using var copier = Sql();

        await AssertRefusedAsync(
            "idempotency keys", new JournalExport(copier.System).ToSqlAsync(SqlJournal, SqlSnapshots));

        await new JournalExport(copier.System) { DropMetadata = true }.ToSqlAsync(SqlJournal, SqlSnapshots);
        Assert.Equal(["once"], await copier.RecoverAsync("a"));
    }
}
