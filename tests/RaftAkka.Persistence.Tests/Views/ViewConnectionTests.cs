using System.Data.Common;
using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using static LinqToDB.EntityFrameworkCore.LinqToDBForEFTools;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>The connections of the handler, of queries, of checks and of purges behave alike.</summary>
[Needs(Need.RealTime)]
public sealed class ViewConnectionTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_restart_and_a_purge_have_the_collations_and_functions_of_the_context()
    {
        string[] ids = ["a", "b", "c", "d"];
        await using (var first = Copy().Start<PreparedLedger, ErasingBookkeeper>())
        {
            foreach (var id in ids.Append("gone")) await first.BookAsync(id, 1);
            await first.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit);
        }

        await using var copy = Copy().Start<PreparedLedger, ErasingBookkeeper>();
        await copy.Journal.EraseAsync("gone");
        await copy.Journal.PurgeAsync().WaitAsync(Patience.Limit);

        await using var ledger = copy.Open();
        foreach (var id in ids) Assert.NotNull(await ledger.Sums.FindAsync(id));
        Assert.Equal("d=1 c=1 b=1 a=1", await ledger.ShowAsync());
        Assert.Empty(copy.Handler.Seen);
    }

    [Fact]
    public async Task A_collation_that_sorts_differently_after_a_restart_hides_no_row()
    {
        string[] ids = ["a", "b", "c", "d"];
        await using (var first = Copy().Start<SortedLedger, Bookkeeper>())
        {
            foreach (var id in ids) await first.BookAsync(id, 1);
            await first.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit);
        }

        SortedLedger.Direction = -1;
        await using var copy = Copy().Start<SortedLedger, Bookkeeper>();

        await using var ledger = copy.Open();
        foreach (var id in ids) Assert.NotNull(await ledger.Sums.FindAsync(id));
    }

    [Fact]
    public async Task A_failed_save_leaves_none_of_its_rows_and_a_caught_full_disk_loses_no_event()
    {
        await using var copy = Copy();
        copy.Handler.After = async (amount, rows) =>
        {
            if (amount == 2) rows.AddRange(new Sum { Id = "a-half" }, new Sum { Id = "taken" });
            if (amount == 4 && copy.Handler.Handlers == 1)
            {
                await rows.Database.ExecuteSqlRawAsync("PRAGMA max_page_count = 1");
                rows.Add(new Sum { Id = new string('x', 100_000) });
            }

            if (await Record.ExceptionAsync(() => rows.SaveChangesAsync()) is DbUpdateException)
                rows.ChangeTracker.Clear();
        };
        await copy.BookAsync("taken", 1);
        await copy.BookAsync("b", 2);
        Assert.Equal("taken=1", await copy.Start().ShowAsync());

        await copy.BookAsync("c", 4);
        Assert.Equal("c=4 taken=1", await copy.ShowAsync());
    }

    [Fact]
    public async Task A_handler_that_catches_the_errors_of_its_own_SQL_loses_no_row_to_a_full_disk()
    {
        await using var copy = Copy();
        copy.Handler.After = async (_, rows) =>
        {
            if (copy.Handler.Handlers == 1)
                await rows.Database.ExecuteSqlRawAsync("PRAGMA max_page_count = 1");

            // SQLite rolls back only this statement, because it has several rows.
            await Record.ExceptionAsync(() => rows.Database.ExecuteSqlRawAsync(
                "INSERT INTO Sums VALUES ('b', 2), (hex(zeroblob(50000)), 0)"));
            await rows.Sums.Where(sum => sum.Total == 0).ExecuteDeleteAsync();
        };
        await copy.BookAsync("a", 1);

        Assert.Equal("a=1 b=2", await copy.Start().ShowAsync());
    }

    [Fact]
    public async Task Queries_give_the_same_answers_under_every_culture()
    {
        await using var copy = Copy();
        copy.Handler.After = (_, rows) => rows.AddRangeAsync(
            new Item("I", 19.95m, TimeSpan.FromSeconds(-1.5)),
            new Item("b", 100m, TimeSpan.FromDays(1.51)),
            new Item("c", -2.5m, TimeSpan.Zero));
        await copy.Start<Catalog, Bookkeeper>().BookAsync("a", 1);
        await using var catalog = copy.Open();
        var items = catalog.Set<Item>();
        var expected = await AskAsync(CultureInfo.InvariantCulture);
        Assert.Equal(["c", "I", "b"], expected.OfType<Item>().Select(item => item.Id));

        // The tests run without the system's cultures. These have the numbers of German and of Swedish.
        foreach (var (group, minus) in ((string, string)[])[(".", "-"), (" ", "\u2212")])
        {
            var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
            culture.NumberFormat =
                new() { NumberDecimalSeparator = ",", NumberGroupSeparator = group, NegativeSign = minus };
            Assert.Equal(expected, await AskAsync(culture));
        }

        async Task<object[]> AskAsync(CultureInfo culture)
        {
            CultureInfo.CurrentCulture = culture;
            return
            [
                .. await items.OrderBy(item => item.Price).ToArrayAsync(),
                await items.CountAsync(item => Regex.IsMatch(item.Id, "(?i)i")),
                await items.SumAsync(item => -item.Price * 1.5m % 7.25m),
                await items.MaxAsync(item => item.Price / 0.5m),
                await items.Where(item => item.Price > -2.25m).AverageAsync(item => item.Price),
            ];
        }
    }

    [Fact]
    public async Task A_handler_and_a_collation_have_the_invariant_culture_whatever_the_process_has()
    {
        await using var copy = Copy();
        copy.Handler.After = (_, rows) => rows.AddRangeAsync(new Sum { Id = $"{1.5}" }, new Sum { Id = "2" });
        CultureInfo.CurrentCulture = WithComma();

        await copy.Start<NumericLedger, Bookkeeper>().BookAsync("3", 1);

        Assert.Equal("1.5=0 2=0 3=1", await copy.ShowAsync());
        await using var ledger = copy.Open();
        Assert.NotNull(await ledger.Sums.FindAsync("1.5"));
        Assert.NotNull(await ledger.Sums.FindAsync("2"));
    }

    [Fact]
    public async Task A_converter_reads_what_it_has_written_whatever_culture_a_start_or_a_request_has()
    {
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        await using (var first = Copy().Start<ConvertingLedger, Bookkeeper>())
        {
            await first.BookAsync("a", 15);
            await first.ShowAsync();
        }

        CultureInfo.CurrentCulture = WithComma();
        await using var copy = Copy().Start<ConvertingLedger, Bookkeeper>();

        await using var ledger = copy.Open();
        var wanted = 15L;
        Assert.Equal(15, (await ledger.Sums.SingleAsync()).Total);
        Assert.Equal(15, await ledger.Sums.Select(sum => sum.Total).SingleAsync(total => total == wanted));
        Assert.Equal(1, await ledger.Sums.CountAsync(sum => sum.Total == 15));
        await ledger.Database.OpenConnectionAsync();
        Assert.Equal(15, ledger.Sums.ToLinqToDB().Single(sum => sum.Total == wanted).Total);
        Assert.Empty(copy.Handler.Seen);
        Assert.Equal("1,5", $"{1.5}");
    }

    [Fact]
    public async Task The_converters_within_collections_and_JSON_ignore_the_culture_of_a_request()
    {
        await using var copy = Copy();
        copy.Handler.After = (_, rows) =>
            rows.AddRangeAsync(new Parcel { Id = "p", Weights = [1.5], Box = new Box { Width = 2.5 } });
        await copy.Start<Parcels, Bookkeeper>().BookAsync("a", 1);

        CultureInfo.CurrentCulture = WithComma();
        await using var parcels = copy.Open();
        var parcel = await parcels.Set<Parcel>().SingleAsync();

        Assert.Equal((1.5, 2.5), (parcel.Weights[0], parcel.Box.Width));
    }

    [Fact]
    public async Task Converted_keys_join_and_a_list_of_them_is_a_parameter()
    {
        await using var copy = Copy();
        copy.Handler.After = (_, rows) =>
            rows.AddRangeAsync(new Shelf { Id = 1.5 }, new Shelf { Id = 2.5, AboveId = 1.5 });
        await copy.Start<Shelves, Bookkeeper>().BookAsync("a", 1);

        CultureInfo.CurrentCulture = WithComma();
        await using var shelves = copy.Open();
        double[] wanted = [1.5, 2.5];
        var found = shelves.Set<Shelf>().Where(shelf => wanted.Contains(shelf.Id)).OrderBy(shelf => shelf.Id);

        Assert.Equal([null, 1.5], await found.Select(shelf => shelf.AboveId).ToArrayAsync());
        Assert.Equal(1.5, (await found.Include(shelf => shelf.Above).LastAsync()).Above!.Id);
    }

    public void Dispose() => _folder.Dispose();

    private static CultureInfo WithComma()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat = new() { NumberDecimalSeparator = ",", NumberGroupSeparator = "." };
        return culture;
    }

    private LedgerCopy Copy() => new(At(_folder["journal"]), _folder["views"]);

    internal sealed record Item(string Id, decimal Price, TimeSpan Time);

    internal sealed class Catalog(DbContextOptions<Catalog> options) : SumBook(options)
    {
        public DbSet<Item> Items => Set<Item>();
    }

    /// <summary>Registers something in each way that EF Core offers.</summary>
    internal sealed class PreparedLedger : SumBook
    {
        public PreparedLedger(DbContextOptions<PreparedLedger> options)
            : base(options) => ((SqliteConnection)Database.GetDbConnection())
                .CreateCollation("NOCASE", (left, right) => string.CompareOrdinal(right, left));

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.AddInterceptors(new Functions());

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Sum>()
            .ToTable(table => table.HasCheckConstraint(
                "Known", "Id REGEXP '^[a-z]+$' AND created() AND opened() AND opened_async()"))
            .Property(sum => sum.Id).UseCollation("NOCASE");
    }

    /// <summary>Its model stays the same when its collation changes. Only one test uses it.</summary>
    internal sealed class SortedLedger : SumBook
    {
        public SortedLedger(DbContextOptions<SortedLedger> options)
            : base(options) => ((SqliteConnection)Database.GetDbConnection())
                .CreateCollation("OURS", (left, right) => Direction * string.CompareOrdinal(left, right));

        public static int Direction { get; set; } = 1;

        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Sum>().Property(sum => sum.Id).UseCollation("OURS");
    }

    internal sealed class NumericLedger : SumBook
    {
        public NumericLedger(DbContextOptions<NumericLedger> options)
            : base(options) => ((SqliteConnection)Database.GetDbConnection())
                .CreateCollation("NUMBERS", (left, right) => Parse(left).CompareTo(Parse(right)));

        public static double Parse(string text) => double.Parse(text, CultureInfo.CurrentCulture);

        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Sum>().Property(sum => sum.Id).UseCollation("NUMBERS");
    }

    internal sealed class ConvertingLedger(DbContextOptions<ConvertingLedger> options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Sum>().Property(sum => sum.Total)
                .HasConversion(total => $"{total / 10.0}", text => (long)(NumericLedger.Parse(text) * 10));
    }

    internal sealed class Box
    {
        public double Width { get; set; }
    }

    internal sealed class Parcel
    {
        public required string Id { get; init; }

        public required List<double> Weights { get; init; }

        public required Box Box { get; init; }
    }

    internal sealed class AsText()
        : ValueConverter<double, string>(number => $"{number}", text => NumericLedger.Parse(text));

    internal sealed class Parcels(DbContextOptions<Parcels> options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var parcels = modelBuilder.Entity<Parcel>();
            parcels.PrimitiveCollection(parcel => parcel.Weights).ElementType().HasConversion<AsText>();
            parcels.ComplexProperty(parcel => parcel.Box).ToJson()
                .Property(box => box.Width).HasConversion<AsText>();
        }
    }

    internal sealed class Shelf
    {
        public double Id { get; init; }

        public double? AboveId { get; init; }

        public Shelf? Above { get; init; }
    }

    internal sealed class Shelves(DbContextOptions<Shelves> options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Shelf>().Property(shelf => shelf.Id).HasConversion<AsText>();
    }

    private sealed class Functions : DbConnectionInterceptor
    {
        public override DbConnection ConnectionCreated(
            ConnectionCreatedEventData eventData, DbConnection result)
        {
            Add(result, "created");
            return result;
        }

        public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData) =>
            Add(connection, "opened");

        public override Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData,
            CancellationToken cancellationToken = default)
        {
            Add(connection, "opened_async");
            return Task.CompletedTask;
        }

        private static void Add(DbConnection connection, string name) =>
            ((SqliteConnection)connection).CreateFunction(name, () => true);
    }
}
