using System.Globalization;
using RaftAkka.Benchmarks.Compare;
using RaftAkka.Benchmarks.Watch;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Campaigns.Watch;
using RaftAkka.Tool.Bench;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Benchmarks.Counters;

/// <summary>
/// The cost of one write or read, over all processes: the numbers to compare before a change and after it. They depend on the
/// machine's speed much less than rates and latencies do.
/// </summary>
internal static class CountersRun
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(2.5);

    public static async Task<int> ShowAsync(int seconds)
    {
        if (!OperatingSystem.IsLinux())
        {
            Console.Error.WriteLine("counters reads /proc: it runs on Linux only.");
            return 2;
        }

        using var signals = new StopSignals();
        using var nodes = await NodeFleet.StartAsync(count: 3);
        await using var target = nodes.StartClients(new BenchSettings { InFlight = 1000 });
        var columns = new List<Counted>();
        foreach (var one in Case.All.Where(one => !one.IsFresh))
        {
            if (signals.Token.IsCancellationRequested) return signals.ExitStatus;
            Console.Error.WriteLine(one.Name);
            columns.Add(await CountAsync(nodes, target, one, seconds, signals.Token));
        }
        Write([.. columns.OrderBy(one => (one.Case.Reads, one.Case.InFlight))], seconds);
        return 0;
    }

    private static async Task<Counted> CountAsync(NodeFleet nodes, RaftTarget target, Case one, int seconds, CancellationToken stop)
    {
        var settings = new BenchSettings
        {
            InFlight = one.InFlight, WarmUp = TimeSpan.Zero, Verify = false,
            Operation = one.Reads ? BenchOperation.Get : BenchOperation.Put,
        };
        int[] processes = [.. nodes.Processes.Select(node => node.Process), Environment.ProcessId];
        using var cpu = new CpuMeter();
        foreach (var (name, process) in nodes.Processes) cpu.Add(name, process);
        await RunAsync(WarmUp);
        settings = settings with { WritesKeysFirst = false };

        using var kernel = await KernelCounters.StartAsync(processes);
        var (start, loopback) = (ProcessReading.Of(processes), LoopbackReading.Now());
        var result = await RunAsync(TimeSpan.FromSeconds(seconds));
        var counted = new Counted(
            one, result, ProcessReading.Of(processes) - start, LoopbackReading.Now() - loopback, await kernel.StopAsync());

        // In a run of its own: a listener to the collector's events is one more busy process.
        var allocated = await AllocatedAsync(nodes, () => RunAsync(TimeSpan.FromSeconds(Math.Max(3, seconds))), stop);
        return counted with { AllocatedBytes = allocated };

        Task<BenchResult> RunAsync(TimeSpan duration) => LoadGenerator.RunAsync(
            target, settings with { Duration = duration }, MachineClock.Instance, NoProgress.Instance, cpu, stop);
    }

    // The nodes report once a second, and a report arrives about a second late. The idle time before and
    // after the load makes the reports cover exactly its operations, even if their rate varies.
    private static async Task<(double Nodes, double Client)?> AllocatedAsync(
        NodeFleet nodes, Func<Task<BenchResult>> run, CancellationToken stop)
    {
        var watches = nodes.Processes.Select(node => GcWatch.On(node.Process)).ToArray();
        try
        {
            await Task.Delay(ReportDelay, CancellationToken.None);
            foreach (var watch in watches) watch.Take();
            var before = GC.GetTotalAllocatedBytes();
            var result = await run();
            double client = GC.GetTotalAllocatedBytes() - before;
            if (stop.IsCancellationRequested || result.Operations == 0) return null;

            await Task.Delay(ReportDelay, CancellationToken.None);
            var servers = watches.Sum(watch => watch.Take().AllocatedBytes);
            return (servers / result.Operations, client / result.Operations);
        }
        finally
        {
            foreach (var watch in watches) watch.Dispose();
        }
    }

    private static void Write(IReadOnlyList<Counted> columns, int seconds)
    {
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"for each operation on 256 bytes, all of three nodes and the client together, {seconds} s"));
        Console.WriteLine();
        Console.WriteLine($"| | {string.Join(" | ", columns.Select(one => $"{one.Case.Operation}, {one.Case.InFlight} in flight"))} |");
        Console.WriteLine($"|---|{string.Concat(columns.Select(_ => "---:|"))}");
        Row("operations per second", one => one.Result.OperationsPerSecond, "N0");
        Row("CPU µs", one => one.Result.MicrosecondsEach(one.Result.CpuOfAll));
        Row("instructions", one => one.Each(one.Kernel.Instructions), "N0");
        Row("thread switches, voluntary", one => one.Each(one.Processes.Voluntary));
        Row("thread switches, involuntary", one => one.Each(one.Processes.Involuntary));
        Row("system calls", one => one.Each(one.Kernel.Calls));
        Row("fdatasyncs", one => one.Each(one.Kernel.Syncs), "0.####");
        Row("packets over loopback", one => one.Each(one.Loopback.Packets));
        Row("bytes over loopback", one => one.Each(one.Loopback.Bytes), "N0");
        Row("bytes allocated by the nodes (a run of its own)", one => one.AllocatedBytes?.Nodes, "N0");
        Row("bytes allocated by the client (likewise)", one => one.AllocatedBytes?.Client, "N0");

        void Row(string what, Func<Counted, double?> number, string format = "0.###") => Console.WriteLine(
            $"| {what} | "
            + string.Join(" | ", columns.Select(one => number(one)?.ToString(format, CultureInfo.InvariantCulture) ?? "-"))
            + " |");
    }

    private sealed record Counted(Case Case, BenchResult Result, ProcessReading Processes, LoopbackReading Loopback, KernelCounts Kernel)
    {
        public (double Nodes, double Client)? AllocatedBytes { get; init; }

        public double? Each(long? count) => Result.Operations == 0 ? null : (double?)count / Result.Operations;
    }
}
