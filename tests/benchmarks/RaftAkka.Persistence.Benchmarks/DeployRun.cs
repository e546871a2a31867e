using System.Diagnostics;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using RaftAkka.Persistence.Benchmarks.Rivals;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// The first minute after all instances have started, when no aggregate is in memory. The new builds leave
/// <c>Apply</c> alone, so they should replay nothing.
/// </summary>
internal sealed class DeployRun(CounterService service)
{
    private const int ShortHistory = 500, LongHistory = 1_000;
    private const int Steps = 6;

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(10);

    private readonly CounterCallers _callers = new(service.Addresses);

    public static async Task RunAsync()
    {
        using var builds = new TempFolder();
        var first = new Contender("aggregates");
        await RivalRun.WithServiceAsync(first, async service =>
        {
            var run = new DeployRun(service);
            await run._callers.FillAsync();
            await run.FillAsync(from: 1, to: ShortHistory);
            var second = Rebuild(first, builds["second"]);
            await run.MeasureAsync($"a new build, {ShortHistory:N0} events", second);
            await run.FillAsync(from: ShortHistory, to: LongHistory);
            await run.MeasureAsync($"the same build, {LongHistory:N0} events", second);
            await run.MeasureAsync($"a new build, {LongHistory:N0} events", Rebuild(first, builds["third"]));
        });
    }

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

    private async Task FillAsync(int from, int to)
    {
        await using var journal = new ServiceJournal(service.Servers);
        await HistoryFill.AddEventsAsync(journal.Client, known: from, count: to - from);
        _callers.OnAddedToEach(to - from);
        await _callers.SendAsync(CounterLoad.Reads with { Ids = 1, Connections = 1 }, TimeSpan.Zero);
        await HistoryFill.CopyFirstSnapshotAsync(journal.Client, to);

        // The fill's compactions outlast it, and are no cost of a deploy.
        await BusyCores.WaitForIdleAsync();
        Console.Error.WriteLine("The journal is filled.");
    }

    private async Task MeasureAsync(string title, Contender build)
    {
        await service.StopAsync();
        var start = DateTime.UtcNow;
        await service.StartAsync(build);
        await using var journal = new ServiceJournal(service.Servers);
        Console.WriteLine(title);
        for (var step = 1; step <= Steps; step++)
        {
            var clock = Stopwatch.StartNew();
            var latencies = await _callers.SendAsync(CounterLoad.Reads, Step);
            Console.WriteLine(
                $"  to {step * Step.TotalSeconds} s: {latencies.Count / clock.Elapsed.TotalSeconds:N0} reads "
                + $"a second; median {PairedFigures.Percentile(latencies, 50):N0} ms, p99 "
                + $"{PairedFigures.Percentile(latencies, 99):N0} ms, longest {latencies.Max():N0} ms");
        }

        var share = await HistoryFill.ShareOfSnapshotsSinceAsync(journal.Client, start);
        Console.WriteLine($"  {share:P0} of the snapshots are replaced.");
    }
}
