using System.Text;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using RaftAkka.JournalTesting;
using RaftAkka.Operations;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Views;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A purge confirms only what is gone, and one that fails can be repeated.</summary>
[Needs(Need.RealTime)]
public sealed class ViewPurgeTests : IDisposable
{
    private const string Secret = "quuxington";
    private const int Coordinate = 0x5A5B5C5D;

    // Each has a row that stays and one that goes. The last two have no text of their own.
    private static readonly string[] FullTexts =
        ["fts3(Name)", "fts4(Name)", "fts5(Name)", "fts4(Name, content=Texts)", "fts5(Name, content=Texts)"];

    private readonly TempFolder _folder = new();

    [Fact]
    public async Task Full_text_indexes_and_r_trees_keep_nothing_of_a_deleted_row()
    {
        var tables = FullTexts.Index().Select(one => (Name: $"\"Words {one.Index}\"", one.Item)).ToArray();
        var create = string.Concat(tables.Select(table =>
            $"CREATE VIRTUAL TABLE {table.Name} USING {table.Item};"
            + $"INSERT INTO {table.Name}(rowid, Name) SELECT Id, Name FROM Texts;"));
        string[] steps =
        [
            "CREATE TABLE Texts(Id INTEGER PRIMARY KEY, Name); CREATE INDEX Names ON Texts(Name);"
            + $"INSERT INTO Texts VALUES (1, 'ann'), (2, '{Secret}'); {create} ANALYZE;"
            + "CREATE VIRTUAL TABLE Homes USING rtree_i32(Id, West, East);"
            + $"INSERT INTO Homes VALUES (1, 5, 6), (2, {Coordinate}, {Coordinate})",
            string.Concat(tables.Select(table => $"DELETE FROM {table.Name} WHERE rowid = 2;"))
            + "DELETE FROM Texts WHERE Id = 2; DELETE FROM Homes WHERE Id = 2",
        ];
        await using var copy = Copy();
        copy.Handler.After = (step, rows) => rows.Database.ExecuteSqlRawAsync(steps[step]);
        await copy.Start().BookAsync("a", 0);
        await copy.ShowAsync();
        await copy.BookAsync("a", 1);

        await copy.Journal.PurgeAsync().WaitAsync(Patience.Limit);

        await using var ledger = copy.Open();
        var searches = tables.Select(table => $"SELECT rowid FROM {table.Name} WHERE Name MATCH 'ann'");
        foreach (var sql in searches.Append("SELECT Id FROM Homes WHERE West = 5"))
            Assert.Equal([1], await ledger.Database.SqlQueryRaw<int>(sql).ToListAsync());
        await copy.DisposeAsync();
        var bytes = await File.ReadAllTextAsync(Assert.Single(copy.Files), Encoding.Latin1);
        Assert.DoesNotContain(Secret[1..], bytes, StringComparison.Ordinal);
        Assert.DoesNotContain("Z[\\]", bytes, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_query_sees_its_writes_while_the_file_is_rewritten()
    {
        await using var copy = Copy().Start<PausingBook, ErasingBookkeeper>();
        await copy.ShowAsync();   // A file that begins after all events needs no rewrite.
        await copy.BookAsync("a", 1);
        await copy.BookAsync("b", 1);
        await copy.ShowAsync();
        var purge = copy.Journal.PurgeAsync();
        await PausingBook.Paused.Task.WaitAsync(Patience.Limit);

        await copy.BookAsync("a", 2);
        await copy.Journal.EraseAsync("b");
        Assert.Equal("a=3", await copy.ShowAsync());

        PausingBook.Resumed.SetResult();
        await purge.WaitAsync(Patience.Limit);
        Assert.Equal(("a=3", "a=3"), (await copy.ShowStaleAsync(), await copy.ShowAsync()));
        Assert.Single(copy.Files);
    }

    [Fact]
    public async Task A_dropped_file_that_a_connection_keeps_open_delays_the_purge()
    {
        await using var copy = Copy().Start();
        await copy.BookAsync(Secret, 1);
        await using var open = copy.Open();
        await open.Database.OpenConnectionAsync();
        await copy.Journal.EraseAsync(Secret);
        Assert.Equal("", await copy.ShowAsync());

        Assert.Single(await JournalOf(copy).PurgeViewsAsync(TimeSpan.Zero, default));
        await copy.FailsWithAsync("A connection still has a former file open");

        await open.Database.CloseConnectionAsync();
        await copy.Journal.PurgeAsync().WaitAsync(Patience.Limit);
    }

    [Theory, InlineData("copy"), InlineData("copy of 0.4.0"), InlineData("clone")]
    public async Task A_copied_folder_saves_the_build_and_does_not_confirm_for_its_original(string kind)
    {
        var (original, other) = (_folder["views/view-sums"], _folder["other/view-sums"]);
        await using (var first = Copy().Start())
        {
            await first.BookAsync("a", 1);
            await first.ShowAsync();
        }

        if (kind == "copy of 0.4.0") File.Delete(Path.Combine(original, "copy-origin"));
        if (kind == "clone")
        {
            // The original has reported from a place that its clone, with the same inode, has never been at.
            var origin = await File.ReadAllLinesAsync(Path.Combine(original, "copy-origin"));
            await File.WriteAllLinesAsync(Path.Combine(original, "copy-origin"), [origin[0], "elsewhere"]);
            Directory.Move(_folder["views"], _folder["other"]);
        }
        else
        {
            Directory.CreateDirectory(other);
            foreach (var file in Directory.GetFiles(original))
                File.Copy(file, Path.Combine(other, Path.GetFileName(file)));
        }

        await using var second = Copy("other").Start();
        Assert.Equal("a=1", await second.ShowAsync());
        Assert.Empty(second.Handler.Seen);
        await Within.Eventually(
            "only the original lacks the purge",
            () => JournalOf(second).PurgeViewsAsync(TimeSpan.Zero, default),
            problems => problems is [var only] && only.Contains(original, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_moved_folder_keeps_its_id()
    {
        await using (var first = Copy().Start()) await first.ShowAsync();
        Directory.Move(_folder["views"], _folder["other"]);

        await using var moved = Copy("other").Start();

        var listing = await Within.Eventually(
            "it has reported", () => JournalOf(moved).ListViewsAsync(default),
            views => views.Copies.Exists(
                copy => copy.Report.Place.Contains(_folder["other"], StringComparison.Ordinal)));
        Assert.Single(listing.Copies);
    }

    [Fact]
    [Needs(Need.Sockets)]
    public async Task The_tool_purges_an_embedded_journal_after_one_start_of_the_application()
    {
        await using (var first = Copy().Start<SumBook, ErasingBookkeeper>())
        {
            await first.BookAsync(Secret, 1);
            await first.BookAsync("b", 2);
            await first.ShowAsync();
        }

        var tool = JournalTool.Patient("--data", _folder["journal"]);
        await tool.LinesAsync("erase", Secret);
        await tool.FailsAsync(3, "RaftPersistence.PurgeAsync", "purge");

        await using (var next = Copy().Start<SumBook, ErasingBookkeeper>())
        {
            await Within.Eventually(
                "the copy has confirmed", () => JournalOf(next).ListViewsAsync(default),
                views => views.Copies[0].Report.PurgedThrough >= views.Marks.PurgeThrough);
            await next.BookAsync("b", 4);
            Assert.Equal("b=6", await next.ShowAsync());
            Assert.Equal([new Booked(4)], next.Handler.Seen);
        }

        await tool.LinesAsync("purge");
    }

    [Fact]
    public async Task A_confirmation_from_a_backup_does_not_count_after_its_restore()
    {
        await using (var first = Copy().Start())
        {
            await first.BookAsync("a", 1);
            await first.ShowAsync();
            await first.Journal.PurgeAsync().WaitAsync(Patience.Limit);
            var address = (await first.Application.Client.StatusAsync(Patience.Limit)).Servers[0].Address;
            await first.Application.Client.BackupAsync(address, _folder["backup"]);
            await first.BookAsync(Secret, 2);
            await first.ShowAsync();
        }

        Restoration.Run(_folder["backup"], _folder["restored"], new("restored"), new("n1"));
        await using var copy =
            new LedgerCopy($"{At(_folder["restored"])}cluster-id = restored", _folder["views"]);
        await copy.Journal.EraseAsync(Secret);

        Assert.Single(await JournalOf(copy).PurgeViewsAsync(TimeSpan.Zero, default));
    }

    [Fact]
    public async Task A_stopped_copy_is_not_excused_after_an_erase_while_its_events_were_removed()
    {
        var former = LedgerCopy.Options with { IdPrefixes = [Secret] };
        await using var copy = Copy();
        await copy.BookAsync(Secret, 1);
        var (journal, name) = (JournalOf(copy), Encoding.UTF8.GetBytes(LedgerCopy.Name));
        var next = former with { IdPrefixes = ["other"] };
        await journal.ExecuteAsync(new RegisterView(name, next.Selection.Encode(), Token: 1), default);

        // A removal would leave this report, but only after a minute of silence.
        var report = new CopyReport("elsewhere", former.Selection.Encode()) { Offset = 1, PurgedThrough = 1 };
        await journal.ExecuteAsync(new ReportCopy(name, "stopped"u8.ToArray(), report, false), default);
        await copy.Journal.EraseAsync(Secret);
        await copy.Start(former).ShowAsync();

        var problems = await journal.PurgeViewsAsync(TimeSpan.Zero, default);
        Assert.Contains(problems, problem => problem.Contains("at elsewhere", StringComparison.Ordinal));
    }

    public void Dispose() => _folder.Dispose();

    private static JournalClient JournalOf(LedgerCopy copy) => new(copy.Application.Client);

    private LedgerCopy Copy(string views = "views") => new(At(_folder["journal"]), _folder[views]);

    /// <summary>Pauses a rewrite after it has copied the rows.</summary>
    private sealed class PausingBook(DbContextOptions<PausingBook> options) : SumBook(options)
    {
        public static readonly TaskCompletionSource Paused =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public static readonly TaskCompletionSource Resumed = new();

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder)
        {
            var file = RelationalOptionsExtension.Extract(optionsBuilder.Options).ConnectionString;
            if (file?.Contains(".db.new", StringComparison.Ordinal) is true && Paused.TrySetResult())
                Resumed.Task.Wait(Patience.Limit);
        }
    }
}
