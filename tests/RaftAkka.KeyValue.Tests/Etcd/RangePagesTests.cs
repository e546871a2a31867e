using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace RaftAkka.KeyValue.Tests.Etcd;

public sealed class RangePagesTests : EtcdStory
{
    // An endpoint stops counting a page while it waits for the next one, for hundreds of calls at a time.
    [Theory, InlineData(false), InlineData(true)]
    public void A_page_is_free_before_the_next_one_is_read(bool isDescending)
    {
        Store.PutEach(["a", "b", "c"], Text(1_000_000));
        var (pages, keys) = (Etcd.Pages(All with { Descending = isDescending }, Reads, default), "");

        while (pages.HasNext)
        {
            var (key, page) = Read(pages);
            GC.Collect();
            Assert.False(page.IsAlive);
            keys += key;
            Store.Put("bb", "later");
        }

        Assert.Equal(isDescending ? "cba" : "abc", keys);
    }

    // A method of its own, so that no local of the test keeps the page.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static (char Key, WeakReference Page) Read(RangePages pages)
    {
        var reading = pages.NextAsync().AsTask();
        Assert.True(reading.IsCompletedSuccessfully);
        var entry = reading.Result.Entries.Single();
        Assert.True(MemoryMarshal.TryGetArray(entry.Value, out var slice));
        return ((char)entry.Key.Span[0], new WeakReference(slice.Array));
    }
}
