using System.Globalization;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Campaigns.Stress;

/// <summary>A small disk for the first server, under more writes than it can take.</summary>
internal abstract class DiskStressor(string name, string about) : Stressor(name, about)
{
    private const int WritersAtOnce = 400;
    private const int ValueBytes = 32 * 1024;
    private const int Keys = 500;

    private static readonly string Value = new('x', ValueBytes);

    private readonly Lazy<SmallDisk> _disk = new(() => SmallDisk.InFile(megabytes: 512));

    /// <summary>Small files, so that they fit on the small disk.</summary>
    public override string Settings => "segment-bytes = 4 MiB, snapshots { every-bytes = 32 MiB, keep = 1 }";

    protected SmallDisk Disk => _disk.Value;

    /// <summary>The server that leads whenever it can. The small disk belongs to n1.</summary>
    protected abstract string Leader { get; }

    public override string? Obstacle() => SmallDisk.Obstacle();

    public override string? DataOf(int node) => node == 0 ? Disk.Data : null;

    public override async Task PrepareAsync(StateFleet cluster)
    {
        // More than the cache of entries takes, so that it is full before the measurement.
        await cluster.WriteAsync(writes: 1_500, Keys, ValueBytes);
        await cluster.Admin.SetPriorityAsync(new(Leader), 1);
    }

    public override void Dispose()
    {
        if (_disk.IsValueCreated) _disk.Value.Dispose();
        base.Dispose();
    }

    protected static async Task<string> WriteAsync(StateFleet cluster, CancellationToken stop)
    {
        var (done, refused) = await RepeatAsync(
            WritersAtOnce, number => cluster.Keys.PutAsync($"key-{number % Keys}", Value, cancellationToken: CancellationToken.None), stop);
        return string.Create(CultureInfo.InvariantCulture, $"{done:N0} writes of 32 KiB, {refused:N0} refused or unknown");
    }
}

/// <summary>A leader's disk that freezes again and again.</summary>
internal abstract class FreezingDisk(string name, string about, TimeSpan frozen, TimeSpan free) : DiskStressor(name, about)
{
    protected override string Leader => "n1";

    public override async Task<string> RunAsync(StateFleet cluster, CancellationToken stop)
    {
        var freezing = FreezeAsync(stop);
        var written = await WriteAsync(cluster, stop);
        var times = await freezing;
        return string.Create(CultureInfo.InvariantCulture, $"{written}; frozen {times} times for {frozen.TotalSeconds:0.#} s");
    }

    private async Task<int> FreezeAsync(CancellationToken stop)
    {
        var times = 0;
        while (!stop.IsCancellationRequested)
        {
            using (Disk.Freeze())
            {
                times++;
                await Task.Delay(frozen, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            await Task.Delay(free, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        return times;
    }
}

/// <summary>A disk that pauses for less than an election timeout, so that its server keeps leading.</summary>
internal sealed class SlowDisk() : FreezingDisk(
    "slow-disk", "the leader's disk is slow", TimeSpan.FromMilliseconds(200), TimeSpan.FromMilliseconds(50));

/// <summary>A disk that hangs for seconds, so that another server leads meanwhile.</summary>
internal sealed class HungDisk() : FreezingDisk(
    "hung-disk", "the leader's disk hangs", TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(5));

/// <summary>A follower with a full disk receives heartbeats and read rounds, and cannot acknowledge new entries.</summary>
internal sealed class FullDisk() : DiskStressor("full-disk", "a follower's disk is full")
{
    private const int ReadersAtOnce = 200;

    protected override string Leader => "n2";

    public override async Task<string> RunAsync(StateFleet cluster, CancellationToken stop)
    {
        Disk.Fill();
        try
        {
            var writing = WriteAsync(cluster, stop);
            var (reads, refused) = await RepeatAsync(
                ReadersAtOnce, number => cluster.Keys.GetAsync($"none-{number % 10}", cancellationToken: CancellationToken.None), stop);
            var written = await writing;
            return string.Create(CultureInfo.InvariantCulture, $"{written}; {reads:N0} reads, {refused:N0} refused");
        }
        finally
        {
            Disk.Free();
        }
    }
}
