using System.Diagnostics;
using Akka.Actor;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Persistence.Benchmarks.Viewing;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using Shop;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// What a deploy of the manual's view costs a client of three servers. Two ways take turns, and the ratio of
/// their CPU times in this process counts. The first pair warms up.
/// </summary>
internal sealed class ViewBuildRun(JournalCluster cluster, string directory)
{
    private const string Name = "orders";

    private static readonly TimeSpan Long = TimeSpan.FromHours(2);

    /// <returns>
    /// 0 if, for orders that are paid at once, the batch handler takes a quarter of the CPU time of one for
    /// single events. Late payments have no target.
    /// </returns>
    public static async Task<int> RunBuildsAsync(int events, int pairs)
    {
        object[] life = [new Placed(10), new Paid(10)];
        Console.WriteLine("Each order is paid at once, so a batch writes its row once:");
        var prompt = await RunAsync(run => run.MeasureBuildsAsync(events / 2, pairs, [life]));
        Console.WriteLine("All orders are placed before the first is paid, so each event costs a statement:");
        await RunAsync(run => run.MeasureBuildsAsync(events / 2, pairs, life.Chunk(1)));
        return prompt >= 4 ? 0 : 1;
    }

    /// <returns>0 if a start with an added index costs at most twice its <c>CREATE INDEX</c>.</returns>
    public static async Task<int> RunIndexesAsync(int rows, int pairs) =>
        await RunAsync(run => run.MeasureIndexesAsync(rows, pairs)) <= 2 ? 0 : 1;

    private static async Task<double> RunAsync(Func<ViewBuildRun, Task<List<double>>> measure)
    {
        using var folder = new TempFolder();
        using var cluster = new JournalCluster(folder["journal"]);
        await cluster.StartAsync();
        var ratios = (await measure(new ViewBuildRun(cluster, folder.Path)))[1..];
        var median = PairedFigures.Percentile(ratios, 50);
        Console.WriteLine($"ratio of CPU times: {median:F2}, from {ratios.Min():F2} to {ratios.Max():F2}");
        return median;
    }

    private static async Task<Cost> MeasureAsync(Func<Task> work)
    {
        GC.Collect();
        var (before, clock) = (Environment.CpuUsage.TotalTime, Stopwatch.StartNew());
        await work();
        return new Cost(Environment.CpuUsage.TotalTime - before, clock.Elapsed);
    }

    private static async Task ExecuteAsync(string file, string sql)
    {
        await using var connection = new SqliteConnection($"Data Source={file};Pooling=false");
        await connection.OpenAsync();
        await using var command = new SqliteCommand($"PRAGMA synchronous = NORMAL; {sql}", connection);
        await command.ExecuteNonQueryAsync();
    }

    private async Task<List<double>> MeasureBuildsAsync(int orders, int pairs, IEnumerable<object[]> writes)
    {
        foreach (var events in writes) await WriteAsync(orders, events);
        var ratios = new List<double>();
        for (var pair = 0; pair <= pairs; pair++)
        {
            var single = await StartAsync<OrderList, SingleOrderRows>($"single-{pair}", paid: orders);
            var batches = await StartAsync<OrderList, OrderRows>($"batches-{pair}", paid: orders);
            Console.WriteLine(
                $"one at a time: {single.Per(2 * orders)}; in batches: {batches.Per(2 * orders)}");
            ratios.Add(single.Cpu / batches.Cpu);
        }

        return ratios;
    }

    private async Task<List<double>> MeasureIndexesAsync(int rows, int pairs)
    {
        await WriteAsync(orders: 1, [new Populated(rows)]);
        var (ratios, paid) = (new List<double>(), rows - (rows / 10));
        for (var pair = 0; pair <= pairs; pair++)
        {
            await StartAsync<OrderList, ManyOrderRows>(Name, paid);
            var file = Directory.GetFiles(Path.Combine(directory, Name, $"view-{Name}"), "*.db").Single();
            var alone = await MeasureAsync(() => ExecuteAsync(file, "CREATE INDEX alone ON Orders (Amount)"));
            await ExecuteAsync(file, "DROP INDEX alone");

            var start = await StartAsync<OrdersByAmount, ManyOrderRows>(Name, paid);
            if (!File.Exists(file)) throw new InvalidOperationException("The view was built again.");

            Console.WriteLine($"a start with the added index: {start}; CREATE INDEX alone: {alone}");
            ratios.Add(start.Cpu / alone.Cpu);
        }

        return ratios;
    }

    // Measures from the start of a view until it has caught up, and then checks its rows.
    private async Task<Cost> StartAsync<TContext, THandler>(string folder, int paid)
        where TContext : DbContext
        where THandler : class, IViewHandler<TContext>
    {
        await using var copy = Application.OnRaft(cluster.Seeds);
        var views = RaftViews.Get(copy.System);
        IDbContextFactory<TContext> contexts = null!;
        var cost = await MeasureAsync(() =>
        {
            contexts = views.Start<TContext, THandler>(Name, Path.Combine(directory, folder));
            return views.WaitForEndAsync(Name, Long);
        });

        await using var rows = contexts.CreateDbContext();
        var found = await rows.Set<OrderRow>().CountAsync(order => order.Status == "paid");
        return found == paid ? cost : throw new InvalidOperationException($"{found} of {paid} are paid");
    }

    private async Task WriteAsync(int orders, object[] events)
    {
        await using var writer = Application.OnRaft(cluster.Seeds);
        var limit = new ParallelOptions { MaxDegreeOfParallelism = 200 };
        await Parallel.ForAsync(0, orders, limit, async (number, token) =>
        {
            var actor = writer.System.ActorOf(Props.Create<Depositor>($"order-{number}"));
            await actor.Ask<bool>(events, Long, token);
            await actor.GracefulStop(Long);
        });
    }

    private sealed record Cost(TimeSpan Cpu, TimeSpan Time)
    {
        public string Per(int events) =>
            $"{Cpu.TotalMicroseconds / events:N0} µs of CPU an event, "
            + $"{events / Time.TotalSeconds:N0} a second";

        public override string ToString() => $"{Cpu.TotalSeconds:F2} s of CPU in {Time.TotalSeconds:F2} s";
    }
}
