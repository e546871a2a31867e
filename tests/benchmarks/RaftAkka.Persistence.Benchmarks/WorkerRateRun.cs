using System.Diagnostics;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Campaigns.Watch;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence.Benchmarks.Viewing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>How fast a new projection catches up, on a client of three servers.</summary>
internal static class WorkerRateRun
{
    // The JIT needs about so many events. In a longer round, it hardly matters.
    private const int WarmUpEvents = 300_000;

    public static async Task RunAsync(int events, int rounds, int workers)
    {
        using var folder = new TempFolder();
        using var cluster = new JournalCluster(folder.Path);
        await cluster.StartAsync();
        await Sold.WriteAsync(cluster, events);

        Console.WriteLine($"| handler, {workers} worker(s), {events:N0} events | events a second |");
        Console.WriteLine("|---|---:|");
        foreach (var emits in (bool[])[false, true])
        {
            var rates = new List<double>();
            for (var round = -Math.Min(WarmUpEvents / events, 10); round < rounds; round++)
                rates.Add(await MeasureAsync(cluster, events, workers, emits));
            var handler = emits ? "counts and emits" : "counts";
            Console.WriteLine($"| {handler} | {Spread.Of(rates[^rounds..])} |");
        }
    }

    // The events that earlier rounds have emitted follow the sales, so a round ends at the last sale.
    private static async Task<double> MeasureAsync(
        JournalCluster cluster, int events, int workers, bool emits)
    {
        await using var application = Application.OnRaft(cluster.Seeds);
        var (projections, name) = (RaftProjections.Get(application.System), $"{Guid.NewGuid():N}");

        // Beside the last round's projection, the catalog would take this one for a renamed one.
        foreach (var earlier in await projections.ListAsync()) await projections.RemoveAsync(earlier.Name);

        var clock = Stopwatch.StartNew();
        projections.Start(name, (envelope, context) =>
        {
            if (envelope.Event is not Sold sold) return Task.CompletedTask;

            context.Add("sales", 1);
            if (emits) context.Emit($"invoices-{envelope.PersistenceId}", new Deposited(sold.Number));
            return Task.CompletedTask;
        }, new() { Workers = workers });

        decimal counted;
        while ((counted = await projections.GetTotalAsync(name, "sales")) < events) await Task.Delay(20);
        return counted == events
            ? events / clock.Elapsed.TotalSeconds
            : throw new InvalidOperationException($"{counted} of {events} events were counted");
    }
}
