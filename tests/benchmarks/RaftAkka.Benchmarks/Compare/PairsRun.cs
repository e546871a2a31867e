using System.Globalization;
using RaftAkka.Benchmarks.Peers;
using RaftAkka.Campaigns.Watch;
using RaftAkka.Tool.Bench;

namespace RaftAkka.Benchmarks.Compare;

/// <summary>
/// Compares two warm clusters that run at the same time and get the load in turn, for half a second each. A
/// machine's speed changes little within a pair, so the ratios scatter less than those of separate runs.
/// </summary>
internal static class PairsRun
{
    private static readonly TimeSpan FirstWarmUp = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);

    private static readonly BenchSettings Turn = new()
    {
        WarmUp = TimeSpan.FromMilliseconds(100),
        Duration = TimeSpan.FromMilliseconds(500),
        WritesKeysFirst = false,
        Verify = false,
    };

    /// <summary>Prints the ratios of the first system to the second.</summary>
    /// <returns>Whether all operations succeeded.</returns>
    public static async Task<bool> ShowAsync(
        PeerKind first, PeerKind second, IEnumerable<Case> cases, int pairs)
    {
        await using var ours = await first.Start();
        await using var theirs = await second.Start();
        var fill = Turn with
        {
            InFlight = 1000,
            Duration = FirstWarmUp,
            Distribution = KeyDistribution.Sequential,   // So that all keys exist.
        };
        foreach (var peer in (IPeer[])[ours, theirs]) await RunAsync(peer, fill);

        Console.WriteLine($"| {first.Name} / {second.Name} | rate (quartiles) | p99 | CPU | per second |");
        Console.WriteLine("|---|---:|---:|---:|---:|");
        var failed = 0L;
        foreach (var one in cases)
        {
            var results = await AlternateAsync(ours, theirs, one, pairs);
            failed += results.Sum(pair => Failures(pair.Ours) + Failures(pair.Theirs));
            Console.WriteLine(RowOf(one, results));
        }

        if (failed > 0) Console.Error.WriteLine($"{failed} operations failed.");
        return failed == 0;

        static long Failures(BenchResult result) => result.Errors + result.Unknown + result.WrongReads;
    }

    private static async Task<List<Pair>> AlternateAsync(IPeer ours, IPeer theirs, Case one, int pairs)
    {
        var load = Turn with
        {
            Operation = one.Reads ? BenchOperation.Get : BenchOperation.Put,
            InFlight = one.InFlight,
        };
        foreach (var peer in (IPeer[])[ours, theirs]) await RunAsync(peer, load with { Duration = WarmUp });

        List<Pair> results = [];
        while (results.Count < pairs)
            results.Add(new Pair(await RunAsync(ours, load), await RunAsync(theirs, load)));
        return results;
    }

    private static async Task<BenchResult> RunAsync(IPeer peer, BenchSettings load)
    {
        using var cpu = new CpuMeter();
        foreach (var (name, process) in peer.Processes) cpu.Add(name, process);
        return await LoadGenerator.RunAsync(
            peer.Target, load, MachineClock.Instance, NoProgress.Instance, cpu, CancellationToken.None);
    }

    private static string RowOf(Case one, List<Pair> pairs)
    {
        var rates = Ratios(result => result.OperationsPerSecond);
        var p99 = Spread.Of(Ratios(result => result.Milliseconds(99))).Median;
        var cpu = Spread.Of(Ratios(result => result.MicrosecondsEach(result.CpuOfAll) ?? double.NaN)).Median;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"| {one.Name} | {Spread.Of(rates).Median:F2} ({rates[rates.Length / 4]:F2} to "
            + $"{rates[^(1 + (rates.Length / 4))]:F2}) | {p99:F2} | {cpu:F2} "
            + $"| {Spread.Of(pairs.Select(pair => pair.Ours.OperationsPerSecond)).Median:N0} |");

        double[] Ratios(Func<BenchResult, double> figure) =>
            [.. pairs.Select(pair => figure(pair.Ours) / figure(pair.Theirs)).Order()];
    }

    private sealed record Pair(BenchResult Ours, BenchResult Theirs);
}
