using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Moving;

namespace RaftAkka.Persistence.Tests.Copying;

public sealed class HeaderCopyTests : Moving
{
    private static readonly RawEvent Signed =
        new(1, "a", 1, DateTime.UnixEpoch, "w", [], "", 1, "", "\"pear\""u8.ToArray())
        {
            Headers = new() { ["user"] = "u-1" },
        };

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task Only_an_import_with_headers_is_their_first_use(bool hasHeaders)
    {
        using var journal = new DirectJournal();
        var stored = hasHeaders ? Signed : Signed with { Headers = new() };

        Import(stored, new RaftRecords(journal.Client));

        Assert.Equal(hasHeaders, await journal.Client.QueryAsync(new ReadUseOfHeaders(), default));
        Assert.Equal(stored.ToJson(), new RaftRecords(journal.Client).Export().First().ToJson());
    }

    [Fact]
    public void Older_servers_refuse_an_import_with_headers_before_it_stores_anything()
    {
        using var journal = new DirectJournal { LevelOfMembers = 5 };

        Assert.Throws<CommandNotAppliedException>(() => Import(Signed, new RaftRecords(journal.Client)));

        Assert.Empty(journal.Dump());
    }

    [Fact]
    public void An_import_refuses_headers_beyond_their_limit()
    {
        using var journal = new DirectJournal();
        var large = Signed with { Headers = new() { ["user"] = new string('x', 1021) } };

        var failure = Assert.Throws<InvalidOperationException>(() => Import(large, new(journal.Client)));

        Assert.Matches("1025 bytes.*Nothing was copied", failure.Message);
    }

    [Fact]
    [Needs(Need.RealTime)]
    public async Task A_copy_to_SQL_drops_the_headers_only_if_it_is_told_to()
    {
        await using (var source = Raft())
            await JournalCopy.Start(
                () => Import(Signed, JournalImport.Open(source.System, RaftPersistence.JournalPluginId)));
        await using var copier = Sql();

        await AssertRefusedAsync(
            "no column for the headers of event 1",
            new JournalExport(copier.System).ToSqlAsync(SqlJournal, SqlSnapshots));
        await new JournalExport(copier.System) { DropMetadata = true }.ToSqlAsync(SqlJournal, SqlSnapshots);

        Assert.Equal(["pear"], await copier.RecoverAsync("a"));
    }

    private static JournalImportResult Import(RawEvent stored, RaftRecords target) =>
        JournalImport.Copy([stored, new RawLastOffset(1), new RawId("a", 1)], target, default);
}
