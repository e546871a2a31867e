using RaftAkka.Client;

namespace RaftAkka.KeyValue.Tests;

/// <summary>The client returns all that a transaction has read, also beyond one answer.</summary>
public sealed class LargeTransactionTests
{
    private static readonly string[] Jobs = ["jobs/1", "jobs/2", "jobs/3"];
    private static readonly string Large = new('v', 300_000);
    private static readonly KeyRange All = KeyRange.Prefix("jobs/");

    private readonly Store _store = new();
    private readonly StoreClient _link;
    private readonly KeyValueClient _client;

    public LargeTransactionTests() => _client = new KeyValueClient(_link = new StoreClient(_store));

    [Fact]
    public async Task Each_value_that_it_reads_and_deletes_is_returned()
    {
        _store.PutEach(Jobs, Large);
        _link.BeforeNextAnswer = () => _store.Put("jobs/3", "later");

        var result = await RunAsync(
            [.. Jobs.SelectMany(key => new[] { Operation.Get(key), Operation.Delete(key) })]);

        Assert.Equal([Large, Large, Large], RangesOf(result).Select(read => read.Entry?.ValueText));
        Assert.All(
            RangesOf(result), read => Assert.Equal((result.Revision, false), (read.Revision, read.HasMore)));
        Assert.Equal(new DeleteRangeResult(1), result.Results[^1]);
    }

    [Fact]
    public async Task A_nested_read_sees_the_changes_before_it_and_no_later_one()
    {
        _store.PutEach(Jobs, Large);
        var nested = new Transaction { If = [Condition.Exists("none")], Else = [Operation.Get(All)] };

        var result = await RunAsync(
            Operation.Delete("jobs/2"), Operation.Put("jobs/4", "new"), Operation.Run(nested),
            Operation.Delete("jobs/3"));

        Assert.Equal(["jobs/1", "jobs/3", "jobs/4"], KeysOf((TransactionResult)result.Results[2]));
    }

    [Fact]
    public async Task A_transaction_that_only_reads_is_whole_and_keeps_its_order_and_limit()
    {
        _store.PutEach(Jobs, Large);
        var newest = new RangeQuery(All) { SortBy = RangeSort.ModRevision, Descending = true, Limit = 2 };
        _link.AfterQuery = () => _store.Delete("jobs/2");

        var result = await RunAsync(Operation.Range(newest));

        Assert.Equal(["jobs/3", "jobs/2"], KeysOf(result));
        Assert.True(RangesOf(result).Single().HasMore);
    }

    [Fact]
    public async Task Get_has_no_limit_of_entries_and_a_query_keeps_its_own()
    {
        _store.PutEach(Enumerable.Range(0, 10_050).Select(number => $"jobs/{number:d5}"));

        var result = await RunAsync(Operation.Get(All), Operation.Range(new(All)), Operation.Delete(All));

        Assert.Equal([(10_050, false), (10_000, true)], SizesOf(result));
    }

    [Fact]
    public async Task Results_that_fit_cost_no_further_read()
    {
        _store.PutEach(Jobs);

        var result = await RunAsync(Operation.Range(new(All) { Limit = 1 }), Operation.Delete(All));

        Assert.Equal((true, 0), (RangesOf(result).Single().HasMore, _link.Queries));
    }

    [Theory, InlineData("compaction"), InlineData("outage"), InlineData("reused key")]
    public async Task If_the_further_read_fails_the_first_answer_is_returned(string cause)
    {
        _store.PutEach(Jobs, Large);
        var key = "jobs/2"u8.ToArray();
        _link.BeforeNextAnswer = cause switch
        {
            "compaction" => () => _store.Apply(Request.Compact(_store.Delete("jobs/3").Revision)),
            "outage" => () => _link.AfterQuery = () => throw new QueryFailedException("No server answers."),
            _ => () => key[^1] = (byte)'3',
        };

        var result = await RunAsync(
            Operation.Get("jobs/1"), Operation.Get(KeyRange.Key(key)), Operation.Delete("jobs/1"));

        Assert.Equal([(1, false), (0, true)], SizesOf(result));
        Assert.Equal(1, _link.Commands);
        Assert.Throws<InvalidOperationException>(() => RangesOf(result).Last().Entry);
    }

    private static IEnumerable<RangeResult> RangesOf(TransactionResult result) =>
        result.Results.OfType<RangeResult>();

    private static IEnumerable<(int Entries, bool HasMore)> SizesOf(TransactionResult result) =>
        RangesOf(result).Select(read => (read.Entries.Count, read.HasMore));

    private static IEnumerable<string> KeysOf(TransactionResult result) =>
        RangesOf(result).SelectMany(read => read.Entries).Select(entry => entry.KeyText);

    private Task<TransactionResult> RunAsync(params Operation[] operations) =>
        _client.TransactAsync(new Transaction { Then = operations });
}
