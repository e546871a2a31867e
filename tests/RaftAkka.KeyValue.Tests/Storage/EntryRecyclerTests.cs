using System.Runtime.CompilerServices;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue.Tests.Storage;

public sealed class EntryRecyclerTests
{
    private readonly EntryRecycler _recycler = new();

    [Fact]
    public void An_array_is_reused_only_after_its_last_reader_has_gone()
    {
        ReadsWhileReplaced();

        Assert.Equal(EntryRecycler.BatchArrays, ReusedAfterCollections());
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void ReadsWhileReplaced()
    {
        var value = ReplacesBatch();

        Assert.Equal(0, ReusedAfterCollections());
        Assert.Equal(1, value[0]);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private ReadOnlySpan<byte> ReplacesBatch()
    {
        var arrays = Enumerable.Range(0, EntryRecycler.BatchArrays).Select(_ => new byte[] { 1, 1 }).ToList();
        arrays.ForEach(array => _recycler.Exchange(array, []));
        return arrays[7].AsSpan(1);
    }

    private int ReusedAfterCollections()
    {
        // Two, because another test's collection may have queued the finalizer, which keeps the arrays.
        Testing.Repeat.Times(2, _ =>
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
        });

        byte[] fresh = [2, 2];
        var stored = Enumerable.Range(0, EntryRecycler.BatchArrays * 2)
            .Select(_ => _recycler.Exchange(new byte[1], fresh)).ToList();
        Assert.All(stored, array => Assert.Equal(fresh, array));
        return stored.Count(array => array != fresh);
    }
}
