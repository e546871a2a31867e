namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>Tells when idle aggregates should make room. One caller at a time.</summary>
internal sealed class HeapWatch
{
    // The rest is for the young generation, open requests, and the collector's own work.
    private const double ShareMax = 0.5;

    private long _lastCollection;

    /// <summary>Whether a collection since the last call has left the heap too full.</summary>
    public bool HasNewShortage()
    {
        var heap = GC.GetGCMemoryInfo();
        if (heap.Index == _lastCollection) return false;

        _lastCollection = heap.Index;
        return heap.HeapSizeBytes - heap.FragmentedBytes > ShareMax * heap.TotalAvailableMemoryBytes;
    }
}
