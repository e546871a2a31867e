using System.Diagnostics;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Cluster.Projections;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// A projection that adds to a total, while 1,000 actors write as fast as three servers allow.
/// </summary>
internal static class ProjectionRun
{
    private const int Actors = 1000;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LagMax = TimeSpan.FromSeconds(1);

    // In a run of 20 s, a projection that is 1 % slower than the writers exceeds this.
    private static readonly TimeSpan GrowthMax = TimeSpan.FromMilliseconds(100);

    /// <returns>0 if every projection was exact, and its lag stayed small and did not grow.</returns>
    public static async Task<int> RunAsync(TimeSpan duration)
    {
        using var folder = new TempFolder();
        using var cluster = new JournalCluster(folder.Path);
        await cluster.StartAsync();
        await using var application = Application.OnRaft(cluster.Seeds);
        await MeasureAsync(application, "warm-up", workers: 2, WarmUp);

        Console.WriteLine(
            "| workers | writes a second | median lag in the first third, ms | in the last | largest |");
        Console.WriteLine("|---:|---:|---:|---:|---:|");
        var alone = await application.WriteRateAsync(Actors, "none", duration);
        Console.WriteLine($"| none | {alone:N0} | | | |");
        var keepsUp = true;
        foreach (var workers in (int[])[1, 4, 16])
        {
            var (rate, lags) = await MeasureAsync(application, $"with-{workers}", workers, duration);
            var third = (lags.Length + 2) / 3;
            var (first, last) =
                (PairedFigures.Percentile(lags[..third], 50), PairedFigures.Percentile(lags[^third..], 50));
            Console.WriteLine($"| {workers} | {rate:N0} | {first:N0} | {last:N0} | {lags.Max():N0} |");
            keepsUp &= lags.Max() < LagMax.TotalMilliseconds && last - first <= GrowthMax.TotalMilliseconds;
        }

        return keepsUp ? 0 : 1;
    }

    private static async Task<(double Rate, double[] Lags)> MeasureAsync(
        Application application, string tag, int workers, TimeSpan duration)
    {
        var projections = RaftProjections.Get(application.System);
        projections.Start(tag, (_, context) =>
        {
            context.Add("events", 1);
            return Task.CompletedTask;
        }, new() { Tag = tag, AllowsUnusedTag = true, Workers = workers });
        await using var writers = await application.StartAsync(tag, Actors);
        using var end = new CancellationTokenSource(duration);
        var (clock, lags) = (Stopwatch.StartNew(), new List<double>());
        var writing = writers.AskAsync(new Write(tag) { Until = end.Token });
        while (await writing.OutlastsAsync(TimeSpan.FromMilliseconds(250)))
            lags.Add((await projections.GetStatusAsync(tag)).Lag.TotalMilliseconds);

        var (written, time) = (await writing, clock.Elapsed);
        await projections.WaitForEndAsync(tag, TimeSpan.FromMinutes(5));
        var counted = await projections.GetTotalAsync(tag, "events");
        return counted == written
            ? (written / time.TotalSeconds, [.. lags])
            : throw new InvalidOperationException($"{counted} of {written} events were counted");
    }
}
