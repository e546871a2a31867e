using RaftAkka.Cluster.Aggregates.Overload;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public sealed class HeapWatchTests
{
    [Fact]
    public void Only_a_full_collection_tells_what_survives()
    {
        var before = GC.GetGCMemoryInfo().Index;
        GC.Collect();
        GC.Collect(generation: 0);

        var heap = HeapWatch.LastFullCollection();

        Assert.Equal((GC.MaxGeneration, true), (heap.Generation, heap.Index > before));
    }
}
