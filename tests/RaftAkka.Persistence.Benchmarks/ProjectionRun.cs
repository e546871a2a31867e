using System.Diagnostics;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence.Benchmarks.Load;
using RaftAkka.Persistence.Benchmarks.Servers;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// A projection that adds to a total, while 1,000 actors write as fast as three servers allow.
/// </summary>
internal static class ProjectionRun
{
    private const int Actors = 1000;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);

    /// <returns>0 if every projection was exact, and ended within a second of the last write.</returns>
    public static async Task<int> RunAsync(TimeSpan duration)
    {
        using var folder = new TempFolder();
        using var cluster = new JournalCluster(folder.Path);
        await cluster.StartAsync();
        await using var application = Application.OnRaft(cluster.Seeds);
        await MeasureAsync(application, "warm-up", workers: 2, WarmUp);

        Console.WriteLine("| workers | writes a second | largest lag, ms | end after last write, ms |");
        Console.WriteLine("|---:|---:|---:|---:|");
        Console.WriteLine($"| none | {await application.WriteRateAsync(Actors, "none", duration):N0} | | |");
        var keepsUp = true;
        foreach (var workers in (int[])[1, 4, 16])
        {
            var (rate, lag, rest) = await MeasureAsync(application, $"with-{workers}", workers, duration);
            Console.WriteLine(
                $"| {workers} | {rate:N0} | {lag.TotalMilliseconds:N0} | {rest.TotalMilliseconds:N0} |");
            keepsUp &= rest < TimeSpan.FromSeconds(1);
        }

        return keepsUp ? 0 : 1;
    }

    private static async Task<(double Rate, TimeSpan Lag, TimeSpan Tail)> MeasureAsync(
        Application application, string tag, int workers, TimeSpan duration)
    {
        var projections = RaftProjections.Get(application.System);
        projections.Start(tag, (_, context) =>
        {
            context.Add("events", 1);
            return Task.CompletedTask;
        }, new() { Tag = tag, Workers = workers });
        await using var writers = await application.StartAsync(tag, Actors);
        using var end = new CancellationTokenSource(duration);
        var (clock, lag) = (Stopwatch.StartNew(), TimeSpan.Zero);
        var writing = writers.AskAsync(new Write(tag) { Until = end.Token });
        while (await Task.WhenAny(writing, Task.Delay(250)) != writing)
            if ((await projections.GetStatusAsync(tag)).Lag is var now && now > lag) lag = now;

        var (written, time) = (await writing, clock.Elapsed);
        await projections.WaitForEndAsync(tag, TimeSpan.FromMinutes(5));
        var rest = clock.Elapsed - time;
        var counted = await projections.GetTotalAsync(tag, "events");
        return counted == written
            ? (written / time.TotalSeconds, lag, rest)
            : throw new InvalidOperationException($"{counted} of {written} events were counted");
    }
}
