using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Campaigns.Watch;
using RaftAkka.Persistence.Benchmarks.Viewing;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// The rates of a view's rebuild and of its queries, on a client of three servers. The view has one row for
/// each event. Each query confirms its freshness, and its answer is checked.
/// </summary>
internal sealed class ViewRateRun(int events, int rounds)
{
    private const string Name = "sales";
    private const int Page = 20;
    private const int ManyCallers = 8;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);

    private readonly decimal _sum = Enumerable.Range(0, events).Sum(Sold.PriceOf);

    private int SalesOfFirstCustomer => (events + Sold.Customers - 1) / Sold.Customers;

    public async Task RunAsync()
    {
        using var folder = new TempFolder();
        using var cluster = new JournalCluster(folder["journal"]);
        await cluster.StartAsync();
        await Sold.WriteAsync(cluster, events);

        var builds = new List<double>();
        for (var round = 0; round <= rounds; round++)
        {
            await using var copy = Application.OnRaft(cluster.Seeds);
            var (views, clock) = (RaftViews.Get(copy.System), Stopwatch.StartNew());
            var contexts = views.Start<SaleList, SaleRows>(Name, folder[$"copy-{round}"]);
            if (round == 0)
            {
                await Task.Delay(WarmUp);
                continue;
            }

            await views.WaitForEndAsync(Name, TimeSpan.FromHours(1));
            builds.Add(events / clock.Elapsed.TotalSeconds);
            if (round < rounds) continue;

            Console.WriteLine($"a rebuild of {events:N0} events: {Spread.Of(builds)} a second");
            await MeasureQueriesAsync(contexts);
        }
    }

    // A turn ends when each caller has its last answer.
    private static async Task<double> RateAsync(Func<Task> query, int callers, TimeSpan turn)
    {
        var (clock, answers) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Task.Run(async () =>
        {
            do
            {
                await query();
                Interlocked.Increment(ref answers);
            }
            while (clock.Elapsed < turn);
        })));
        return answers / clock.Elapsed.TotalSeconds;
    }

    [SuppressMessage("Globalization", "CA1304", Justification = "Applications write their queries so.")]
    [SuppressMessage("Globalization", "CA1310", Justification = "The same.")]
    [SuppressMessage("Globalization", "CA1311", Justification = "The same.")]
    [SuppressMessage("Performance", "CA1862", Justification = "The same.")]
    private async Task MeasureQueriesAsync(IDbContextFactory<SaleList> contexts)
    {
        (string Name, Func<IQueryable<SaleRow>, Task<bool>> IsRight)[] queries =
        [
            ("by key", FindAsync),
            ($"{Page} rows of an indexed range", ListRangeAsync),
            ("a scan with StartsWith", async sales => SalesOfFirstCustomer
                == await sales.CountAsync(sale => sale.Customer.StartsWith("Customer 000"))),
            ("a scan with ToLower", async sales => SalesOfFirstCustomer
                == await sales.CountAsync(sale => sale.Customer.ToLower().Contains("r 000 l"))),
            ("the sum of all decimals", async sales => await sales.SumAsync(sale => sale.Price) == _sum),
        ];
        Console.WriteLine($"| queries a second | one caller | {ManyCallers} callers |");
        Console.WriteLine("|---|---:|---:|");
        foreach (var (name, isRight) in queries)
        {
            // The JIT matters only to quick queries.
            if (await RateAsync(AskAsync, callers: 1, Turn) > 100)
                await RateAsync(AskAsync, ManyCallers, WarmUp);

            List<double> one = [], many = [];
            for (var round = 0; round < rounds; round++)
            {
                one.Add(await RateAsync(AskAsync, callers: 1, Turn));
                many.Add(await RateAsync(AskAsync, ManyCallers, Turn));
            }

            Console.WriteLine($"| {name} | {Spread.Of(one)} | {Spread.Of(many)} |");

            async Task AskAsync()
            {
                await using var list = contexts.CreateDbContext();
                if (!await isRight(list.Sales))
                    throw new InvalidOperationException($"{name}: a wrong answer");
            }
        }
    }

    private async Task<bool> FindAsync(IQueryable<SaleRow> sales)
    {
        var number = Random.Shared.Next(events);
        var key = Sold.KeyOf(number);
        return (await sales.SingleAsync(sale => sale.Id == key)).Price == Sold.PriceOf(number);
    }

    private async Task<bool> ListRangeAsync(IQueryable<SaleRow> sales)
    {
        var first = Random.Shared.Next(events - Page);
        var (from, to) = (Sold.TimeOf(first), Sold.TimeOf(first + Page));
        var rows = await sales.Where(sale => sale.Time >= from && sale.Time < to).OrderBy(sale => sale.Time)
            .ToListAsync();
        return rows.Count == Page && rows[0].Id == Sold.KeyOf(first);
    }
}
