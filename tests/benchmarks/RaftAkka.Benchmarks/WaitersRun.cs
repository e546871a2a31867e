using System.Diagnostics;
using System.Globalization;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.KeyValue.Recipes;

namespace RaftAkka.Benchmarks;

/// <summary>Measures the time until all waiters for one lock have had it, for three lengths.</summary>
internal static class WaitersRun
{
    private const int WarmUpWaiters = 2_000;

    /// <param name="waiters">The length of the longest line.</param>
    /// <param name="permits">More than one for a semaphore.</param>
    /// <returns>0 if there was no election.</returns>
    public static async Task<int> ShowAsync(int waiters, int permits)
    {
        await using var fleet = await StateFleet.StartAsync("");
        await using var coordinator = new Coordinator(fleet.Keys);
        var wanted = permits == 1 ? coordinator.Lock("line") : coordinator.Semaphore("line", permits);
        await ServeAsync(wanted, WarmUpWaiters);

        var term = (await fleet.Raft.StatusAsync()).Term.Value;
        var elections = 0L;
        Console.WriteLine("| waiters | seconds | ms per waiter | elections |\n|---:|---:|---:|---:|");
        foreach (var count in (int[])[waiters / 10, waiters / 3, waiters])
        {
            var time = await ServeAsync(wanted, count);
            elections = (await fleet.Raft.StatusAsync()).Term.Value - term;
            var each = time.TotalMilliseconds / count;
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                $"| {count:N0} | {time.TotalSeconds:N1} | {each:N2} | {elections} |"));
        }

        return elections == 0 ? 0 : 1;
    }

    private static async Task<TimeSpan> ServeAsync(DistributedLock wanted, int waiters)
    {
        var watch = Stopwatch.StartNew();
        await Task.WhenAll(Enumerable.Range(0, waiters)
            .Select(async _ => await (await wanted.AcquireAsync()).DisposeAsync()));
        return watch.Elapsed;
    }
}
