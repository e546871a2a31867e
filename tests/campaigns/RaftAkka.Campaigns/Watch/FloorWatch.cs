using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using RaftAkka.Log;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Campaigns.Watch;

/// <summary>What the machine gave during a stretch of a run.</summary>
/// <param name="SyncP50Ms">The median time to write and sync a block.</param>
/// <param name="SyncP99Ms">The 99th percentile of that time.</param>
/// <param name="WorkMicroseconds">The median time of a fixed computation.</param>
/// <param name="StolenPercent">The share of the cores' time that the hypervisor gave to others.</param>
internal sealed record FloorSeen(
    double SyncP50Ms, double SyncP99Ms, double WorkMicroseconds, double StolenPercent);

/// <summary>
/// Syncs and computes ten times a second beside a load, so that a slower machine can be told from slower
/// servers. The servers share its disk and cores, so compare its figures only within one run.
/// </summary>
internal sealed class FloorWatch : IDisposable
{
    private const int StolenField = 7;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly ManualResetEventSlim _stop = new();
    private readonly Thread _thread;
    private List<(double SyncMs, double WorkMicroseconds)> _samples = [];
    private long[] _ticks = Ticks();

    public FloorWatch() => (_thread = new Thread(Sample) { IsBackground = true, Name = "floor" }).Start();

    /// <summary>Returns what it has seen since the last call.</summary>
    public FloorSeen Take()
    {
        List<(double SyncMs, double WorkMicroseconds)> samples;
        lock (_stop) (samples, _samples) = (_samples, []);
        var before = _ticks;
        _ticks = Ticks();
        var syncs = samples.Select(sample => sample.SyncMs).ToList();
        return new FloorSeen(
            Percentile(syncs, 50), Percentile(syncs, 99),
            Percentile([.. samples.Select(sample => sample.WorkMicroseconds)], 50),
            100.0 * (_ticks[StolenField] - before[StolenField]) / Math.Max(1, _ticks.Sum() - before.Sum()));
    }

    public void Dispose()
    {
        _stop.Set();
        _thread.Join();
        _stop.Dispose();
    }

    private static double Percentile(List<double> values, int percent) =>
        values.Count == 0 ? double.NaN : values.Order().ElementAt(values.Count * percent / 100);

    private static long[] Ticks() =>
    [
        .. File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Skip(1).Take(StolenField + 1).Select(field => long.Parse(field, CultureInfo.InvariantCulture)),
    ];

    private void Sample()
    {
        using var folder = new TempFolder();
        using var disk = FileDisk.At(folder.Path);
        using var file = disk.Create("floor");
        var (block, work) = (new byte[4096], new byte[256 * 1024]);
        while (!_stop.Wait(Pause))
        {
            var began = Stopwatch.GetTimestamp();
            file.Write(0, block);
            file.Sync();
            var synced = Stopwatch.GetTimestamp();
            SHA256.HashData(work, block);
            var worked = Stopwatch.GetElapsedTime(synced).TotalMicroseconds;
            lock (_stop) _samples.Add((Stopwatch.GetElapsedTime(began, synced).TotalMilliseconds, worked));
        }
    }
}
