using Akka.Persistence.Query;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Query;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Tests.Plugins;

namespace RaftAkka.Persistence.Tests.Copying;

[Needs(Need.RealTime)]
public sealed class SqlImportTests : Moving
{
    private const string Csv = "tag-write-mode = Csv, tag-read-mode = Csv";
    private const string Classic = $"table-mapping = sqlite, delete-compatibility-mode = on, {Csv}";

    [Theory]
    [InlineData("")]
    [InlineData(Csv)]
    [InlineData(Classic)]
    public async Task Actors_and_projections_continue_after_the_copy(string settings)
    {
        EventEnvelope[] before;
        await using (var old = Sql(settings))
        {
            await FillAsync(old);
            before = await old.AllAsync(SqlQueries(old).CurrentAllEvents(Offset.NoOffset()));
            Assert.Equal(new JournalImportResult(4, 3, 4), await ImportAsync(old));
        }

        await using var moved = Raft();

        var after = await moved.AllAsync(moved.Queries.CurrentAllEvents());
        Assert.Equal(before.Select(Facts), after.Select(Facts));
        await AssertFilledAsync(moved);
        var red = await moved.AllAsync(moved.Queries.CurrentEventsByTag("red"));
        Assert.Equal([1, 3, 8], red.Select(found => ((Sequence)found.Offset).Value));
    }

    [Fact]
    public async Task Bytes_that_no_serializer_reads_arrive_unchanged()
    {
        await using var old = Sql(Adapters);
        await old.WriteAsync("a", 1, new Diary.Save(1));
        Execute("""
            update journal set message = x'00ff01', identifier = -77, manifest = 'Retired',
                created = 10000001, writer_uuid = 'w';
            insert into tags (ordering_id, tag, persistence_id, sequence_nr) values (1, 'eu;shop', 'a', 1);
            update snapshot set snapshot = x'fe', serializer_id = 900, manifest = null, created = 20000002;
            """);

        await ImportAsync(old);

        Assert.Equal(
            [
                """{"type":"header","format":"raftakka-journal","version":1}""",
                """{"type":"event","offset":1,"persistenceId":"a","sequenceNr":1,"timestamp":"0001-01-01T"""
                    + """00:00:01.0000001Z","writer":"w","tags":["eu;shop"],"adapterManifest":"Retired","s"""
                    + """erializerId":-77,"manifest":"Retired","payload":"AP8B"}""",
                """{"type":"lastOffset","offset":1}""",
                """{"type":"id","persistenceId":"a","highestSequenceNr":1}""",
                """{"type":"snapshot","persistenceId":"a","sequenceNr":1,"timestamp":"0001-01-01T00:00:02."""
                    + """0000002","serializerId":900,"manifest":"","payload":"/g=="}""",
            ],
            (await LinesAsync(old))[..^1]);
    }

    [Fact]
    public async Task Swapped_events_keep_both_orders_and_removed_rows_keep_their_offsets()
    {
        await using (var old = Sql())
        {
            await old.WriteAsync("a", "one", "two", "three");
            await old.WriteAsync("removed", "four");
            Execute("""
                update journal set sequence_number = 9 - sequence_number where persistence_id = 'a';
                delete from journal where persistence_id = 'removed';
                """);
            await ImportAsync(old);
        }

        await using var moved = Raft();

        Assert.Equal(["three", "two", "one"], await moved.RecoverAsync("a"));
        Assert.Equal(9L, await moved.WriteAsync("a", "new"));
        Assert.Equal(
            [(1, 8), (2, 7), (3, 6), (5, 9)],
            (await moved.AllAsync(moved.Queries.CurrentAllEvents()))
                .Select(found => (((Sequence)found.Offset).Value, found.SequenceNr)));
    }

    [Fact]
    public async Task Tags_from_an_earlier_tag_mode_are_copied()
    {
        await using (var old = Sql(Csv)) await old.WriteAsync("a", Tag("one", "red"));
        await using var copier = Sql();

        await ImportAsync(copier);

        Assert.Single(await copier.AllAsync(copier.Queries.CurrentEventsByTag("red")));
    }

    [Theory]
    [InlineData("update journal set identifier = null where ordering = 5", "`identifier` = ID where")]
    [InlineData("update snapshot set serializer_id = null", "`serializer_id` = ID where")]
    [InlineData("update journal set message = 'text' where ordering = 5", "Row 3 of \"a\"")]
    [InlineData("update journal set created = -1 where ordering = 5", "ticks")]
    [InlineData("update journal set message = zeroblob(3000000) where ordering = 5", "event 3 of \"a\"")]
    [InlineData("update journal set ordering = 9007199254740992 where ordering = 5", "2^53")]
    public async Task A_row_that_cannot_be_copied_stops_it_before_it_writes(string change, string reason)
    {
        await using var old = Sql();
        await FillAsync(old);
        Execute(change);

        var refusal = await AssertRefusedAsync(reason, ImportAsync(old));

        Assert.EndsWith("Nothing was copied.", refusal, StringComparison.Ordinal);
        Assert.Empty(await old.AllAsync(old.Queries.CurrentPersistenceIds()));
    }

    [Fact]
    public async Task A_table_without_a_counter_needs_the_last_offset()
    {
        await using var old = Sql(Classic);
        await FillAsync(old);
        Execute("delete from event_journal where is_deleted; delete from sqlite_sequence");

        await AssertRefusedAsync("Set LastOffset", ImportAsync(old));
        await new JournalImport(SqlQueries(old), SqlJournal, null) { LastOffset = 50 }.RunAsync(old.System);

        var lines = await LinesAsync(old);
        Assert.Contains("""{"type":"lastOffset","offset":50}""", lines);
        Assert.Contains("""{"type":"id","persistenceId":"emptied","highestSequenceNr":2}""", lines);
    }

    [Fact]
    public async Task A_second_run_adds_what_is_new_and_refuses_other_changes()
    {
        await using var old = Sql();
        await FillAsync(old);
        await ImportAsync(old);

        await old.WriteAsync("b", "bus", new Diary.Save("later"));
        Assert.Equal(new JournalImportResult(1, 3, 1), await ImportAsync(old));
        Assert.Equal(new JournalImportResult(0, 3, 0), await ImportAsync(old));

        await old.WriteAsync("a", new Diary.Forget(1));
        await AssertRefusedAsync("event 1 of \"a\"", ImportAsync(old));
    }

    [Theory]
    [InlineData("a", false)]
    [InlineData("other", false)]
    [InlineData("a", true)]
    public async Task A_target_with_events_of_its_own_is_refused_and_stays_usable(string id, bool deletes)
    {
        await using (var early = Raft()) await early.WriteAsync(id, "own", new Diary.Forget(deletes ? 1 : 0));
        await using (var old = Sql())
        {
            await FillAsync(old);
            await AssertRefusedAsync("not from the source", ImportAsync(old));
        }

        await using var own = Raft();
        Assert.Equal(2L, await own.WriteAsync(id, "next"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Data_options_replace_the_connection_string(bool areForEachSection)
    {
        await using (var old = Sql()) await old.WriteAsync("a", "one", new Diary.Save(1));
        var options = new LinqToDB.DataOptions(new(ProviderName: "SQLite.MS", ConnectionString: Address()));
        var each = new MultiDataOptionsSetup();
        foreach (var id in new[] { SqlJournal, SqlSnapshots, SqlReadJournal.Identifier })
            each.AddDataOptions(id, options);
        await using var copier =
            Sql(name: "unused.db", options: areForEachSection ? each : new DataOptionsSetup(options));

        Assert.Equal(new JournalImportResult(1, 1, 1), await ImportAsync(copier));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task An_optional_snapshot_is_still_needed_for_events_that_the_source_deleted(long deletedTo)
    {
        await using (var old = Sql())
        {
            await old.WriteAsync("whole", "one", new Diary.Save(1));
            await old.WriteAsync("id", "one", "two", new Diary.Save(1), new Diary.Forget(deletedTo));
            Execute("update snapshot set serializer_id = 900");
            await ImportAsync(old);
        }

        await using var moved = DiaryApplication.Start(
            DiaryApplication.At(Folder["raft"]),
            "akka.persistence.snapshot-store.raft.snapshot-is-optional = on");

        Assert.Equal(["one"], await moved.RecoverAsync("whole"));
        var failure = await EmbeddedJournalTests.RecoveryFailureAsync(moved);
        Assert.Contains($"deleted up to {deletedTo}", failure.Message, StringComparison.Ordinal);
    }
}
