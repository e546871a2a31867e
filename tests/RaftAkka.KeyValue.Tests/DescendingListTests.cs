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

    [Fact]
    public void A_page_does_not_copy_the_range()
    {
        var query = new RangeQuery(KeyRange.All) { Descending = true, Limit = 1 };
        Assert.Equal("9999", _store.Range(query).Entry!.KeyText);
        var before = GC.GetAllocatedBytesForCurrentThread();

        _store.Range(query);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000);
    }
}
