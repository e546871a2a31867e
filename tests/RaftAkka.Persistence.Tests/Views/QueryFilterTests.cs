using Akka.Persistence.Query;
using LinqToDB.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A global query filter hides rows from queries, but not from the handler.</summary>
[Needs(Need.RealTime)]
public sealed class QueryFilterTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_handler_updates_and_erases_the_rows_that_a_query_does_not_see()
    {
        await using var copy = Start<ErasingBookkeeper>();
        await copy.BookAsync("ann", -5, 7);
        await copy.BookAsync("bob", -1);
        await copy.BookAsync("cat", -1);

        await copy.Journal.EraseAsync("bob");

        await using var ledger = copy.Open();
        Assert.Equal("ann=2", await ledger.ShowAsync());
        Assert.Equal(["ann", "cat"], ledger.Sums.IgnoreQueryFilters().Select(sum => sum.Id).Order());
    }

    [Fact]
    public async Task No_way_to_query_applies_a_filter_in_the_handler()
    {
        await using var copy = Start<Counter>();

        await copy.BookAsync("ann", 1);

        await using var ledger = copy.Open();
        Assert.Equal("ways=7", await ledger.ShowAsync());
        Assert.Null(await ledger.Sums.FindAsync("hidden"));
        Assert.Empty(ledger.Set<Note>());
    }

    public void Dispose() => _folder.Dispose();

    private LedgerCopy Start<THandler>() where THandler : class, IViewHandler<FilteredBook> =>
        new LedgerCopy(At(_folder["journal"]), _folder["views"]).Start<FilteredBook, THandler>();

    private sealed class Note
    {
        public required string Id { get; init; }

        public Sum Sum { get; init; } = null!;
    }

    private sealed class FilteredBook(DbContextOptions<FilteredBook> options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Sum>().HasQueryFilter(sum => sum.Total > 0);
            modelBuilder.Entity<Note>().HasQueryFilter("first", note => note.Id != "hidden")
                .HasQueryFilter("second", note => note.Sum.Total > 0);
        }
    }

    /// <summary>Counts the ways in which it finds a hidden row.</summary>
    private sealed class Counter : IViewHandler<SumBook>
    {
        public async Task HandleAsync(EventEnvelope envelope, SumBook rows, CancellationToken token)
        {
            rows.Add(new Note { Id = "hidden", Sum = new Sum { Id = "hidden" } });
            await rows.SaveChangesAsync(token);
            rows.ChangeTracker.Clear();

            var notes = rows.Set<Note>();
            var ways = rows.Sums.Find("hidden") is null ? 0 : 1;
            ways += notes.Count(note => note.Sum.Total == 0);
            ways += notes.AsNoTracking().Include(note => note.Sum).ToList().Count;
            ways += notes.IgnoreQueryFilters(["first"]).Count();
            ways += rows.Sums.ToLinqToDB().Count();
            ways += rows.Sums.ExecuteUpdate(set => set.SetProperty(sum => sum.Total, -1));
            ways += notes.ExecuteDelete();
            rows.Add(new Sum { Id = "ways", Total = ways });
        }
    }
}
