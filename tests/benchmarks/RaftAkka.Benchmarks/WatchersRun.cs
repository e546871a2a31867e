using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.Settings;
using RaftAkka.Tool.Cluster;

namespace RaftAkka.Benchmarks;

/// <summary>
/// Many watchers, each of a key of its own, and steady writes to random ones of these keys: the time from a write's start to its
/// arrival at the watcher, and the CPU time of all processes with and without watchers.
/// </summary>
internal sealed class WatchersRun(NodeFleet fleet, KeyValueClient store, int watchers, int rate)
{
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentQueue<double> _delays = new();
    private int _ready;

    public static async Task ShowAsync(int watchers, int rate, int seconds, ReadFrom readFrom)
    {
        using var fleet = await NodeFleet.StartAsync(count: 3);
        var settings = fleet.ClientSettings with { ReadFrom = readFrom };
        using var system = RaftCommands.StartSystem(new ClientFile(settings, Akka.Configuration.Config.Empty));
        await using var raft = RaftClient.Start(system, settings);
        await new WatchersRun(fleet, new KeyValueClient(raft), watchers, rate).RunAsync(TimeSpan.FromSeconds(seconds));
    }

    private async Task RunAsync(TimeSpan duration)
    {
        await WriteAsync(TimeSpan.FromSeconds(2));   // Warms up.
        Show("without watchers", await WriteAsync(duration), duration);

        using var stop = new CancellationTokenSource();
        var watching = Enumerable.Range(0, watchers).Select(number => WatchAsync(number, stop.Token)).ToList();
        while (Volatile.Read(ref _ready) < watchers) await Task.Delay(WriteInterval, CancellationToken.None);

        await WriteAsync(TimeSpan.FromSeconds(2));
        _delays.Clear();
        var written = await WriteAsync(duration);
        Show($"{watchers} watchers", written, duration);
        for (var waits = 0; _delays.Count < written.Writes && waits < 500; waits++)
            await Task.Delay(WriteInterval, CancellationToken.None);

        var delays = _delays.Order().ToArray();
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{delays.Length} of {written.Writes} changes arrived; from the start of the write: p50 {delays[delays.Length / 2]:F1} ms, "
            + $"p99 {delays[delays.Length * 99 / 100]:F1} ms, longest {delays[^1]:F1} ms"));
        await stop.CancelAsync();
        await Task.WhenAll(watching);
    }

    private async Task WatchAsync(int number, CancellationToken stop)
    {
        try
        {
            // The first one says where the watch begins.
            await foreach (var revision in store.WatchAsync(new WatchQuery(KeyOf(number)) { WithProgress = true }, stop))
            {
                if (revision.Changes.Count > 0)
                    _delays.Enqueue(Stopwatch.GetElapsedTime(long.Parse(
                        revision.Changes[0].ValueText, CultureInfo.InvariantCulture)).TotalMilliseconds);
                else if (_ready < watchers)
                    Interlocked.Increment(ref _ready);
            }
        }
        catch (OperationCanceledException)
        {
            return;
        }
    }

    // At a steady rate, whatever the answers take.
    private async Task<(int Writes, TimeSpan Servers, TimeSpan Client)> WriteAsync(TimeSpan duration)
    {
        var random = new Random(7);
        var writes = new List<Task>();
        var (start, servers, client) = (Stopwatch.GetTimestamp(), ServerTime(), ClientTime());
        using var timer = new PeriodicTimer(WriteInterval);
        while (Stopwatch.GetElapsedTime(start) is var elapsed && elapsed < duration)
        {
            while (writes.Count < elapsed.TotalSeconds * rate)
                writes.Add(store.PutAsync(
                    KeyOf(random.Next(watchers)), Stopwatch.GetTimestamp().ToString(CultureInfo.InvariantCulture)));
            await timer.WaitForNextTickAsync();
        }

        await Task.WhenAll(writes);
        return (writes.Count, ServerTime() - servers, ClientTime() - client);
    }

    private static string KeyOf(int number) => $"watched/{number}";

    private static TimeSpan ClientTime()
    {
        using var process = Process.GetCurrentProcess();
        return process.TotalProcessorTime;
    }

    private TimeSpan ServerTime()
    {
        var sum = TimeSpan.Zero;
        foreach (var (_, id) in fleet.Processes)
        {
            using var process = Process.GetProcessById(id);
            sum += process.TotalProcessorTime;
        }

        return sum;
    }

    private static void Show(string what, (int Writes, TimeSpan Servers, TimeSpan Client) run, TimeSpan duration) =>
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{what}: {run.Writes / duration.TotalSeconds:F0} writes per second; CPU: three servers together "
            + $"{100 * run.Servers / duration:F0} %, client {100 * run.Client / duration:F0} % of a core"));
}
