namespace RaftAkka.KeyValue.Tests;

/// <summary>Ranges that the store reads from their end, in a tree of three levels.</summary>
public sealed class DescendingListTests
{
    private readonly Store _store = new();

    public DescendingListTests() => _store.PutEach(Enumerable.Range(0, 10_000).Select(key => $"{key:D4}"));

    [Theory]
    [InlineData(0), InlineData(9_000)]
    public async Task The_pages_have_the_keys_of_the_ascending_list_in_reverse(long revision)
    {
        _store.Run(new Transaction { Then = [Operation.Delete(KeyRange.Prefix("42"))] });
        var query = new RangeQuery(KeyRange.From("0100")) { Revision = revision };

        var descending = new KeyValueClient(new StoreClient(_store)).ListAsync(query with { Descending = true, Limit = 97 });

        Assert.Equal(_store.Range(query).Entries.Reverse().Select(e => e.KeyText), await descending.Select(e => e.KeyText).ToListAsync());
    }

    [Theory]
    [InlineData(RangeSort.Value, true), InlineData(RangeSort.Value, false), InlineData(RangeSort.ModRevision, true)]
    public async Task A_sorted_list_of_many_pages_has_the_order_of_a_single_answer(RangeSort sort, bool keysOnly)
    {
        _store.PutEach(["0500", "0007", "9000"], "w");
        var query = new RangeQuery(KeyRange.All) { SortBy = sort, Descending = true, KeysOnly = keysOnly };

        var paged = new KeyValueClient(new StoreClient(_store)).ListAsync(query with { Limit = 97 }, limit: 500);

        Assert.Equal(_store.Range(query).Entries.Take(500).Select(e => $"{e}"), await paged.Select(e => $"{e}").ToListAsync());
    }

    [Fact]
    public async Task A_short_sorted_list_is_complete_although_its_values_exceed_one_answer()
    {
        _store.PutEach(["b", "c", "a"], new string('v', KeyValueLimits.PageBytesMax));
        var query = new RangeQuery(KeyRange.All) { SortBy = RangeSort.ModRevision, Descending = true };

        var latest = new KeyValueClient(new StoreClient(_store)).ListAsync(query, limit: 3);

        Assert.Equal(["a", "c", "b"], await latest.Select(entry => entry.KeyText).ToListAsync());
    }

    [Fact]
    [Needs(Need.Machine)]
    public void A_page_does_not_copy_the_range()
    {
        var query = new RangeQuery(KeyRange.All) { Descending = true, Limit = 1 };
        Assert.Equal("9999", _store.Range(query).Entry!.KeyText);
        var before = GC.GetAllocatedBytesForCurrentThread();

        _store.Range(query);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000);
    }
}
