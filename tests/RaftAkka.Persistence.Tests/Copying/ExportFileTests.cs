using System.Security.Cryptography;
using System.Text;
using Akka.Persistence.Query;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;

namespace RaftAkka.Persistence.Tests.Copying;

[Needs(Need.RealTime)]
public sealed class ExportFileTests : Moving
{
    private string Export => Folder["export.jsonl"];

    [Fact]
    public async Task An_export_of_the_imported_journal_is_the_same_file()
    {
        await using (var old = Raft("old"))
        {
            await FillAsync(old);
            await old.WriteAsync(
                "größe \"\n😀", new byte[2_000_000], new Diary.Save(new byte[1_200_000]));
            await old.WriteAsync("last", "gone", new Diary.Forget(1));
            await new JournalExport(old.System).ToFileAsync(Export);
        }

        await using var moved = Raft();

        Assert.Equal(new(5, 5, 5), await JournalImport.FromFileAsync(moved.System, Export));
        Assert.Equal(
            (await File.ReadAllLinesAsync(Export))[..^1].Order(), (await LinesAsync(moved))[..^1].Order());
        await AssertFilledAsync(moved);
    }

    [Fact]
    public async Task The_example_in_the_manual_is_imported_once_it_has_its_hash()
    {
        var lines = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "journal-moving.md"))
            .Where(line => line.StartsWith("{\"type\"", StringComparison.Ordinal)).ToArray();
        var body = string.Concat(lines[..^1].Select(line => line + "\n"));
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(body)));
        await File.WriteAllTextAsync(Export, body + lines[^1].Replace("…", hash, StringComparison.Ordinal));
        await using var moved = Raft();

        Assert.Equal(new(1, 1, 1), await JournalImport.FromFileAsync(moved.System, Export));
    }

    [Fact]
    [Needs(Need.Sockets)]
    public async Task The_tool_exports_one_directory_and_imports_into_a_new_one()
    {
        await using (var old = Raft("old")) await FillAsync(old);
        var source = JournalTool.Patient("--data", Folder["old"]);
        var target = JournalTool.Patient("--data", Folder["raft"]);

        var exported = await source.RunAsync("export", Export);
        var again = await source.RunAsync("export", Export);
        var imported = await target.RunAsync("import", Export, "--json");

        Assert.Equal((0, "exported 4 events and 4 snapshots; 3 ids"), (exported.Status, exported.Out.Trim()));
        Assert.Equal(1, again.Status);
        Assert.Contains("Choose another name", again.Error, StringComparison.Ordinal);
        Assert.Equal((0, """{"events":4,"ids":3,"snapshots":4}"""), (imported.Status, imported.Out.Trim()));
        await using var moved = Raft();
        await AssertFilledAsync(moved);
    }

    [Fact]
    public async Task A_projection_that_knows_of_lost_events_fails_after_a_move_too()
    {
        const long Resumed = 1L << 51;
        await using (var restored = Raft("old"))
        {
            var survivor = new RawEvent(1, "a", 1, DateTime.UnixEpoch, "", [], "", 1, "", [.. "\"one\""u8]);
            await CopyAsync(
                [survivor, new RawGap(1, Resumed), new RawLastOffset(Resumed), new RawId("a", 1)],
                restored, default);
            await restored.WriteAsync("a", "two");
            await new JournalExport(restored.System).ToFileAsync(Export);
        }

        await using var moved = Raft();
        await JournalImport.FromFileAsync(moved.System, Export);

        await Assert.ThrowsAsync<EventsLostException>(
            () => moved.AllAsync(moved.Queries.CurrentAllEvents(Offset.Sequence(2))));
        var next = Assert.Single(await moved.AllAsync(moved.Queries.CurrentAllEvents(Offset.Sequence(1))));
        Assert.Equal(Resumed + 1, ((Sequence)next.Offset).Value);
        Assert.Equal(3L, await moved.WriteAsync("a", "three"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_events_that_an_interrupted_erase_has_left_are_not_exported(bool isUsedAgain)
    {
        await using var journal = Raft();
        var tags = Enumerable.Range(0, JournalLimits.TagsMax).Select(tag => $"{tag}").ToArray();
        await journal.WriteAsync("a", [.. Enumerable.Repeat(Tag("secret", tags), 30)]);
        var client = JournalConnection.Of(journal.System, RaftPersistence.JournalPluginId).Client;
        await client.ExecuteAsync(new EraseId("a"u8.ToArray()), default);
        if (isUsedAgain) await journal.WriteAsync("a", "new");

        await AssertRefusedAsync("purge", LinesAsync(journal));

        await client.FinishErasesAsync([.. "a"u8], default);
        var exported = await new JournalExport(journal.System).ToFileAsync(Export);
        Assert.Equal(isUsedAgain ? 1 : 0, exported.Events);
    }

    [Fact]
    public async Task Every_cut_and_every_changed_byte_is_refused()
    {
        await using var journal = Raft();
        await journal.WriteAsync("a", Tag("one", "red"), new Diary.Save(1));
        await new JournalExport(journal.System).ToFileAsync(Export);
        var whole = await File.ReadAllBytesAsync(Export);

        // The last byte is a line break, which the format does not need.
        Assert.All(Enumerable.Range(0, whole.Length - 1), at =>
        {
            AssertRefused(whole[..at]);
            AssertRefused([.. whole[..at], (byte)(whole[at] ^ 1), .. whole[(at + 1)..]]);
            AssertRefused([.. whole[..at], 0xFF, .. whole[(at + 1)..]]);
        });
        AssertRefused([.. whole, .. whole]);
        AssertRefused([.. whole, .. "null"u8]);

        void AssertRefused(byte[] bytes)
        {
            File.WriteAllBytes(Export, bytes);
            Assert.Throws<InvalidDataException>(() => ExportFile.Read(Export).ToList());
        }
    }

    [Fact]
    public async Task A_truncated_file_copies_nothing_and_one_saved_on_Windows_copies_all()
    {
        string[] lines;
        await using (var old = Raft("old"))
        {
            await FillAsync(old);
            lines = await LinesAsync(old);
        }

        await using var moved = Raft();
        await File.WriteAllLinesAsync(Export, lines[..^1]);
        await AssertRefusedAsync("before its closing record",
            JournalImport.FromFileAsync(moved.System, Export));
        Assert.Empty(await moved.RecoverAsync("a"));

        await File.WriteAllTextAsync(Export, string.Join("\r\n", lines), Encoding.UTF8);
        await JournalImport.FromFileAsync(moved.System, Export);
        await AssertFilledAsync(moved);
    }

    [Theory]
    [InlineData("\"offset\":2,", "\"offset\":1,", "offsets must rise")]
    [InlineData("\"sequenceNr\":2,", "\"sequenceNr\":1,", "twice. Correct it there. Nothing was copied")]
    [InlineData("\"tags\":[]", "\"tags\":[null]", "is invalid")]
    [InlineData("\"writer\"", "\"author\"", "Line 2")]
    [InlineData("{\"type\":\"lastOffset\",\"offset\":2}\n", "", "too low. Correct it. Nothing was copied")]
    [InlineData("\"version\":1", "\"version\":6", "version 1 to 5")]
    [InlineData("\"writer\"", "\"headers\":{\"a\":\"b\"},\"writer\"", "has no headers")]
    [InlineData("\"writer\"", "\"headers\":{\"a\":null},\"writer\"", "lacks its name or its value")]
    [InlineData("\"writer\"", "\"headers\":{\"a\":\"b\",\"a\":\"c\"},\"writer\"", "Line 2")]
    [InlineData("\"writer\"", "\"commandId\":\"c\",\"writer\"", "has no command ids")]
    [InlineData("\"highestSequenceNr\":2", "\"highestSequenceNr\":1", "correct it. Nothing was copied")]
    public async Task A_wrong_file_with_a_right_hash_is_refused(string right, string wrong, string reason)
    {
        await using (var old = Raft("old"))
        {
            await old.WriteAsync("a", "one", "two");
            var text = string.Concat((await LinesAsync(old))[..^1].Select(line => $"{line}\n"))
                .Replace(right, wrong, StringComparison.Ordinal);
            var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
            await File.WriteAllTextAsync(Export, $$"""{{text}}{"type":"end","sha256":"{{hash}}"}""");
        }

        await using var moved = Raft();

        await AssertRefusedAsync(reason, JournalImport.FromFileAsync(moved.System, Export));
    }

    [Fact]
    public async Task An_interrupted_import_serves_nobody_until_it_is_run_again()
    {
        await using (var old = Raft("old"))
        {
            await old.WriteAsync("large", new byte[300_000], new byte[300_000]);
            await FillAsync(old);
            await new JournalExport(old.System).ToFileAsync(Export);
        }

        await using (var first = Raft())
        {
            var early = first.Open("early");
            await DiaryApplication.SendAsync(early, new Diary.Show());
            using var stop = new CancellationTokenSource();
            var source = During(ExportFile.Read(Export), pass: 2, record: 3, stop.Cancel);
            await Assert.ThrowsAsync<OperationCanceledException>(() => CopyAsync(source, first, stop.Token));
            Assert.IsAssignableFrom<Exception>(await DiaryApplication.SendAsync(early, "too early"));
        }

        await using var moved = Raft();
        var refusal = await Assert.ThrowsAsync<QueryFailedException>(() => LinesAsync(moved));
        Assert.Contains("import into this journal is unfinished", refusal.Message, StringComparison.Ordinal);

        Assert.Equal(4, (await JournalImport.FromFileAsync(moved.System, Export)).Events);
        await AssertFilledAsync(moved);
    }

    [Theory]
    [InlineData("event")]
    [InlineData("delete")]
    [InlineData("snapshot")]
    public async Task A_journal_that_changes_during_its_export_leaves_no_file(string kind)
    {
        await using var journal = Raft();
        await FillAsync(journal);
        object change = kind == "event" ? "new" : kind == "delete" ? new Diary.Forget(1) : new Diary.Save(0);
        var records = JournalImport.Open(journal.System, RaftPersistence.JournalPluginId).Export();
        var source = During(records, pass: 2, record: 11, () => journal.WriteAsync("a", change).Wait());

        using (var file = new ExportFile(Export))
        {
            await AssertRefusedAsync("Stop all applications",
                JournalCopy.Start(() => JournalImport.Copy(source, file, default)));
        }

        Assert.Empty(Directory.GetFiles(Folder.Path));
    }

    private static Task<JournalImportResult> CopyAsync(
        IEnumerable<RawRecord> source, DiaryApplication target, CancellationToken token) =>
        JournalCopy.Start(() => JournalImport.Copy(
            source, JournalImport.Open(target.System, RaftPersistence.JournalPluginId), token));

    private static IEnumerable<RawRecord> During(
        IEnumerable<RawRecord> source, int pass, int record, Action act)
    {
        var passes = 0;
        return source.Select((next, index) =>
        {
            if (index == 0) passes++;
            if (passes == pass && index == record) act();
            return next;
        });
    }
}
