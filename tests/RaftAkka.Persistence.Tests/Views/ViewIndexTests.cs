using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Testing.Disks;
using RaftAkka.Views.Files;
using static RaftAkka.Persistence.Tests.Plugins.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A release that changes only indexes.</summary>
public sealed class ViewIndexTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_new_index_keeps_the_rows_and_a_violated_one_names_its_event_and_spares_the_file()
    {
        await using (var first = Copy().Start())
        {
            await first.BookAsync("a", 1);
            await first.BookAsync("b", 2);
            await first.ShowAsync();
        }

        await using (var unique = Copy().Start<UniqueLedger, Bookkeeper>())
        {
            Assert.Equal("a=1 b=2", await unique.ShowAsync());
            Assert.Empty(unique.Handler.Seen);
            Assert.Equal(["IX_Sums_Total"], IndexesOf(Assert.Single(unique.Files)));
        }

        // The handler may have relied on the unique index.
        await using (var plain = Copy().Start<IndexedLedger, Bookkeeper>())
        {
            await plain.BookAsync("c", 2);
            Assert.Equal("a=1 b=2 c=2", await plain.ShowAsync());
            Assert.Equal(3, plain.Handler.Seen.Count);
        }

        await using (var violated = Copy().Start<UniqueLedger, Bookkeeper>())
            await violated.FailsWithAsync("event 1 of \"c\" at offset 3: SqliteException");

        await using var rolledBack = Copy().Start();
        Assert.Equal("a=1 b=2 c=2", await rolledBack.ShowAsync());
        Assert.Empty(rolledBack.Handler.Seen);
    }

    [Fact]
    public async Task An_invalid_file_frees_its_space_before_the_build_also_after_a_new_unique_index()
    {
        await using (var first = Copy().Start())
        {
            await first.BookAsync("a", 1);
            await first.BookAsync("b", 2);
            await first.ShowAsync();
        }

        await using var unique = Copy().Start<UniqueLedger, Bookkeeper>();
        await unique.ShowAsync();
        var former = Assert.Single(unique.Files);
        unique.Handler.After = (_, _) => throw new FormatException("the build does not end");

        await unique.Journal.EraseAsync("a");

        await unique.FailsWithAsync("the build does not end");
        Assert.NotEqual(former, Assert.Single(unique.Files));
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
