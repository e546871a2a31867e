using System.Runtime.CompilerServices;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue.Tests.Storage;

public sealed class EntryRecyclerTests
{
    private const long StoreMemory = 1_000_000;

    private readonly EntryRecycler _recycler = new();

    public EntryRecyclerTests() => _recycler.OnCommitted(StoreMemory, share: long.MaxValue);

    [Fact]
    public void An_array_is_reused_only_after_its_command()
    {
        _recycler.Exchange(new byte[2], []);
        Assert.False(Reuses(length: 2));

        _recycler.OnCommitted(StoreMemory, share: long.MaxValue);

        Assert.True(Reuses(length: 2));
        Assert.False(Reuses(length: 2));
    }

    [Fact]
    public void A_claim_keeps_only_the_arrays_that_are_replaced_after_it()
    {
        Replace(length: 2);
        var claim = _recycler.Claim();
        Replace(length: 3);

        Assert.Equal((true, false), (Reuses(length: 2), Reuses(length: 3)));
        claim.Dispose();
        Assert.True(Reuses(length: 3));
    }

    [Fact]
    public void A_shared_claim_outlasts_the_first_one_and_later_ones()
    {
        var first = _recycler.Claim();
        Replace(length: 2);
        using var later = _recycler.Claim();
        var shared = first.Share();

        first.Dispose();
        first.Dispose();
        Assert.False(Reuses(length: 2));
        shared.Dispose();
        Assert.True(Reuses(length: 2));
    }

    [Fact]
    public void A_dropped_claim_ends_when_it_is_collected()
    {
        ClaimAndReplace();

        GC.Collect();

        Assert.True(Reuses(length: 2));
    }

    [Fact]
    public void One_put_looks_at_only_a_few_of_the_freed_arrays()
    {
        using (_recycler.Claim())
            for (var at = 0; at < 1_000; at++) Replace(length: at == 500 ? 3 : 2);

        Assert.InRange(Enumerable.Range(1, 1_000).First(_ => Reuses(length: 3)), 100, 200);
    }

    [Fact]
    public void It_keeps_at_most_half_the_size_of_the_store()
    {
        using (_recycler.Claim())
            for (var at = 0; at < 200; at++) Replace(length: 10_000);

        Assert.InRange(Enumerable.Range(0, 200).Count(_ => Reuses(length: 10_000)), 50, 51);
    }

    [Fact]
    public void It_lets_go_when_the_store_shrinks()
    {
        using (_recycler.Claim())
            for (var at = 0; at < 10; at++) Replace(length: 10_000);

        _recycler.OnCommitted(storeMemory: 10_000, share: long.MaxValue);

        Assert.False(Reuses(length: 10_000));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void ClaimAndReplace()
    {
        var claim = _recycler.Claim();
        Replace(length: 2);
        Assert.False(Reuses(length: 2));
        GC.KeepAlive(claim);
    }

    private void Replace(int length)
    {
        _recycler.Exchange(new byte[length], []);
        _recycler.OnCommitted(StoreMemory, share: long.MaxValue);
    }

    private bool Reuses(int length)
    {
        byte[] fresh = [.. Enumerable.Repeat((byte)7, length)];
        var stored = _recycler.Exchange(new byte[20_000], fresh);   // Too large to be kept.
        Assert.Equal(fresh, stored);
        return stored != fresh;
    }
}
