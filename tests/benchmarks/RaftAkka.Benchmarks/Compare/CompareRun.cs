using System.Globalization;
using RaftAkka.Benchmarks.Peers;
using RaftAkka.Campaigns.Watch;
using RaftAkka.Tool.Bench;

namespace RaftAkka.Benchmarks.Compare;

/// <summary>
/// Runs the same work on several systems in alternating turns, so that a slow minute affects all of them. Each turn uses a
/// new cluster in an empty directory.
/// </summary>
internal sealed class CompareRun(IReadOnlyList<PeerKind> peers, IReadOnlyList<Case> cases, BenchSettings settings)
{
    private readonly OrderedDictionary<(string, Case), Measured> _measured = [];

    public async Task<IReadOnlyList<Measured>> RunAsync(int repeats)
    {
        for (var repeat = 1; repeat <= repeats; repeat++)
        {
            foreach (var kind in peers)
            {
                Console.Error.WriteLine($"{kind.Name}, {repeat} of {repeats}");
                await TurnAsync(kind);
            }

            foreach (var one in cases.Where(one => one is { InFlight: 1, IsFresh: false }))
                Add(Floor.Name, one, await Floor.MeasureAsync(syncs: !one.Reads, settings));
        }
        return [.. _measured.Values.OrderBy(one => (one.Case.Reads, one.Case.InFlight, !one.Case.IsFresh))];
    }

    /// <summary>A row for each system and case, as Markdown.</summary>
    public static void Write(IReadOnlyList<Measured> measured, TextWriter output)
    {
        output.WriteLine(
            "| operation | in flight | system | per second (least to most) | p50 ms | p99 ms | CPU µs each | of servers | failed |");
        output.WriteLine("|---|---:|---|---:|---:|---:|---:|---:|---:|");
        foreach (var one in measured)
        {
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {one.Case.Operation} | {one.Case.InFlight} | {one.System} "
                + $"| {one.PerSecond} | {one.P50Ms} | {one.P99Ms} | {Text(one.CpuMicros)} | {Text(one.ServerCpuMicros)} "
                + $"| {one.Failed:N0}{(one.IsIntact ? "" : ", WRITES LOST")} |"));
        }

        static string Text(Spread micros) => double.IsNaN(micros.Median) ? "" : micros.ToString();
    }

    private async Task TurnAsync(PeerKind kind)
    {
        await using var peer = await kind.Start();
        using var cpu = new CpuMeter();
        foreach (var (name, process) in peer.Processes) cpu.Add(name, process);
        foreach (var one in cases.Where(one => one.Reads || kind.DiffersInWrites))
        {
            var load = settings with
            {
                Operation = one.Reads ? BenchOperation.Get : BenchOperation.Put,
                InFlight = one.InFlight,
                WarmUp = one.IsFresh ? TimeSpan.Zero : settings.WarmUp,
            };
            Add(kind.Name, one, await LoadGenerator.RunAsync(
                peer.Target, load, MachineClock.Instance, NoProgress.Instance, cpu, CancellationToken.None));
        }
    }

    private void Add(string system, Case one, BenchResult result)
    {
        Console.Error.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"  {system}, {one.Name}: {result.OperationsPerSecond:N0}/s, p50 {result.Milliseconds(50):F2} ms"));
        if (!_measured.TryGetValue((system, one), out var all)) _measured.Add((system, one), all = new Measured(system, one));
        all.Add(result);
    }
}
