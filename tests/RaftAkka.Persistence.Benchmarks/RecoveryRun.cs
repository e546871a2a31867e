using System.Diagnostics;
using Akka.Actor;
using RaftAkka.Persistence.Benchmarks.Load;
using RaftAkka.Persistence.Benchmarks.Servers;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// Many actors of ten events recover with a snapshot store, in another order than they were written. A tenth
/// of them starts at once, and all stay alive. A failed recovery or a missing event ends the run.
/// </summary>
internal static class RecoveryRun
{
    private const int EventsEach = 10;
    private const int Steps = 10;
    private const int WritersMax = 1000;

    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(5);

    public static async Task RunAsync(int actors)
    {
        using var folder = new TempFolder();
        using var cluster = new JournalCluster(folder.Path);
        await cluster.StartAsync();
        await using var application = Application.OnRaft(cluster.Seeds);
        var ids = await FillAsync(application, actors);
        new Random(1).Shuffle(ids);

        Console.WriteLine("| actors | seconds for these | heap, MB | a server's peak, MB |");
        Console.WriteLine("|---:|---:|---:|---:|");
        var alive = 0;
        foreach (var step in ids.Chunk((actors + Steps - 1) / Steps))
        {
            var clock = Stopwatch.StartNew();
            var counts = await Task.WhenAll(step.Select(id => application.System
                .ActorOf(Props.Create<Writer>(id, application.SnapshotStore))
                .Ask<long>("count", StepTimeout)));
            if (counts.Any(count => count != EventsEach))
                throw new InvalidOperationException($"An actor has not recovered {EventsEach} events.");

            Console.WriteLine(
                $"| {alive += step.Length:N0} | {clock.Elapsed.TotalSeconds:F1} "
                + $"| {GC.GetTotalMemory(forceFullCollection: true) / 1e6:F0} "
                + $"| {cluster.PeakMegabytes:F0} |");
        }
    }

    private static async Task<string[]> FillAsync(Application application, int actors)
    {
        var ids = new List<string>();
        while (ids.Count < actors)
        {
            var (name, count) = ($"{ids.Count}", Math.Min(WritersMax, actors - ids.Count));
            await using var writers = await application.StartAsync(name, count);
            await writers.AskAsync(new Write(null) { EventsPerWrite = EventsEach });
            ids.AddRange(Enumerable.Range(0, count).Select(number => $"{name}-{number}"));
        }

        return [.. ids];
    }
}
