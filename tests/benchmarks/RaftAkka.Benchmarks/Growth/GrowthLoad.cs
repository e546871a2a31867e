using System.Diagnostics;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Campaigns.Watch;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Benchmarks.Growth;

/// <summary>Overwrites random keys at a rate, lists all keys in a loop, and requests snapshots.</summary>
internal sealed class GrowthLoad(StateFleet fleet, int keys, int putsPerSecond)
{
    private const int BurstMax = 1_000;
    private const int ReportedStallMs = 150;
    private static readonly TimeSpan BurstInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan SnapshotInterval = TimeSpan.FromSeconds(20);

    public long Puts { get; private set; }

    public int Lists { get; private set; }

    public int FailedLists { get; private set; }

    /// <summary>The requested snapshots. The servers also take their own.</summary>
    public int Snapshots { get; private set; }

    public long Elections { get; private set; }

    /// <summary>The longest time until all puts of a burst were acknowledged.</summary>
    public double StallMs { get; private set; }

    public double PauseMs { get; private set; }

    /// <summary>The peak of the largest server since its start.</summary>
    public double ResidentMiB { get; private set; }

    public async Task RunAsync(TimeSpan time)
    {
        var collections = fleet.Nodes.Processes.Select(node => GcWatch.On(node.Process)).ToList();
        var first = (await fleet.Raft.StatusAsync()).Term;
        using var end = new CancellationTokenSource(time);
        await Task.WhenAll(WriteAsync(end.Token), ListAsync(end.Token), SnapshotAsync(end.Token));

        Elections = (await fleet.Raft.StatusAsync()).Term.Value - first.Value;
        collections.ForEach(watch => watch.Dispose());
        PauseMs = collections.Max(watch => watch.Take().LongestMs);
        foreach (var node in fleet.Nodes.Processes)
        {
            using var process = Process.GetProcessById(node.Process);
            ResidentMiB = Math.Max(ResidentMiB, process.PeakWorkingSet64 >> 20);
        }
    }

    private async Task WriteAsync(CancellationToken end)
    {
        var (random, value, watch) = (new Random(1), new byte[GrowthRun.ValueBytes], Stopwatch.StartNew());
        using var timer = new PeriodicTimer(BurstInterval);
        while (!end.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            var start = watch.Elapsed;
            var due = (int)Math.Min(BurstMax, (start.TotalSeconds * putsPerSecond) - Puts);
            await Task.WhenAll(Enumerable.Range(0, due)
                .Select(_ => fleet.Keys.PutAsync(GrowthRun.KeyOf(random.Next(keys)), value)));
            Puts += due;
            var waited = (watch.Elapsed - start).TotalMilliseconds;
            StallMs = Math.Max(StallMs, waited);
            if (waited > ReportedStallMs)
                Console.Error.WriteLine($"  a stall of {waited:F0} ms after {start.TotalSeconds:F1} s");
        }
    }

    private async Task ListAsync(CancellationToken end)
    {
        var all = new RangeQuery(KeyRange.All);
        while (!end.IsCancellationRequested)
        {
            try
            {
                if (await fleet.Keys.ListAsync(all, cancellationToken: end).CountAsync(end) == keys) Lists++;
                else FailedLists++;
            }
            catch (KeyValueRefusedException)
            {
                FailedLists++;
            }
            catch (OperationCanceledException) when (end.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private async Task SnapshotAsync(CancellationToken end)
    {
        for (var node = await fleet.LeaderAsync(); !end.IsCancellationRequested; node++, Snapshots++)
        {
            await fleet.SnapshotAsync(node % fleet.Nodes.Count);
            await Task.Delay(SnapshotInterval, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
