// The simulator has no meter.
#pragma warning disable RS0030

using System.Diagnostics;
using RaftAkka.Platform;

namespace RaftAkka.Log;

/// <summary>The space that a server has, in bytes.</summary>
/// <param name="Free">The free space of its disk.</param>
/// <param name="Log">The size of its log's segments.</param>
/// <param name="State">The size of the engine's files, with those that only old checkpoints hold.</param>
internal sealed record DiskUsage(long Free, long Log, long State)
{
    /// <summary>The most that one segment, or the log between two checkpoints, may take.</summary>
    public long Step => Math.Max((Free + Log + State) / 64, 512 * 1024);
}

/// <summary>Measures a data directory in the background, because a disk may hang.</summary>
internal sealed class DiskMeter(string directory, string stateDirectory)
{
    private const long AmpleBytes = 4L * 1024 * 1024 * 1024;

    // A large state has many files, so the pause grows with the time that a measurement takes.
    private const int PauseFactor = 20;

    private static readonly long PauseMin = Stopwatch.Frequency / 10;

    // A disk that hung for a minute must not go unmeasured for twenty.
    private static readonly long PauseMax = 5 * Stopwatch.Frequency;

    private volatile DiskUsage? _last;
    private long _next;

    /// <summary>Null before the first measurement, or if the system does not tell.</summary>
    public DiskUsage? Last => _last;

    /// <summary>The size of the state at the last <see cref="Refresh"/>.</summary>
    public long StateBytes { get; private set; }

    /// <summary>The last measurement. Starts another if it is due, and only waits for the first.</summary>
    /// <param name="stateBytes">The size of the current state.</param>
    public DiskUsage? Refresh(long stateBytes)
    {
        StateBytes = stateBytes;
        var due = Volatile.Read(ref _next);
        if (Stopwatch.GetTimestamp() < due) return _last;

        _next = long.MaxValue;
        if (due == 0) Measure(stateBytes);
        else ThreadPool.UnsafeQueueUserWorkItem(Measure, stateBytes, preferLocal: false);
        return _last;
    }

    private static long SizeOf(string path, SearchOption depth, Func<string, bool> counts) =>
        Directory.Exists(path)
            ? new DirectoryInfo(path).EnumerateFiles("*", depth)
                .Where(file => counts(file.Name) && file.Exists)
                .DistinctBy(file => (file.Name, file.Length))   // Checkpoints share files by hard links.
                .Sum(file => file.Length)
            : 0;

    private void Measure(long stateBytes)
    {
        var began = Stopwatch.GetTimestamp();
        try
        {
            if (DiskSpace.FreeBytesIn(directory) is not { } free) return;

            _last = free > AmpleBytes + (4 * stateBytes) ? new DiskUsage(free, 0, stateBytes) : List(free);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A directory was deleted meanwhile, or there is no free file descriptor.
        }
        finally
        {
            var now = Stopwatch.GetTimestamp();
            Volatile.Write(ref _next, now + Math.Clamp(PauseFactor * (now - began), PauseMin, PauseMax));
        }
    }

    private DiskUsage List(long free)
    {
        var log =
            SizeOf(directory, SearchOption.TopDirectoryOnly, name => SegmentHeader.TryParseName(name, out _));
        var state = SizeOf(stateDirectory, SearchOption.AllDirectories, _ => true);

        // A file that is deleted meanwhile must not count as lost space.
        return new DiskUsage(Math.Max(free, DiskSpace.FreeBytesIn(directory) ?? 0), log, state);
    }
}
