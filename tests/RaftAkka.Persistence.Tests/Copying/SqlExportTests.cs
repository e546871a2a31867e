using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Moving;

namespace RaftAkka.Persistence.Tests.Copying;

[Needs(Need.RealTime)]
public sealed class SqlExportTests : Moving
{
    private const string Csv = "tag-write-mode = Csv, tag-read-mode = Csv";

    [Theory]
    [InlineData("")]
    [InlineData(Csv)]
    [InlineData("tag-write-mode = Both")]
    public async Task The_SQL_plugin_recovers_queries_and_writes_on(string settings)
    {
        EventEnvelope[] before;
        await using (var ours = Raft())
        {
            await FillAsync(ours);
            before = await ours.AllAsync(ours.Queries.CurrentAllEvents());
        }

        await using (var copier = Sql(settings))
        {
            Assert.Equal(new JournalImportResult(4, 3, 4), await ExportAsync(copier));
            Assert.Equal(new JournalImportResult(0, 3, 0), await ExportAsync(copier));
        }

        await using var back = Sql(settings);
        var after = await back.AllAsync(SqlQueries(back).CurrentAllEvents(Offset.NoOffset()));
        Assert.Equal(before.Select(Facts), after.Select(Facts));
        await AssertFilledAsync(back);
        var red = await back.AllAsync(SqlQueries(back).EventsByTag("red", Offset.NoOffset()).Take(3));
        Assert.Equal([1, 3, 8], red.Select(found => ((Sequence)found.Offset).Value));
    }

    [Fact]
    public async Task A_round_trip_changes_nothing()
    {
        string[] first;
        await using (var old = Sql())
        {
            await FillAsync(old);
            await ImportAsync(old);
            first = await LinesAsync(old);
        }

        await using (var copier = Sql(name: "back.db")) await ExportAsync(copier);
        Directory.Delete(Folder["raft"], recursive: true);
        await using var again = Sql(name: "back.db");
        await ImportAsync(again);

        Assert.Equal(first[..^1].Order(), (await LinesAsync(again))[..^1].Order());
    }

    [Fact]
    public async Task What_the_tables_cannot_hold_is_refused()
    {
        await using (var ours = Raft(more: Adapters)) await ours.WriteAsync("a", "plum", Tag(1, "eu;shop"));

        await using (var csv = Sql(Csv, "csv.db"))
            await AssertRefusedAsync("tag-separator", ExportAsync(csv, drops: true));
        await using var copier = Sql();
        await AssertRefusedAsync("DropMetadata", ExportAsync(copier));
        Assert.Equal(2, (await ExportAsync(copier, drops: true)).Events);
    }

    [Fact]
    public async Task A_gap_is_only_dropped_on_request()
    {
        const long Resumed = 1L << 51;
        await using (var ours = Raft())
        {
            RawRecord[] restored = [new RawGap(0, Resumed), new RawLastOffset(Resumed)];
            var target = JournalImport.Open(ours.System, RaftPersistence.JournalPluginId);
            await JournalCopy.Start(() => JournalImport.Copy(restored, target, default));
            await ours.WriteAsync("a", "one");
        }

        await using var back = Sql();
        await AssertRefusedAsync("lost events after offset 0", ExportAsync(back));
        await ExportAsync(back, drops: true);

        Assert.Equal(2L, await back.WriteAsync("a", "two"));
        Assert.Equal(["one", "two"], await back.RecoverAsync("a"));
    }

    [Fact]
    public async Task A_database_that_changes_a_value_keeps_nothing()
    {
        await using (var ours = Raft()) await FillAsync(ours);
        await using var copier = Sql();
        await copier.RecoverAsync("a");
        Execute("create trigger cut after insert on tags begin update tags set tag = substr(tag, 1, 3); end");

        await AssertRefusedAsync("event 1 of \"a\"", ExportAsync(copier));
        Assert.Empty(await copier.RecoverAsync("a"));
    }

    [Fact]
    public async Task Tables_with_other_events_are_refused_and_emptied_ones_are_not()
    {
        await using (var ours = Raft()) await FillAsync(ours);
        await using var copier = Sql();
        await copier.WriteAsync("other", "own", new Diary.Save(1));

        await AssertRefusedAsync("not from the source", ExportAsync(copier));
        Execute("delete from journal; delete from snapshot");
        Assert.Equal(4, (await ExportAsync(copier)).Events);
    }

    private static Task<JournalImportResult> ExportAsync(DiaryApplication copier, bool drops = false) =>
        new JournalExport(copier.System) { DropMetadata = drops }.ToSqlAsync(SqlJournal, SqlSnapshots);
}
