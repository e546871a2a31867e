using RaftAkka.Memory;

namespace RaftAkka.Tool.Tests;

public sealed class CollectionScheduleTests
{
    private const long MiB = 1 << 20;

    private static readonly HeapState Large = new(2000 * MiB, 2000 * MiB, Collections: 1, LastBackground: 1);

    private readonly CollectionSchedule _schedule = new(heapLimit: 8000 * MiB);

    [Fact]
    public void An_idle_large_heap_is_collected_before_the_runtime_ends_its_background_thread()
    {
        Assert.Equal(Collection.None, At(100, Large));
        Assert.Equal(Collection.None, At(114, Large));
        Assert.Equal(Collection.Background, At(115, Large));
        Assert.Equal(Collection.None, At(116, Large));

        var collected = Large with { Collections = 2, LastBackground = 2 };
        Assert.Equal(Collection.None, At(120, collected));
        Assert.Equal(Collection.None, At(134, collected));
        Assert.Equal(Collection.Background, At(135, collected));
    }

    [Fact]
    public void A_large_heap_may_have_a_tenth_of_garbage_and_a_megabyte_of_young_objects()
    {
        At(100, Large);

        Assert.Equal(Collection.None, At(101, Large with { Bytes = 2001 * MiB }));
        Assert.Equal(Collection.Young, At(102, Large with { Bytes = 2002 * MiB }));
        Assert.Equal(Collection.None, At(103, Large with { Bytes = 2200 * MiB, Collections = 2 }));
        Assert.Equal(Collection.Background, At(104, Large with { Bytes = 2201 * MiB, Collections = 2 }));
        Assert.Equal(
            Collection.Background | Collection.Young,
            At(105, Large with { Bytes = 2202 * MiB, Collections = 2 }));
    }

    [Fact]
    public void A_small_heap_is_left_to_the_runtime_until_it_has_128_MiB_of_garbage()
    {
        var small = Large with { Bytes = 100 * MiB, LiveBytes = 100 * MiB };
        At(100, small);

        Assert.Equal(Collection.None, At(1000, small with { Bytes = 228 * MiB }));
        Assert.Equal(Collection.Background, At(1001, small with { Bytes = 229 * MiB }));
    }

    [Fact]
    public void Under_a_low_limit_the_collection_begins_at_an_eighth_of_it()
    {
        var schedule = new CollectionSchedule(heapLimit: 256 * MiB);
        var small = Large with { Bytes = 122 * MiB, LiveBytes = 90 * MiB };

        Assert.Equal(Collection.None, schedule.Next(small, TimeSpan.Zero));
        Assert.Equal(Collection.Background, schedule.Next(small with { Bytes = 123 * MiB }, TimeSpan.Zero));
    }

    private Collection At(int seconds, HeapState heap) => _schedule.Next(heap, TimeSpan.FromSeconds(seconds));
}
