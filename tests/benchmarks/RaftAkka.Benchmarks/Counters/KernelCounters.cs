using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace RaftAkka.Benchmarks.Counters;

/// <summary>What the kernel has counted; null where this machine or user cannot count it.</summary>
internal readonly record struct KernelCounts(long? Instructions, long? Calls, long? Syncs);

/// <summary>Counts events of running processes with <c>perf stat</c>, which does not stop them.</summary>
internal sealed class KernelCounters : IDisposable
{
    private const string Instructions = "instructions";
    private const string Calls = "raw_syscalls:sys_enter";
    private const string Syncs = "syscalls:sys_enter_fdatasync";

    private readonly Process? _perf;

    private KernelCounters(Process? perf) => _perf = perf;

    public static async Task<KernelCounters> StartAsync(IEnumerable<int> processes)
    {
        // perf counts while its command runs: from the line that the command prints, until its input ends.
        string[] arguments =
        [
            "stat", "-x,", "-e", $"{Instructions},{Calls},{Syncs}", "-p", string.Join(',', processes),
            "--", "sh", "-c", "echo; cat",
        ];
        try
        {
            var perf = Process.Start(new ProcessStartInfo("perf", arguments)
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            await perf.StandardOutput.ReadLineAsync();
            await Task.Yield();   // Leaves the thread that serves all pipes and sockets.
            return new KernelCounters(perf);
        }
        catch (Win32Exception)
        {
            Console.Error.WriteLine("perf is not installed, so its rows are empty: install linux-perf.");
            return new KernelCounters(null);
        }
    }

    public async Task<KernelCounts> StopAsync()
    {
        if (_perf is null) return default;

        _perf.StandardInput.Close();
        var report = await _perf.StandardError.ReadToEndAsync();
        await Task.Yield();
        var rows = report.Split('\n').Select(line => line.Split(',')).ToList();
        var counts = new KernelCounts(Of(Instructions), Of(Calls), Of(Syncs));
        if (counts.Calls is null) Console.Error.WriteLine($"perf counted no system calls:\n{report}");
        return counts;

        // A row has the count or "<not supported>", a unit, and the event, perhaps with a suffix.
        long? Of(string name)
        {
            var row = rows.Find(row => row.Length > 2 && row[2].Contains(name, StringComparison.Ordinal));
            return long.TryParse(row?[0], CultureInfo.InvariantCulture, out var count) ? count : null;
        }
    }

    public void Dispose() => _perf?.Dispose();
}
