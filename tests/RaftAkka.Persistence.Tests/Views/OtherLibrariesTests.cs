using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Views.Models;
using static LinqToDB.EntityFrameworkCore.LinqToDBForEFTools;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Libraries that go by the classes of EF Core and SQLite recognize those of a view.</summary>
[Needs(Need.RealTime)]
public sealed class OtherLibrariesTests : IAsyncLifetime, IDisposable
{
    private const string Total = "SELECT sum(Total) FROM Sums";

    // Each adds up all rows.
    private static readonly Func<SumBook, Task<long>>[] Reads =
    [
        rows => ConnectionOf(rows).ExecuteScalarAsync<long>(Total),
        rows => Task.FromResult(ConnectionOf(rows).Query<Sum>("SELECT * FROM Sums").Sum(sum => sum.Total)),
        rows => Task.FromResult(rows.Sums.ToLinqToDB().Sum(sum => sum.Total)),
        rows => LinqToDB.Async.AsyncExtensions.SumAsync(rows.Sums.ToLinqToDB(), sum => sum.Total),
        async rows =>
        {
            // A page needs SQLite's dialect.
            using var database = NPocoOf(rows);
            var page = await database.PageAsync<Sum>(1, 100, "SELECT Id, Total FROM Sums ORDER BY Id");
            return page.Items.Sum(sum => sum.Total);
        },
    ];

    private readonly TempFolder _folder = new();
    private readonly LedgerCopy _copy;

    public OtherLibrariesTests() => _copy = new(At(_folder["journal"]), _folder["views"]);

    [Fact]
    public async Task Each_library_sees_the_acknowledged_writes_on_an_open_connection()
    {
        await using var ledger = _copy.Start().Open();
        await ledger.Database.OpenConnectionAsync();

        foreach (var (before, read) in Reads.Index())
        {
            await _copy.BookAsync("a", 1);
            Assert.Equal(before + 1, await read(ledger));
        }
    }

    [Fact]
    public async Task The_lookups_of_a_transaction_share_its_wait()
    {
        await _copy.Start().BookAsync("a", 1);
        await using var ledger = _copy.Open();
        await using var transaction = await ledger.Database.BeginTransactionAsync();

        // No lookup that waited for this event would end.
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _copy.Handler.After = (_, _) => release.Task;
        await _copy.BookAsync("a", 1);

        Assert.Equal("a=1", await ledger.ShowAsync());
        foreach (var read in Reads) Assert.Equal(1, await read(ledger));
        release.SetResult();
    }

    [Fact]
    public async Task A_handler_reads_and_writes_with_each_library_within_the_transaction_of_the_view()
    {
        var totals = new List<long>();
        _copy.Handler.After = async (_, rows) =>
        {
            await WriteWithEachAsync(rows);
            totals.Clear();
            foreach (var read in Reads) totals.Add(await read(rows));

            // The second attempt would meet the same keys if a library had committed them.
            if (_copy.Handler.Handlers == 1) throw new InvalidOperationException("The first attempt fails.");
        };
        await _copy.BookAsync("a", 1);

        Assert.Equal("a=1 bulk=12 dapper=20 npoco=4", await _copy.Start().ShowAsync());
        Assert.Equal(Reads.Select(_ => 36L), totals);
        Assert.Equal(2, _copy.Handler.Handlers);
    }

    [Fact]
    public async Task Both_contexts_have_the_services_of_EF_Core_and_a_connection_with_the_name_of_SQLites()
    {
        // A view adds one extension, and never calls ReplaceService.
        var convention = new DbContextOptions<SumBook>().WithExtension(new InvariantConvention());
        using var plain = new SumBook(new DbContextOptionsBuilder(convention).UseSqlite().Options);
        string[] ofHandler = [];
        _copy.Handler.After = (_, rows) => Task.FromResult(ofHandler = Describe(rows));
        await _copy.Start().BookAsync("a", 1);
        await using var ledger = _copy.Open();
        await ledger.ShowAsync();

        Assert.Equal(Describe(plain), Describe(ledger));
        Assert.Equal(Describe(plain), ofHandler);

        static string[] Describe(SumBook rows)
        {
            var extensions = rows.GetService<IDbContextOptions>().Extensions.ToList();
            var replaced = extensions.OfType<CoreOptionsExtension>().Single().ReplacedServices;
            return
            [
                Assert.IsAssignableFrom<SqliteConnection>(ConnectionOf(rows)).GetType().Name,
                .. extensions.Select(extension => $"{extension.GetType()}").Order(StringComparer.Ordinal),
                .. replaced?.Values.Select(type => $"{type}") ?? [],
            ];
        }
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _copy.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();

    private static DbConnection ConnectionOf(SumBook rows) => rows.Database.GetDbConnection();

    private static NPoco.Database NPocoOf(SumBook rows)
    {
        var database = new NPoco.Database(ConnectionOf(rows));
        if (rows.Database.CurrentTransaction is { } open) database.SetTransaction(open.GetDbTransaction());
        return database;
    }

    private static async Task WriteWithEachAsync(SumBook rows)
    {
        await ConnectionOf(rows).ExecuteAsync("INSERT INTO Sums VALUES ('dapper', @n)", new { n = 2 });
        using (var database = NPocoOf(rows))
            database.Insert("Sums", "Id", autoIncrement: false, new Sum { Id = "npoco", Total = 4 });

        await rows.BulkCopyAsync([new Sum { Id = "bulk", Total = 6 }, new Sum { Id = "gone" }]);
        await LinqToDB.LinqExtensions.UpdateAsync(
            LinqToDB.LinqExtensions.Set(
                rows.Sums.Where(sum => sum.Id == "bulk"), sum => sum.Total, sum => 2 * sum.Total));

        await rows.Sums.Where(sum => sum.Id == "gone").ExecuteDeleteAsync();
        await rows.Sums.Where(sum => sum.Id == "dapper")
            .ExecuteUpdateAsync(row => row.SetProperty(sum => sum.Total, sum => 10 * sum.Total));
    }
}
