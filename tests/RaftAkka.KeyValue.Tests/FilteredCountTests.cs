namespace RaftAkka.KeyValue.Tests;

/// <summary>A count with a filter is the number of keys that the same query lists.</summary>
public sealed class FilteredCountTests
{
    private readonly Store _store = new();
    private readonly StoreClient _link;
    private readonly KeyValueClient _client;

    public FilteredCountTests()
    {
        _client = new KeyValueClient(_link = new StoreClient(_store));
        _store.Put("jobs/a", "created by revision 1");
        _store.Put("jobs/b", "created by revision 2");
        _store.Put("jobs/c", "created by revision 3");
        _store.Put("jobs/a", "changed by revision 4");
    }

    private static RangeQuery Count => new(KeyRange.Prefix("jobs/")) { CountOnly = true, Limit = 1 };

    [Fact]
    public async Task Each_filter_counts()
    {
        Assert.Equal(3, await CountAsync(Count));
        Assert.Equal(1, await CountAsync(Count with { MinModRevision = 4 }));
        Assert.Equal(2, await CountAsync(Count with { MaxModRevision = 3, SortBy = RangeSort.Value }));
        Assert.Equal(2, await CountAsync(Count with { MinCreateRevision = 2, Descending = true }));
        Assert.Equal(1, await CountAsync(Count with { MaxCreateRevision = 1 }));
        Assert.Equal(0, await CountAsync(Count with { MinModRevision = 4, Revision = 3 }));
    }

    [Fact]
    public async Task A_transaction_counts_its_own_changes_in_the_branch_that_runs()
    {
        var count = Operation.Range(Count with { MinModRevision = 4 });

        var result = await _client.TransactAsync(new Transaction
        {
            If = [Condition.Exists("jobs/none")],
            Else = [count, Operation.Put("jobs/b", "new"), Operation.Run(new Transaction { Then = [count] })],
        });

        var nested = Assert.IsType<TransactionResult>(result.Results[2]);
        Assert.True(result.Results[0] is RangeResult { Count: 1, Entries: [], HasMore: false });
        Assert.True(nested.Results[0] is RangeResult { Count: 2, Entries: [], HasMore: false });
    }

    [Fact]
    public async Task Keys_beyond_one_answer_are_counted_at_one_revision()
    {
        _store.PutEach([.. Enumerable.Range(0, 600).Select(key => $"jobs/{key}".PadRight(1000))], "long");
        var query = Count with { MinCreateRevision = 4 };

        var result = await _client.TransactAsync(new Transaction { Then = [Operation.Range(query)] });
        _link.AfterQuery = () => _store.Put("jobs/z", "later");

        Assert.True(result.Results[0] is RangeResult { Count: 600, Entries: [], HasMore: false });
        Assert.Equal(600, await CountAsync(query));
    }

    [Fact]
    public async Task A_count_whose_further_read_fails_is_unknown()
    {
        _store.PutEach([.. Enumerable.Range(0, 600).Select(key => $"jobs/{key}".PadRight(1000))], "long");
        _link.AfterQuery = () => throw new TimeoutException();
        var count = Operation.Range(Count with { MinCreateRevision = 4 });

        var result = await _client.TransactAsync(new Transaction { Then = [count, Operation.Put("a", "b")] });

        var counted = Assert.IsType<RangeResult>(result.Results[0]);
        Assert.Throws<InvalidOperationException>(() => counted.Count);
        Assert.Contains("Count = unknown, HasMore = True", result.ToString(), StringComparison.Ordinal);
    }

    private async Task<long> CountAsync(RangeQuery query)
    {
        var result = await _client.RangeAsync(query);
        Assert.True(result is { Entries: [], HasMore: false });
        return result.Count;
    }
}
