using System.Diagnostics;
using System.Globalization;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Campaigns.Watch;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tool.Cluster;

namespace RaftAkka.Benchmarks;

/// <summary>kill −9 of the leader under writes, again and again: the longest gap between two acknowledged writes.</summary>
internal static class FailoverRun
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(3);

    public static async Task ShowAsync(int runs)
    {
        using var fleet = await NodeFleet.StartAsync(count: 3);
        var settings = new RaftClientSettings { Cluster = new ClusterId("bench"), Seeds = fleet.Addresses };
        using var system = RaftCommands.StartSystem(new ClientFile(settings, Akka.Configuration.Config.Empty));
        await using var raft = RaftClient.Start(system, settings);
        var all = await RunAsync(fleet, raft, new KeyValueClient(raft), runs);
        var gaps = Spread.Of(all.Select(run => run.GapMs));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{runs} runs: median {gaps.Median:F0} ms, best {gaps.Least:F0} ms, worst {gaps.Most:F0} ms"));
        var rates = Enumerable.Range(0, all[0].Rates.Length).Select(at => Spread.Of(all.Select(run => run.Rates[at])).Median);
        Console.WriteLine(
            "writes in the second before the kill, and in each second after it (medians): "
            + string.Join(", ", rates.Select(rate => rate.ToString("F0", CultureInfo.InvariantCulture))));
    }

    private static async Task<List<Run>> RunAsync(NodeFleet fleet, RaftClient raft, KeyValueClient client, int runs)
    {
        var all = new List<Run>();
        for (var run = 0; run < runs; run++)
        {
            using var writers = new Writers(client);
            await Task.Delay(Settling, CancellationToken.None);

            var status = await raft.StatusAsync();
            var leader = int.Parse(status.Leader!.Value.Value[1..], CultureInfo.InvariantCulture) - 1;
            var killed = Stopwatch.GetTimestamp();
            fleet.Kill(leader);
            await Task.Delay(Watched, CancellationToken.None);
            all.Add(Run.Of(await writers.TimesAsync(), killed));

            await fleet.StartNodeAsync(leader);
            Console.Error.WriteLine(
                $"run {run + 1} of {runs}: {NodeFleet.IdOf(leader)} killed, "
                + $"{all[^1].GapMs:F0} ms without an acknowledged write");
        }

        return all;
    }

    private sealed record Run(double GapMs, double[] Rates)
    {
        public static Run Of(long[] times, long killed)
        {
            var bySecond = times.ToLookup(time => (int)Math.Floor(Stopwatch.GetElapsedTime(killed, time).TotalSeconds));
            return new Run(
                Writers.LongestGapMs(times, times[0], killed + (Watched.Seconds * Stopwatch.Frequency)),
                [.. Enumerable.Range(-1, Watched.Seconds + 1).Select(second => bySecond[second].Count())]);
        }
    }
}
