using System.Diagnostics;
using System.Globalization;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Log;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Bench;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Benchmarks.Scale;

/// <summary>
/// Writes of large values, beside the most that the disk allows: three threads that each append to a log and
/// sync it after every mebibyte, without a network, checksums, a state or snapshots.
/// </summary>
internal static class LargeValuesRun
{
    private const int MiB = 1024 * 1024;
    private const int InFlightBytes = 8 * MiB;
    private const int StoredBytes = 16 * MiB;

    // With few requests a second, .NET compiles for long, and the heaps have to reach their size.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(14);

    public static async Task<int> ShowAsync(Arguments arguments)
    {
        var duration = TimeSpan.FromSeconds(arguments.At(1, 5));
        var sizes = (arguments.Option("--bytes") ?? "4096,65536,1048576").Split(',');
        string?[] builds = [null, .. arguments.Option("--builds")?.Split(',') ?? []];
        using var signals = new StopSignals();
        Console.WriteLine(
            "| bytes | servers | MB/s | bare writers, before and after | ratio | CPU ms/MB | the writers' |");
        Console.WriteLine("|---:|---|---:|---:|---:|---:|---:|");

        var (before, isIntact) = (await WriteBareAsync(duration / 2), true);
        foreach (var bytes in sizes.Select(size => int.Parse(size, CultureInfo.InvariantCulture)))
        {
            foreach (var build in builds)
            {
                var result = await WriteAsync(bytes, build, duration, signals.Token);
                if (signals.Token.IsCancellationRequested) return signals.ExitStatus;

                var after = await WriteBareAsync(duration / 2);
                var rate = result.OperationsPerSecond * bytes / 1e6;
                Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                    $"| {bytes} | {build ?? "RaftAkka"} | {rate:N0} | {before.Rate:N0}, {after.Rate:N0} "
                    + $"| {2 * rate / (before.Rate + after.Rate):F2} "
                    + $"| {result.MicrosecondsEach(result.CpuOfAll) * 1e3 / bytes:F1} | {after.Cpu:F1} |"));
                (before, isIntact) = (after, isIntact && result is { IsIntact: true, Operations: > 0 });
            }
        }

        return isIntact ? 0 : 1;
    }

    private static async Task<BenchResult> WriteAsync(
        int bytes, string? build, TimeSpan duration, CancellationToken stop)
    {
        var settings = new BenchSettings
        {
            InFlight = Math.Min(1000, InFlightBytes / bytes),
            ValueBytes = bytes,
            Keys = StoredBytes / bytes,
            WarmUp = WarmUp,
            Duration = duration,
        };
        using var nodes =
            await NodeFleet.StartAsync(count: 3, places: Places.Here with { Executable = build });
        await using var target = nodes.StartClients(settings);
        using var cpu = new CpuMeter();
        foreach (var (name, process) in nodes.Processes) cpu.Add(name, process);
        return await LoadGenerator.RunAsync(
            target, settings, MachineClock.Instance, NoProgress.Instance, cpu, stop);
    }

    /// <returns>The MB/s of one writer, and the CPU ms in which each of the three writes one MB.</returns>
    private static async Task<(double Rate, double Cpu)> WriteBareAsync(TimeSpan duration)
    {
        using var folder = new TempFolder();
        var (cpu, clock) = (Environment.CpuUsage.TotalTime, Stopwatch.StartNew());
        var written = await Task.WhenAll(Enumerable.Range(0, 3).Select(writer => Task.Factory.StartNew(
            () => Append(Path.Combine(folder.Path, $"{writer}"), () => clock.Elapsed < duration),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        var megabytes = written.Average() / 1e6;
        cpu = Environment.CpuUsage.TotalTime - cpu;
        return (megabytes / clock.Elapsed.TotalSeconds, cpu.TotalMilliseconds / megabytes);
    }

    // As in the servers' log, the files are new and preallocated.
    private static long Append(string directory, Func<bool> goesOn)
    {
        using var disk = FileDisk.At(directory);
        var (value, segmentBytes, written) = (new byte[MiB], new LogSettings().SegmentBytes, 0L);
        Random.Shared.NextBytes(value);
        for (var segment = 0; goesOn(); segment++)
        {
            using var file = disk.Create($"{segment}");
            file.Allocate(segmentBytes);
            for (var at = 0; at < segmentBytes && goesOn(); at += MiB, written += MiB)
            {
                file.Write(at, value);
                file.Sync();
            }
        }

        return written;
    }
}
