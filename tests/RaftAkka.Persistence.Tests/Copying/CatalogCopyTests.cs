using System.Text;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Tests.Machine;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Tests.Copying;

public sealed class CatalogCopyTests : IDisposable
{
    private static readonly string[] Recorded = ["shape/b 1 0 \"first\"", "shape/a 3 1 \"second\""];

    private readonly TempFolder _folder = new();
    private readonly DirectJournal _source = new();
    private readonly DirectJournal _target = new();

    [Fact]
    public async Task An_export_and_an_import_keep_the_entries_with_their_order_and_offsets_but_not_the_scan()
    {
        await FillAsync(_source.Client);

        Import(Export());

        Assert.Equal(Recorded, await EntriesAsync(_target.Client));
        Assert.Equal(1, (await _target.Client.ReadCatalogAsync(default))!.UnlistedThrough);

        await PutAsync(_target.Client, "shape/0", "third");
        Assert.StartsWith("shape/0", (await EntriesAsync(_target.Client))[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_import_replaces_what_an_instance_has_recorded_in_the_target_and_can_be_repeated()
    {
        await FillAsync(_source.Client);
        await PutAsync(_target.Client, "own", "goes");
        await PutAsync(_target.Client, "shape/a", "goes");
        var path = Export();

        Import(path);
        Import(path);

        var entries = await EntriesAsync(_target.Client);
        Assert.Equal(Recorded, entries);
    }

    [Fact]
    public async Task Instances_that_change_either_catalog_meanwhile_fail_no_copy()
    {
        await FillAsync(_source.Client);
        foreach (var journal in (DirectJournal[])[_source, _target])
            journal.BeforeQuery = () => journal.Apply(
                new ChangeCatalog(CatalogEntry.Encode([CatalogValues.EntryOf("builds", journal.Queries)])));

        Import(Export());

        Assert.Subset((await EntriesAsync(_target.Client)).ToHashSet(), Recorded.ToHashSet());
    }

    [Fact]
    public async Task An_export_without_a_catalog_keeps_its_version_and_needs_no_new_level()
    {
        await WriteEventAsync(_source.Client);
        _target.LevelOfMembers = 6;
        var path = Export();

        Import(path);

        Assert.Contains("\"version\":1", File.ReadLines(path).First(), StringComparison.Ordinal);
        Assert.Null(await _target.Client.ReadCatalogAsync(default));
    }

    [Fact]
    public async Task A_target_that_holds_the_level_back_refuses_a_catalog_before_it_stores_anything()
    {
        await FillAsync(_source.Client);
        _target.LevelOfMembers = 6;

        Assert.Throws<CommandNotAppliedException>(() => Import(Export()));

        Assert.Empty(_target.Dump());
    }

    [Theory]
    [InlineData("", 1), InlineData("a", -1), InlineData("a", long.MaxValue)]
    public void An_invalid_entry_is_refused_before_anything_is_stored(string name, long revision)
    {
        RawRecord[] records = [new RawLastOffset(0), new RawCatalogEntry(name, revision, 0, "{}")];

        Assert.Throws<InvalidOperationException>(
            () => JournalImport.Copy(records, new RaftRecords(_target.Client), default));

        Assert.Empty(_target.Dump());
    }

    [Fact]
    public async Task A_restore_has_the_catalog_of_its_backup()
    {
        using var journal = new RecoverableJournal();
        await FillAsync(journal.Client);
        var (backup, before) = (journal.Backup(), await EntriesAsync(journal.Client));
        await PutAsync(journal.Client, "shape/c", "lost");

        journal.Restore(backup, clock: 1_000_000);

        Assert.Equal(before, await EntriesAsync(journal.Client));
    }

    public void Dispose()
    {
        _source.Dispose();
        _target.Dispose();
        _folder.Dispose();
    }

    private static async Task FillAsync(JournalClient journal)
    {
        await PutAsync(journal, "shape/b", "first");
        await WriteEventAsync(journal);
        await PutAsync(journal, "shape/a", "second");
        await PutAsync(journal, ClassScan.Name, "finished");
    }

    private static Task<JournalImportResult> WriteEventAsync(JournalClient journal) => JournalCopy.Start(
        () => JournalImport.Copy(
            [
                new RawEvent(1, "a", 1, DateTime.UnixEpoch, "w", [], "", 1, "", [.. "\"pear\""u8]),
                new RawLastOffset(1), new RawId("a", 1),
            ],
            new RaftRecords(journal), default));

    private static Task<bool> PutAsync(JournalClient journal, string name, string value) =>
        journal.TryChangeCatalogAsync(revision: null, [CatalogValues.EntryOf(name, value)], default);

    private static async Task<List<string>> EntriesAsync(JournalClient journal) =>
    [
        .. from entry in (await journal.ReadCatalogAsync(default))!.Under("")
           select $"{entry.Name} {entry.Revision} {entry.Offset} {Encoding.UTF8.GetString(entry.Value.Span)}",
    ];

    private string Export()
    {
        using var file = new ExportFile(_folder["export.jsonl"]);
        JournalImport.Copy(new RaftRecords(_source.Client).Export(), file, default);
        return _folder["export.jsonl"];
    }

    private void Import(string path) =>
        JournalImport.Copy(ExportFile.Read(path), new RaftRecords(_target.Client), default);
}
