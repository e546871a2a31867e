using System.Diagnostics;
using System.Globalization;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Campaigns.Long;
using RaftAkka.Client;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Campaigns.Stress;

/// <summary>
/// Three servers with little memory face one stressor after another. They must stay alive, serve other clients, and release
/// the memory afterwards.
/// </summary>
internal static class StressRun
{
    private const string HeapLimit = "DOTNET_GCHeapHardLimit=0x10000000";
    private const double LiveGrowthMaxMb = 16;

    private static readonly TimeSpan ServesWithin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Sampling = TimeSpan.FromMilliseconds(100);

    // A server keeps the session actor of a lost connection for 7.5 s, in case its client reconnects.
    private static readonly TimeSpan Lingering = TimeSpan.FromSeconds(10);

    public static async Task<int> ShowAsync(Arguments arguments)
    {
        var time = TimeSpan.FromSeconds(arguments.Fraction("--seconds") ?? 60);
        var only = arguments.Option("--only")?.Split(',');
        using var signals = new StopSignals();
        var checks = new Checks();
        var rows = new List<string>();
        foreach (var make in Stressor.All)
        {
            using var stressor = make();
            if (only?.Contains(stressor.Name) == false) continue;
            if (signals.Token.IsCancellationRequested) return signals.ExitStatus;
            if (stressor.Obstacle() is { } obstacle) Console.Error.WriteLine($"{stressor.Name} is left out: {obstacle}");
            else rows.Add(await RunAsync(stressor, time, checks, signals.Token));
        }

        Console.WriteLine();
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"Three servers whose heaps have 256 MiB each, for {time.TotalSeconds:0.#} s under each of these. Memory in MB: n1, n2, n3."));
        Console.WriteLine();
        Console.WriteLine("| what | what was done | before | peak | after | live heap before | after | longest gap of others' writes, s |");
        Console.WriteLine("|---|---|---:|---:|---:|---:|---:|---:|");
        foreach (var row in rows) Console.WriteLine(row);
        return checks.AllHold ? 0 : 1;
    }

    private static async Task<string> RunAsync(Stressor stressor, TimeSpan time, Checks checks, CancellationToken stop)
    {
        Console.Error.WriteLine($"{stressor.Name}: {stressor.About}");
        var places = Places.Here with { PrefixOf = _ => ["env", HeapLimit], DataOf = stressor.DataOf };
        await using var cluster = stressor.UsesTls
            ? await StateFleet.StartWithTlsAsync(stressor.Settings, places)
            : await StateFleet.StartAsync(stressor.Settings, places: places);
        await stressor.PrepareAsync(cluster);

        // This fills the entry cache and the store's history, whose growth up to their limits is no leak.
        await cluster.WriteAsync(writes: 150_000, keys: 100, valueBytes: 256);
        var before = await NodeMemory.ReadAsync(cluster.Nodes);

        using var watch = new PeakMemory(cluster.Nodes, Sampling);
        using var others = new Writers(cluster.Keys);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var begun = Stopwatch.GetTimestamp();
        end.CancelAfter(time);
        var done = await stressor.RunAsync(cluster, end.Token);
        var ended = Stopwatch.GetTimestamp();
        var gap = Writers.LongestGapMs(await others.TimesAsync(), begun, ended) / 1000;

        var alive = Enumerable.Range(0, cluster.Nodes.Count).Count(cluster.Nodes.IsRunning);
        checks.Expect(alive == cluster.Nodes.Count, $"{stressor.About}: {alive} of {cluster.Nodes.Count} servers live");
        var row = $"| {stressor.About} | {done} | {Each(before.Resident)} | {Each(watch.Peak)}";
        if (alive < cluster.Nodes.Count) return $"{row} | – | {Each(before.Live)} | – | – |";

        var serves = await ServeAsync(cluster);
        checks.Expect(
            serves is not null,
            $"{stressor.About}: all servers serve {(serves ?? ServesWithin).TotalSeconds:F1} s afterwards");
        await Task.Delay(Lingering, CancellationToken.None);
        var after = await NodeMemory.ReadAsync(cluster.Nodes);
        var growth = after.Live.Zip(before.Live, (now, then) => now - then).Max();
        checks.Expect(growth <= LiveGrowthMaxMb, $"{stressor.About}: the live heaps have grown by {growth:F1} MB at most");
        return string.Create(CultureInfo.InvariantCulture,
            $"{row} | {Each(after.Resident)} | {Each(before.Live)} | {Each(after.Live)} | {gap:F1} |");
    }

    /// <summary>Waits until a new write is applied by every server.</summary>
    /// <returns>How long that took; null after a timeout.</returns>
    private static async Task<TimeSpan?> ServeAsync(StateFleet cluster)
    {
        var watch = Stopwatch.StartNew();
        var written = false;
        while (watch.Elapsed < ServesWithin)
        {
            try
            {
                if (!written) await cluster.Keys.PutAsync("afterwards", "served", ServesWithin);
                written = true;

                // At the limit of removed ids, members without a process remain.
                var servers = (await cluster.Raft.StatusAsync()).Servers
                    .Where(server => cluster.Nodes.Addresses.Contains(server.Address)).Select(server => server.Status).ToArray();
                var committed = servers.Max(server => server?.CommitIndex ?? default);
                if (servers.Length == cluster.Nodes.Count && servers.All(server => server?.AppliedIndex >= committed)) return watch.Elapsed;
            }
            catch (RaftClientException failed)
            {
                Console.Error.WriteLine($"  {failed.Message}");
            }
        }
        return null;
    }

    private static string Each(IEnumerable<double> numbers) =>
        string.Join(", ", numbers.Select(number => number.ToString("F0", CultureInfo.InvariantCulture)));
}

/// <summary>The most memory that each node has had since it was made.</summary>
internal sealed class PeakMemory : IDisposable
{
    private readonly NodeFleet _nodes;
    private readonly Timer _timer;
    private readonly double[] _peak;

    public PeakMemory(NodeFleet nodes, TimeSpan interval)
    {
        (_nodes, _peak) = (nodes, new double[nodes.Count]);
        _timer = new Timer(_ => Sample(), null, TimeSpan.Zero, interval);
    }

    public IReadOnlyList<double> Peak
    {
        get
        {
            lock (_peak) return [.. _peak];
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Sample()
    {
        var now = NodeMemory.ResidentOf(_nodes);
        lock (_peak)
            for (var node = 0; node < now.Count; node++) _peak[node] = Math.Max(_peak[node], now[node]);
    }
}
