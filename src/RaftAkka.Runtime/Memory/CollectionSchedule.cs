namespace RaftAkka.Memory;

/// <summary>What the garbage collector should do now.</summary>
[Flags]
internal enum Collection
{
    None = 0,

    /// <summary>Generations 0 and 1, while all threads stand still.</summary>
    Young = 1,

    /// <summary>The whole heap, in the background.</summary>
    Background = 2,
}

/// <summary>A look at the heap.</summary>
/// <param name="Bytes">Its size.</param>
/// <param name="LiveBytes">What survived the last full collection.</param>
/// <param name="Collections">The number of all collections so far.</param>
/// <param name="LastBackground">The number of the last background collection.</param>
internal readonly record struct HeapState(long Bytes, long LiveBytes, long Collections, long LastBackground);

/// <summary>Decides when to collect a large heap, so that it stays small and its pauses short.</summary>
/// <param name="heapLimit">The size that the heap may reach, in bytes.</param>
internal sealed class CollectionSchedule(long heapLimit)
{
    private const long GarbageBytesMax = 128 * 1024 * 1024;

    // By itself, .NET lets a large heap double before it collects the old generation.
    private const double GarbageShareMax = 0.1;

    // Stopping all threads to collect a smaller heap takes less than an election timeout.
    private const long LargeHeapBytes = 256 * 1024 * 1024;
    private const long YoungBytesMax = 1024 * 1024;

    // .NET 10 ends the thread for background collections after 20 idle seconds. If the next thread is slow to
    // start, the collection stops all threads instead, for seconds (dotnet/runtime, pull request 119383).
    private static readonly TimeSpan BackgroundIntervalMax = TimeSpan.FromSeconds(15);

    private HeapState _before;
    private long _bytesAfterCollection;
    private TimeSpan _backgroundAt;

    /// <summary>
    /// A collection has to begin well before the limit. If large objects reach it meanwhile, .NET may report
    /// a full heap although most of it is free.
    /// </summary>
    public long GarbageBytesAllowed { get; } = Math.Min(GarbageBytesMax, heapLimit / 8);

    /// <summary>Call several times a second.</summary>
    public Collection Next(HeapState heap, TimeSpan now)
    {
        if (heap.LastBackground != _before.LastBackground) _backgroundAt = now;
        if (heap.Collections != _before.Collections) _bytesAfterCollection = heap.Bytes;
        _before = heap;

        var isLarge = heap.Bytes >= LargeHeapBytes;

        // Half of what puts allocate in a large state survives, and .NET would copy tens of megabytes in one
        // pause. All followers would do so at the same time, because they apply the same commands.
        var hasGrown = heap.Bytes - _bytesAfterCollection > YoungBytesMax;
        var due = isLarge && hasGrown ? Collection.Young : Collection.None;
        if (heap.Bytes - heap.LiveBytes > Math.Max(GarbageBytesAllowed, heap.LiveBytes * GarbageShareMax)
            || (isLarge && now - _backgroundAt >= BackgroundIntervalMax))
        {
            _backgroundAt = now;
            due |= Collection.Background;
        }

        return due;
    }
}
