namespace RaftAkka.Cluster.Aggregates.Overload;

/// <summary>Detects memory pressure, and drops idle aggregates to relieve it. Thread-safe.</summary>
/// <param name="dropIdle">Drops the older half of the idle aggregates. It must not block.</param>
internal sealed class HeapWatch(Action dropIdle)
{
    // The rest is for the young generation, open requests, and the collector's own work.
    private const double SurvivorsShareMax = 0.5;

    // Large states can fill the heap between two full collections, so its present size counts too.
    private const double PresentShareMax = 0.75;

    // While memory is short, idle aggregates are dropped whenever this share of the limit has been allocated.
    private const double ShareBetweenDrops = 0.125;

    private long _allocatedAtDrop;

    /// <summary>The most bytes that the heap may have.</summary>
    public static long Limit => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>Measures the heap, and drops idle aggregates if that is due.</summary>
    /// <returns>Whether memory is short.</returns>
    public bool Check()
    {
        var (heap, limit) = (LastFullCollection(), Limit);
        var present = GC.GetTotalMemory(forceFullCollection: false);

        // A young collection may have freed some of the survivors since.
        var survivors = Math.Min(heap.HeapSizeBytes - heap.FragmentedBytes, present);
        if (survivors <= SurvivorsShareMax * limit && present <= PresentShareMax * limit) return false;

        var (allocated, last) = (GC.GetTotalAllocatedBytes(), Volatile.Read(ref _allocatedAtDrop));
        if (allocated - last >= ShareBetweenDrops * limit
            && Interlocked.CompareExchange(ref _allocatedAtDrop, allocated, last) == last)
            dropIdle();
        return true;
    }

    /// <summary>
    /// Returns the last full collection, because after any other the heap size includes all old garbage.
    /// Requests that wait during an overload leave much of that, and dropping aggregates because of it would
    /// only add their reloads to the overload.
    /// </summary>
    public static GCMemoryInfo LastFullCollection()
    {
        var (blocking, background) =
            (GC.GetGCMemoryInfo(GCKind.FullBlocking), GC.GetGCMemoryInfo(GCKind.Background));
        return blocking.Index > background.Index ? blocking : background;
    }
}
