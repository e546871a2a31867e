using System.Globalization;
using System.Linq.Expressions;
using Dapper;
using Microsoft.EntityFrameworkCore;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Views.Translating;
using Xunit.Abstractions;
using static LinqToDB.EntityFrameworkCore.LinqToDBForEFTools;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

// The queries are what applications write, without a culture or a comparison.
#pragma warning disable CA1304, CA1305, CA1309, CA1310, CA1311, CA1862, CA1866

/// <summary>A view's query gives the answer that it gives on a list, or is refused.</summary>
[Needs(Need.RealTime)]
public sealed class QueryMeaningTests : IAsyncLifetime, IDisposable
{
    private static readonly DateTime Noon = new(2027, 1, 5, 12, 0, 0, DateTimeKind.Utc);

    private readonly TempFolder _folder = new();
    private readonly ITestOutputHelper _output;
    private readonly LedgerCopy _copy;

    public QueryMeaningTests(ITestOutputHelper output) =>
        (_output, _copy) = (output, new(At(_folder["journal"]), _folder["views"]));

    [Fact]
    public async Task Drawn_queries_agree_with_a_list_or_are_refused()
    {
        var first = int.Parse(
            Environment.GetEnvironmentVariable("RAFTAKKA_FIRST_SEED") ?? "1", CultureInfo.InvariantCulture);
        var list = Specimen.Draw(new Random(first), 30);
        await using var view = await StartAsync([.. Specimen.Draw(new Random(first), 30)]);
        await using var transaction = await view.Database.BeginTransactionAsync();

        var comparison = new QueryComparison();
        for (var seed = first; comparison.Count < Sweep.Of(whole: 20_000, part: 400); seed++)
            comparison.Run(seed, list, view.Set<Specimen>());

        _output.WriteLine($"{comparison}");
        Assert.True(comparison.Differences is [], string.Join('\n', comparison.Differences.Take(10)));

        // A refusal names its operator, or shows its expression. Any other error is no refusal.
        const string Named = "(?s)NotSupported.*(Min|Max)|The LINQ expression .* could not be translated";
        Assert.All(comparison.Refused, refusal => Assert.Matches(Named, refusal));
        Assert.InRange(comparison.Refused.Count, 0, comparison.Count / 30);
    }

    [Fact]
    public async Task Comparisons_prefixes_and_sorts_use_their_index()
    {
        await using var view = await StartAsync();
        await view.Database.OpenConnectionAsync();
        var rows = view.Set<Specimen>();
        var (name, price, guid, stage) = ("acme:", 9.5m, Guid.Empty, Stage.Paid);
        var (time, zoned) = (Noon, new DateTimeOffset(Noon));
        Expression<Func<Specimen, bool>>[] tests =
        [
            row => row.Name == name, row => row.Name.Equals(name), row => row.Name.StartsWith(name),
            row => row.Name.StartsWith("acme:"), row => row.Name.StartsWith(name, StringComparison.Ordinal),
            row => row.Name.CompareTo(name) > 0, row => string.Compare(row.Name, name) <= 0,
            row => row.Price == price, row => row.Price > price,
            row => new[] { price, 2 }.Contains(row.Price),
            row => row.Guid == guid, row => row.Guid.CompareTo(guid) > 0, row => row.At >= time,
            row => row.At > DateTime.UtcNow.AddDays(-1), row => row.Zoned == zoned, row => row.Zoned < zoned,
            row => row.Letter == 'a', row => row.Stage == stage, row => row.Stage == Stage.Paid,
            row => row.Float == 0.1f,
        ];

        Assert.All(tests, test => Assert.Matches("^SEARCH .* INDEX IX_", PlanOf(rows.Where(test))));
        Assert.Matches("^SCAN .* INDEX IX_Specimens_Price$", PlanOf(rows.OrderBy(row => row.Price).Take(10)));
        Assert.Matches("^SCAN .* INDEX IX_Specimens_At$", PlanOf(rows.OrderByDescending(row => row.At)));
        Assert.Null(view.Database.GetDbConnection().ExecuteScalar(Collations.FindOthers));
    }

    [Fact]
    public async Task A_query_filter_finds_only_its_own_tenant()
    {
        await using var view = await StartAsync(new Ticket { Id = "acme:1" }, new Ticket { Id = "Acme:2" });

        Assert.Equal(["acme:1"], await view.Set<Ticket>().Select(ticket => ticket.Id).ToListAsync());
    }

    [Fact]
    public async Task A_handler_updates_and_deletes_the_rows_that_its_code_means()
    {
        var guid = new Guid("0a1b2c3d-0000-8000-a000-00000000000f");
        await using var view = await StartAsync(
            new Specimen { Id = 1, Name = "acme:Ö", Guid = guid, Price = 9.5m },
            new Specimen { Id = 2, Name = "Acme:" });
        _copy.Handler.After = async (_, rows) =>
        {
            await rows.Set<Specimen>().Where(row => row.Name.StartsWith("Acme:")).ExecuteDeleteAsync();
            await rows.Set<Specimen>().ExecuteUpdateAsync(set => set
                .SetProperty(row => row.Name, row => row.Name.ToLower() + row.Guid)
                .SetProperty(row => row.Price, row => Math.Max(row.Price, 10m))
                .SetProperty(row => row.Stage, row => row.Stage + 1)
                .SetProperty(row => row.Zoned, row => row.Zoned.AddDays(1)));
        };

        await _copy.BookAsync("a", 1);

        var left = await view.Set<Specimen>().SingleAsync(row => row.Stage == Stage.Paid);
        Assert.Equal(($"acme:ö{guid}", 10m, 2), (left.Name, left.Price, left.Zoned.Day));
        Assert.Equal(1, await view.Set<Specimen>().CountAsync());
    }

    [Fact]
    public async Task Plain_SQL_and_linq2db_compare_decimals_as_numbers()
    {
        await using var view = await StartAsync(
            new Ticket { Id = "acme:a", Price = 9.5m }, new Ticket { Id = "acme:b", Price = 120 },
            new Ticket { Id = "acme:c", Price = 60, Opened = Noon });
        await view.Database.OpenConnectionAsync();
        var connection = view.Database.GetDbConnection();
        var tickets = view.Set<Ticket>().ToLinqToDB().Where(ticket => ticket.Price > 50);

        const string Dear = "SELECT Price FROM Ticket WHERE Price > 50 ORDER BY Price";
        Assert.Equal(["60.0", "120.0"], connection.Query<string>(Dear));
        const string Above = "SELECT COUNT(*) FROM Ticket WHERE CAST(COALESCE(Price, 0) AS REAL) > @limit";
        Assert.Equal(2, connection.ExecuteScalar<int>(Above, new { limit = 50m }));
        Assert.Equal(120m, connection.ExecuteScalar<decimal>("SELECT MAX(Price) FROM Ticket"));
        Assert.Equal([60m, 120m], tickets.OrderBy(ticket => ticket.Price).Select(ticket => ticket.Price));
        Assert.Equal(DateTimeKind.Utc, tickets.Single(ticket => ticket.Opened == Noon).Opened.Kind);
    }

    [Fact]
    public async Task A_decimal_with_a_numeric_column_type_stays_a_number()
    {
        await using var view = await StartAsync<Shop>(
            new Offer { Id = 1, Real = 9.5m, Fixed = 9.5m }, new Offer { Id = 2, Real = 120, Fixed = 120 },
            new Offer { Id = 3 });
        await view.Database.OpenConnectionAsync();
        var (connection, offers, limit) = (view.Database.GetDbConnection(), view.Set<Offer>(), 50m);
        Expression<Func<Offer, bool>>[] tests =
        [
            row => row.Real > limit, row => row.Fixed == 120, row => (row.Fixed ?? 0) > limit,
            row => (row.Id > 0 ? row.Real : 0) > limit, row => row.Real * 2 > limit,
            row => new[] { limit, 120 }.Contains(row.Real), row => (row.Fixed ?? row.Real) == 120,
            row => offers.Where(one => one.Id == row.Id).Select(one => one.Real).First() > limit,
        ];

        Assert.Equal([2], connection.Query<int>("SELECT Id FROM Offer GROUP BY Id HAVING MAX(Real) > 50"));
        Assert.Equal([2], connection.Query<int>("SELECT Id FROM Offer WHERE COALESCE(Fixed, 0) > 50"));
        Assert.All(tests, test => Assert.Equal([2], offers.Where(test).Select(row => row.Id)));
        Assert.Equal([3, 1, 2], offers.OrderBy(row => row.Fixed ?? 0).Select(row => row.Id));
        Assert.Equal((129.5m, 120m), (offers.Sum(row => row.Real), offers.Max(row => row.Real)));
    }

    [Fact]
    public async Task A_prefix_ignores_case_in_a_NOCASE_column_and_uses_its_index()
    {
        await using var view = await StartAsync<Shop>(
            new Offer { Id = 1, Code = "az1" }, new Offer { Id = 2, Code = "AZ2" },
            new Offer { Id = 3, Code = "a_" });
        await view.Database.OpenConnectionAsync();
        var (offers, prefix) = (view.Set<Offer>(), "AZ");
        var any = offers.Where(row => row.Code.StartsWith(prefix));
        var exact = offers.Where(row => row.Code.StartsWith(prefix, StringComparison.Ordinal));

        Assert.Equal([1, 2], any.Select(row => row.Id).ToList().Order());
        Assert.Equal([2], exact.Select(row => row.Id));
        Assert.Equal(2, offers.OrderBy(row => row.Id).Take(9).Count(row => row.Code.StartsWith("Az")));
        Assert.All([any, exact], query => Assert.Matches("^SEARCH .* INDEX IX_", PlanOf(query)));
    }

    [Fact]
    public async Task An_operation_reads_and_writes_the_forms_of_converters()
    {
        await using var view = await StartAsync(
            new Ticket { Id = "acme:a", Opened = Noon, Due = Noon.AddDays(1) },
            new Ticket { Id = "acme:b", Opened = Noon, Due = Noon.AddDays(3) });

        var soon = view.Set<Ticket>().Where(ticket => ticket.Due < ticket.Opened.AddDays(2));

        Assert.Equal([6], await soon.Select(ticket => ticket.Due.Day).ToListAsync());
        Assert.Single(view.Set<Ticket>().Where(ticket => ticket.Opened.Date.AddDays(2) > ticket.Due));
    }

    [Fact]
    public async Task The_last_select_may_mix_operations_with_the_code_of_the_application()
    {
        await using var view = await StartAsync(new Specimen { Name = "Ö", Price = 9.5m, At = Noon });

        var row = await view.Set<Specimen>().Select(one => new
        {
            Text = Twice(one.Name.ToLower()).ToUpper() + one.Price,
            IsDear = Twice(one.Price) > 10,
            Local = one.At.ToLocalTime(),
            Length = (int?)one.Note!.Length,
        }).SingleAsync();

        Assert.Equal(
            ("ÖÖ9.5", true, DateTimeKind.Local, null), (row.Text, row.IsDear, row.Local.Kind, row.Length));
    }

    [Fact]
    public async Task A_group_joins_its_values_as_CSharp_writes_them()
    {
        var guid = new Guid("0a1b2c3d-0000-8000-a000-00000000000f");
        await using var view = await StartAsync(new Specimen { Guid = guid });

        var texts = view.Set<Specimen>().GroupBy(row => row.Name)
            .Select(group => string.Join(",", group.Select(row => row.Guid)));

        Assert.Equal([$"{guid}"], await texts.ToListAsync());
    }

    [Fact]
    public async Task A_computed_enum_meets_one_that_is_stored_by_name()
    {
        await using var view = await StartAsync(new Specimen { Stage = Stage.Paid });
        var rows = view.Set<Specimen>();

        var chosen = rows.Select(
            row => !row.IsOn ? (row.IsOn ? Stage.Open : (Stage?)null) ?? Stage.Paid : row.Stage);
        var computed = rows.Select(row => row.IsOn ? Stage.Open : Stage.Paid);

        Assert.Equal(1, await chosen.Concat(rows.Select(row => row.Stage)).Distinct().CountAsync());
        Assert.Equal(1, await rows.CountAsync(row => computed.Contains(row.Stage)));
    }

    [Fact]
    public async Task A_row_for_which_a_condition_would_throw_is_left_out()
    {
        await using var view = await StartAsync(new Specimen { Name = "a" });
        var rows = view.Set<Specimen>();

        Assert.Equal(0, await rows.CountAsync(row => row.Note!.EndsWith("a") || row.Note.StartsWith("a")));
        Assert.Equal(0, await rows.CountAsync(row => 1 / row.Count > 0 || row.Name.Substring(5) == ""));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _copy.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();

    private static string PlanOf(IQueryable query)
    {
        using var command = query.CreateDbCommand();
        command.CommandText = $"EXPLAIN QUERY PLAN {command.CommandText}";
        using var reader = command.ExecuteReader();
        var steps = new List<string>();
        while (reader.Read()) steps.Add(reader.GetString(3));
        return string.Join("; ", steps);
    }

    private static string Twice(string text) => text + text;

    private static decimal Twice(decimal number) => 2 * number;

    private Task<SumBook> StartAsync(params object[] stored) => StartAsync<Cabinet>(stored);

    private async Task<SumBook> StartAsync<TRows>(params object[] stored)
        where TRows : SumBook
    {
        _copy.Handler.After = (_, rows) => rows.AddRangeAsync(stored);
        await _copy.Start<TRows, Bookkeeper>().BookAsync("a", 1);
        await _copy.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit);
        return _copy.Open();
    }

    internal sealed class Ticket
    {
        public required string Id { get; init; }

        public decimal Price { get; init; }

        public DateTime Opened { get; init; }

        public DateTime Due { get; init; }
    }

    internal sealed class Offer
    {
        public int Id { get; init; }

        public string Code { get; init; } = "";

        public decimal Real { get; init; }

        public decimal? Fixed { get; init; }
    }

    internal sealed class Shop(DbContextOptions<Shop> options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var offers = modelBuilder.Entity<Offer>();
            offers.Property(offer => offer.Id).ValueGeneratedNever();
            offers.Property(offer => offer.Code).UseCollation("NOCASE");
            offers.Property(offer => offer.Real).HasColumnType("REAL");
            offers.Property(offer => offer.Fixed).HasColumnType("decimal(18,2)");
            offers.HasIndex(offer => offer.Code);
        }
    }

    internal sealed class Cabinet(DbContextOptions<Cabinet> options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            Specimen.Map(modelBuilder);
            modelBuilder.Entity<Ticket>().HasQueryFilter(ticket => ticket.Id.StartsWith("acme:"))
                .Property(ticket => ticket.Due)
                .HasConversion(time => time.Ticks, ticks => new DateTime(ticks));
        }
    }
}
