using System.Diagnostics;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using RaftAkka.Persistence.Benchmarks.Rivals;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>What a new build costs aggregates with long histories. A failed call ends the run.</summary>
internal sealed class DeployRun(CounterService service, int ids, TimeSpan period)
{
    private const int FirstHistoryMax = 250_000;

    private static readonly Contender Current = new("aggregates");

    private readonly CounterCallers _callers = new(service.Addresses);

    /// <summary>
    /// The rate after all instances have restarted with a new build that leaves <c>Apply</c> alone, and with
    /// the same build. The order cancels a drift of the machine's speed.
    /// </summary>
    public static async Task RunAsync(int ids, int events, TimeSpan period)
    {
        using var builds = new TempFolder();
        await RivalRun.WithServiceAsync(Current, async service =>
        {
            var run = new DeployRun(service, ids, period);
            await HistoryFill.RunAsync(service, run._callers, ids, events);

            // Only the first restart follows the fill, so it is not comparable.
            await run.RestartAsync("the first restart, which does not count", Current);
            var (build, same, other) = (Current, 0.0, 0.0);
            foreach (var (at, isNew) in ((bool[])[false, true, true, false, true, false]).Index())
                if (isNew)
                    other += await run.RestartAsync("a new build", build = Rebuild(Current, builds[$"{at}"]));
                else
                    same += await run.RestartAsync("the same build", build);
            Console.WriteLine($"A new build keeps {other / same:F2} of the same build's rate.");
        });
    }

    /// <summary>
    /// Replaces an earlier release's instances one by one. As a load balancer would, the load avoids the
    /// instance that restarts.
    /// </summary>
    public static Task RunUpgradeAsync(string folder, int ids, int events, TimeSpan period) =>
        RivalRun.WithServiceAsync(new Contender($"{Current.Name}={folder}"), async service =>
        {
            var run = new DeployRun(service, ids, period);
            await HistoryFill.RunAsync(service, run._callers, ids, events);
            var (load, start) = (run.Sized(CounterLoad.Mixed), DateTime.UtcNow);
            await run.MeasureAsync("the earlier release", load);
            foreach (var (number, address) in service.Addresses.Index())
            {
                var replacing = service.ReplaceAsync(number, Current);
                await ReportAsync(
                    $"instance {number} restarts",
                    run._callers.SendAsync(
                        load, [.. service.Addresses.Except([address])], _ => replacing.IsCompleted));
                await replacing;
                await run.MeasureAsync($"instance {number} is upgraded", load);
            }

            var clock = Stopwatch.StartNew();
            await run._callers.ReadAllAsync(ids);
            Console.WriteLine($"All instances have read all counters in {clock.Elapsed.TotalSeconds:N0} s.");
            await run.ReportSnapshotsAsync(start);
            Console.WriteLine("No call has failed.");
        });

    /// <summary>Doubles one counter's history, until the command that needs its replay times out.</summary>
    public static Task RunReplaysAsync(int eventsMax) => RivalRun.WithServiceAsync(Current, async service =>
    {
        await using var journal = new ServiceJournal(service.Servers);
        var (fill, stored) = (new HistoryFill(journal.Client, counters: 1), 1);
        await AddAsync();
        for (var events = Math.Min(FirstHistoryMax, eventsMax); events <= eventsMax; events *= 2)
        {
            // A load without a snapshot replays the same events as one with a snapshot of other code.
            await fill.AddEventsAsync(events - stored);
            await fill.RemoveSnapshotsAsync();
            var clock = Stopwatch.StartNew();
            var call = AddAsync();
            await ((Task)call).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var outcome = call.IsFaulted ? "fails" : $"answers {await call:N0}";
            Console.Write($"{events:N0} events: the call {outcome} after {clock.Elapsed.TotalSeconds:F1} s");
            await fill.AwaitFirstSnapshotAsync(events);
            Console.WriteLine($", and the snapshot is saved after {clock.Elapsed.TotalSeconds:F1} s.");
            if (call.IsFaulted) break;

            stored = await call;
        }

        async Task<int> AddAsync()
        {
            using var connection = new CounterConnection();
            await connection.OpenAsync(service.Addresses[0]);
            return await connection.AddAsync(counter: 0, CounterCallers.NewKey());
        }
    });

    // A changed line of the source would give the program another module version id, too.
    private static Contender Rebuild(Contender original, string folder)
    {
        var source = Path.GetDirectoryName(original.Program)!;
        foreach (var file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(folder, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        var rebuilt = new Contender($"{original.Name}={folder}");
        var image = File.ReadAllBytes(rebuilt.Program);
        using var reader = new PEReader([.. image]);
        var metadata = reader.GetMetadataReader();
        var id = metadata.GetGuid(metadata.GetModuleDefinition().Mvid).ToByteArray();
        Guid.NewGuid().ToByteArray().CopyTo(image, image.AsSpan().IndexOf(id));
        File.WriteAllBytes(rebuilt.Program, image);
        return rebuilt;
    }

    /// <returns>The calls a second.</returns>
    private static async Task<double> ReportAsync(string title, Task<List<double>> load)
    {
        var clock = Stopwatch.StartNew();
        var latencies = await load;
        var rate = latencies.Count / clock.Elapsed.TotalSeconds;
        Console.WriteLine(
            $"{title}: {rate:N0} calls a second for {clock.Elapsed.TotalSeconds:N0} s; median "
            + $"{PairedFigures.Percentile(latencies, 50):N0} ms, p99 "
            + $"{PairedFigures.Percentile(latencies, 99):N0} ms, longest {latencies.Max():N0} ms");
        return rate;
    }

    private CounterLoad Sized(CounterLoad load) =>
        load with { Ids = ids, Connections = Math.Min(ids, load.Connections) };

    private Task<double> MeasureAsync(string title, CounterLoad load) =>
        ReportAsync(title, _callers.SendAsync(load, period));

    private async Task<double> RestartAsync(string title, Contender build)
    {
        await service.StopAsync();
        var start = DateTime.UtcNow;
        await service.StartAsync(build);
        var rate = await MeasureAsync(title, Sized(CounterLoad.Reads));
        await ReportSnapshotsAsync(start);
        return rate;
    }

    private async Task ReportSnapshotsAsync(DateTime since)
    {
        await using var journal = new ServiceJournal(service.Servers);
        var share = await new HistoryFill(journal.Client, ids).ShareOfSnapshotsSinceAsync(since);
        Console.WriteLine($"  {share:P0} of the snapshots are replaced.");
    }
}
