using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Views.Files;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A release that changes only indexes.</summary>
public sealed class ViewIndexTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    [Needs(Need.RealTime)]
    public async Task A_new_index_keeps_the_rows_but_a_unique_one_is_checked_against_all_events()
    {
        await using (var first = Copy().Start())
        {
            await first.BookAsync("a", 1);
            await first.BookAsync("b", 1, 1);
            await first.ShowAsync();
        }

        await using (var indexed = Copy().Start<IndexedLedger, Bookkeeper>())
        {
            Assert.Equal("a=1 b=2", await indexed.ShowAsync());
            Assert.Empty(indexed.Handler.Seen);
            Assert.Equal(["IX_Sums_Total"], IndexesOf(Assert.Single(indexed.Files)));
        }

        // The present totals differ, but they were equal for one event.
        await using (var violated = Copy().Start<UniqueLedger, Bookkeeper>())
            await violated.FailsWithAsync("event 1 of \"b\" at offset 2: SqliteException");

        await using var rolledBack = Copy().Start();
        Assert.Equal("a=1 b=2", await rolledBack.ShowAsync());
        Assert.Empty(rolledBack.Handler.Seen);
    }

    [Fact]
    public void A_kill_within_an_index_keeps_the_rows_and_the_finished_indexes()
    {
        var (path, image) = (_folder["file.db"], _folder["image.db"]);
        ViewIndex[] wanted =
        [
            new("first", "CREATE INDEX \"first\" ON Sums (Total);\n"),
            new("second", "CREATE INDEX \"second\" ON Sums (seen(Total));\n"),
        ];
        using (var running = Open(path, total =>
        {
            if (total != 4000) return;

            CopyOpenFile(path, image);
            CopyOpenFile($"{path}-wal", $"{image}-wal");
        }))
        {
            running.Run(
                "PRAGMA journal_mode = WAL; CREATE TABLE Sums AS WITH RECURSIVE n(Total) AS "
                + "(SELECT 1 UNION ALL SELECT Total + 1 FROM n WHERE Total < 5000) SELECT * FROM n; "
                + $"CREATE TABLE {ViewFile.Schema} (name, sql); CREATE INDEX of_handler ON Sums (-Total)");
            Assert.Null(new IndexChange(running, wanted).Apply(default));
        }

        using var stop = new CancellationTokenSource();
        using var next = Open(image, _ => stop.Cancel());
        Assert.Throws<SqliteException>(() => new IndexChange(next, wanted).Apply(stop.Token));
        Assert.Equal(["second"], new IndexChange(next, wanted).Names);
        Assert.Null(new IndexChange(next, wanted).Apply(default));
        Assert.Equal(["first", "of_handler", "second"], IndexesOf(image));
        Assert.Equal("ok", next.Run("PRAGMA integrity_check"));
        Assert.Equal(5000L, next.Run("SELECT count(*) FROM Sums"));
    }

    public void Dispose() => _folder.Dispose();

    private static void CopyOpenFile(string from, string to)
    {
        using var source = new FileStream(from, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var target = File.Create(to);
        source.CopyTo(target);
    }

    private static SqliteConnection Open(string path, Action<long> onIndexed)
    {
        var connection = new SqliteConnection($"Data Source={path};Pooling=false");
        connection.Open();
        connection.CreateFunction("seen", (long total) =>
        {
            onIndexed(total);
            return total;
        }, isDeterministic: true);
        return connection;
    }

    private static List<string> IndexesOf(string path)
    {
        using var connection = Open(path, _ => { });
        return connection.Rows(
            "SELECT name FROM sqlite_master WHERE type = 'index' AND sql NOT NULL ORDER BY name",
            row => row.GetString(0));
    }

    private LedgerCopy Copy() => new(At(_folder["journal"]), _folder["views"]);

    internal sealed class UniqueLedger(DbContextOptions<UniqueLedger> options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Sum>().HasIndex(sum => sum.Total).IsUnique();
    }
}
