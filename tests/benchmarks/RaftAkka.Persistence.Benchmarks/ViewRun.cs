using System.Diagnostics;
using Akka.Actor;
using Akka.Persistence.Query;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Campaigns.Watch;
using RaftAkka.Persistence.Benchmarks.Viewing;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;
using RaftAkka.Views;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>Views on a client of three servers, beside EF Core and SQLite alone.</summary>
internal sealed class ViewRun(string directory, Application writer, Application reader)
{
    private const int Rounds = 3;
    private const int EventsPerTransaction = 1000;
    private const int PageRows = 1_000_000;
    private const double MemoryGrowthMax = 100;

    private static readonly TimeSpan Long = TimeSpan.FromHours(2);

    private RaftViews Views => RaftViews.Get(reader.System);

    /// <returns>0 if the view meets its targets. A page's time has none.</returns>
    public static async Task<int> RunAsync(int events, bool measuresMemory)
    {
        using var folder = new TempFolder();
        using var cluster = new JournalCluster(folder["journal"]);
        await cluster.StartAsync();
        await using var writer = Application.OnRaft(cluster.Seeds);
        await using var reader = Application.OnRaft(cluster.Seeds);
        var run = new ViewRun(folder.Path, writer, reader);
        if (measuresMemory) return await run.MeasureMemoryAsync(events) ? 0 : 1;

        var meetsTargets = await run.MeasureBuildAsync(events);
        meetsTargets &= await run.MeasureDelayAsync();
        await run.MeasurePageAsync();
        return meetsTargets ? 0 : 1;
    }

    private static double ResidentMegabytes() => Environment.WorkingSet / 1e6;

    private static async Task RequireSumAsync(AccountList list, long expected)
    {
        if (await list.Accounts.SumAsync(row => row.Total) is var sum && sum != expected)
            throw new InvalidOperationException($"{sum} of {expected} events were counted");
    }

    private static async Task<double> TimePagesAsync(Func<AccountList> open, bool isView)
    {
        const int Pages = 2000;
        var clock = Stopwatch.StartNew();
        for (var page = 0; page < Pages; page++)
        {
            var below = PageRows - (page * 400L);
            await using var list = open();
            using var stale = isView ? list.AllowStaleReads() : null;
            var rows = await list.Accounts.Where(row => row.Total < below).OrderByDescending(row => row.Total)
                .Take(20).ToArrayAsync();
            if (rows.Length != 20) throw new InvalidOperationException($"a page has {rows.Length} rows");
        }

        return clock.Elapsed.TotalMicroseconds / Pages;
    }

    private async Task<bool> MeasureBuildAsync(int events)
    {
        // Each round of writes visits all ids, so a batch of events has no id twice.
        var ids = events / 5;
        for (var round = 0; round < 5; round++) await WriteAsync("account", ids, [new Deposited(1)]);

        List<double> built = [], alone = [], unsaved = [];
        for (var round = 0; round <= Rounds; round++)
        {
            var clock = Stopwatch.StartNew();
            var contexts = Start($"build-{round}", "account");
            await Views.WaitForEndAsync($"build-{round}", Long);
            built.Add(5 * ids / clock.Elapsed.TotalSeconds);
            await using (var list = contexts.CreateDbContext()) await RequireSumAsync(list, 5 * ids);

            alone.Add(await BuildAloneAsync(ids, savesEvery: 1));
            unsaved.Add(await BuildAloneAsync(ids, savesEvery: EventsPerTransaction));
        }

        // The first round warms up.
        var (view, plain) = (Spread.Of(built[1..]), Spread.Of(alone[1..]));
        Console.WriteLine(
            $"build: {view} events a second; EF Core alone {plain}; ratio {view.Median / plain.Median:F2}. "
            + $"Saving only every {EventsPerTransaction} events, EF Core takes {Spread.Of(unsaved[1..])}.");
        return view.Median / plain.Median >= 0.7;
    }

    // The events are in memory, and the file has the view's settings.
    private async Task<double> BuildAloneAsync(int ids, int savesEvery)
    {
        var file = Path.Combine(directory, $"{Guid.NewGuid()}.db");
        await using var connection = new SqliteConnection($"Data Source={file};Pooling=false");
        await connection.OpenAsync();
        await using var list =
            new AccountList(new DbContextOptionsBuilder<AccountList>().UseSqlite(connection).Options);
        await list.Database.ExecuteSqlRawAsync(
            "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA cache_size = -16384");
        await list.Database.EnsureCreatedAsync();
        list.Database.AutoSavepointsEnabled = false;

        var (handler, clock) = (new AccountRows(), Stopwatch.StartNew());
        foreach (var batch in Enumerable.Range(0, 5 * ids).Chunk(EventsPerTransaction))
        {
            await using var transaction = await list.Database.BeginTransactionAsync();
            foreach (var saved in batch.Chunk(savesEvery))
            {
                foreach (var at in saved)
                    await handler.HandleAsync(
                        new(Offset.Sequence(at), $"account-{at % ids}", 1, new Deposited(1), 0, []),
                        list, default);
                await list.SaveChangesAsync();
                list.ChangeTracker.Clear();
            }

            await transaction.CommitAsync();
        }

        var rate = 5 * ids / clock.Elapsed.TotalSeconds;
        await RequireSumAsync(list, 5 * ids);
        return rate;
    }

    private async Task<bool> MeasureDelayAsync()
    {
        var (contexts, delays) = (Start("delay", "delay"), new List<double>());
        var actor = writer.System.ActorOf(Props.Create<Depositor>("delay-0"));
        for (var total = 1; total <= 600; total++)
        {
            var clock = Stopwatch.StartNew();
            await actor.Ask<bool>(new object[] { new Deposited(1) }, Long);
            await using var list = contexts.CreateDbContext();
            await RequireSumAsync(list, total);
            if (total > 200) delays.Add(clock.Elapsed.TotalMilliseconds);
        }

        var median = PairedFigures.Percentile(delays, 50);
        Console.WriteLine(
            $"from Persist to a query on another copy: {median:F1} ms in the median; "
            + $"p99 {PairedFigures.Percentile(delays, 99):F1} ms");
        return median <= 10;
    }

    private async Task MeasurePageAsync()
    {
        await writer.System.ActorOf(Props.Create<Depositor>("page-0"))
            .Ask<bool>(new object[] { new Populated(PageRows) }, Long);
        var contexts = Start("page", "page");
        await Views.WaitForEndAsync("page", Long);

        var file = Directory.GetFiles(Path.Combine(directory, "view-page"), "*.db").Single();
        var plain = new DbContextOptionsBuilder<AccountList>().UseSqlite($"Data Source={file};Mode=ReadOnly")
            .UseQueryTrackingBehavior(QueryTrackingBehavior.NoTracking).Options;
        List<double> ofView = [], alone = [];
        for (var round = 0; round < 9; round++)
        {
            ofView.Add(await TimePagesAsync(contexts.CreateDbContext, isView: true));
            alone.Add(await TimePagesAsync(() => new AccountList(plain), isView: false));
        }

        var (view, other) = (Spread.Of(ofView[2..]), Spread.Of(alone[2..]));
        Console.WriteLine(
            $"a page of 20 from {PageRows:N0} rows, without the wait: {view} µs; "
            + $"EF Core alone {other} µs; ratio {view.Median / other.Median:F2}");
    }

    private async Task<bool> MeasureMemoryAsync(int events)
    {
        // Every tenth event changes a row, or EF Core alone would take most of an hour.
        var ids = events / 100;
        await WriteAsync(
            "account", ids, [.. Enumerable.Range(0, 100).Select(at => new Deposited(at % 10 == 0 ? 10 : 0))]);

        // The writer shares this process, and its garbage is not the view's.
        await writer.DisposeAsync();
        GC.Collect(2, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        var (before, peak, tenth) = (ResidentMegabytes(), 0.0, 0L);
        var contexts = Start("memory", "account");
        var build = Views.WaitForEndAsync("memory", Long);
        Console.WriteLine($"before the build: {before:N0} MB");
        while (await build.OutlastsAsync(TimeSpan.FromMilliseconds(500)))
        {
            peak = Math.Max(peak, ResidentMegabytes());
            if (Views.GetStatus("memory").Offset * 10 / (100L * ids) is var now && now == tenth) continue;

            tenth = now;
            Console.WriteLine($"after {now * 10} %: {ResidentMegabytes():N0} MB");
        }

        await using var list = contexts.CreateDbContext();
        await RequireSumAsync(list, 100L * ids);
        Console.WriteLine($"the peak was {peak - before:N0} MB above the start");
        return peak - before <= MemoryGrowthMax;
    }

    private IDbContextFactory<AccountList> Start(string name, string prefix) =>
        Views.Start<AccountList, AccountRows>(name, directory, new() { IdPrefixes = [$"{prefix}-"] });

    private Task WriteAsync(string prefix, int ids, object[] events)
    {
        var limit = new ParallelOptions { MaxDegreeOfParallelism = 50 };
        return Parallel.ForAsync(0, ids, limit, async (number, token) =>
        {
            var actor = writer.System.ActorOf(Props.Create<Depositor>($"{prefix}-{number}"));
            await actor.Ask<bool>(events, Long, token);
            await actor.GracefulStop(Long);
        });
    }
}
