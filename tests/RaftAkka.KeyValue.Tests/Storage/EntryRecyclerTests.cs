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

    [Fact]
    public void One_put_looks_at_only_a_few_of_the_freed_arrays()
    {
        ReplacesBatch(lengthOf: at => at == EntryRecycler.BatchArrays / 2 ? 3 : 2);
        Collect();

        byte[] fresh = [3, 3, 3];
        var puts = Enumerable.Range(1, EntryRecycler.BatchArrays)
            .First(_ => _recycler.Exchange(new byte[1], fresh) != fresh);

        Assert.InRange(puts, 100, 200);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void ReplacesBatch(Func<int, int> lengthOf)
    {
        for (var at = 0; at < EntryRecycler.BatchArrays; at++) _recycler.Exchange(new byte[lengthOf(at)], []);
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

    // Two, because another test's collection may have queued the finalizer, which keeps the arrays.
    private static void Collect() => Testing.Repeat.Times(2, _ =>
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
    });

    private int ReusedAfterCollections()
    {
        Collect();
        byte[] fresh = [2, 2];
        var stored = Enumerable.Range(0, EntryRecycler.BatchArrays * 2)
            .Select(_ => _recycler.Exchange(new byte[1], fresh)).ToList();
        Assert.All(stored, array => Assert.Equal(fresh, array));
        return stored.Count(array => array != fresh);
    }
}
