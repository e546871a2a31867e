using System.Diagnostics;
using System.Globalization;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>How many cores were busy since its creation. It needs Linux, and no other load.</summary>
internal sealed class BusyCores
{
    private const double TicksPerSecond = 100;
    private const double IdleCoresMax = 0.3;

    private static readonly TimeSpan IdleSample = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan IdleWaitMax = TimeSpan.FromSeconds(30);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly (double Own, double All) _before = Seconds();

    /// <summary>Waits until the machine is nearly idle, but no longer than a limit.</summary>
    public static async Task WaitForIdleAsync()
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < IdleWaitMax;)
        {
            var cores = new BusyCores();
            await Task.Delay(IdleSample);
            if (cores.Mean() is var (own, others) && own + others < IdleCoresMax) return;
        }

        Console.Error.WriteLine("The machine stays busy, so the next figures are doubtful.");
    }

    /// <summary>The mean for this process, and for the rest of the machine.</summary>
    public (double Own, double Others) Mean()
    {
        var (now, elapsed) = (Seconds(), _clock.Elapsed.TotalSeconds);
        var own = now.Own - _before.Own;
        return (own / elapsed, (now.All - _before.All - own) / elapsed);
    }

    private static (double Own, double All) Seconds()
    {
        // The columns are user, nice, system, idle, iowait, irq and softirq.
        var ticks = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)
            [1..8].Select(text => double.Parse(text, CultureInfo.InvariantCulture)).ToArray();
        var busy = ticks.Sum() - ticks[3] - ticks[4];
        return (Environment.CpuUsage.TotalTime.TotalSeconds, busy / TicksPerSecond);
    }
}
