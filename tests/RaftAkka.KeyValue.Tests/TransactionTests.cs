namespace RaftAkka.KeyValue.Tests;

public sealed class TransactionTests
{
    private readonly Store _store = new();

    [Fact]
    public void All_changes_of_a_transaction_have_one_revision()
    {
        _store.Put("old", "1");

        var result = _store.Run(new Transaction
        {
            Then = [Operation.Put("a", "1"), Operation.Put("b", "1"), Operation.Delete("old"), Operation.Get(KeyRange.All)],
        });

        Assert.Equal((true, 2, 2), (result.Succeeded, result.Revision, _store.Machine.Revision));
        Assert.Equal(new PutResult(new KeyVersion(2, 2, 1)), result.Results[1]);
        Assert.Equal(new DeleteRangeResult(1), result.Results[2]);
        Assert.Equal(["a", "b"], ((RangeResult)result.Results[3]).Entries.Select(entry => entry.KeyText));
    }

    // All servers would apply nothing else for minutes.
    [Fact]
    public void A_transaction_that_would_read_too_many_entries_is_refused()
    {
        _store.PutEach([.. Enumerable.Range(0, 8_000).Select(number => $"{number}")]);
        var sorted = Operation.Range(new RangeQuery(KeyRange.All) { SortBy = RangeSort.Value, Limit = 1 });
        var condition = Condition.Compare(KeyRange.All, ConditionTarget.ModRevision, Comparison.Greater, 0);

        Assert.Equal(ReplyStatus.TooManyEntries, _store.StatusOf(Request.Transact(new Transaction
        {
            Then = [Operation.Put("a", "1"), .. Enumerable.Repeat(sorted, 127)],
        })));
        Assert.Equal(ReplyStatus.TooManyEntries, _store.StatusOf(Request.Transact(new Transaction
        {
            If = [.. Enumerable.Repeat(condition, 128)], Then = [Operation.Put("a", "1")],
        })));
        Assert.Equal(8_000, _store.Machine.Revision);
    }

    [Fact]
    public void A_transaction_that_would_delete_too_many_entries_is_refused()
    {
        _store.PutEach([.. Enumerable.Range(0, 8_000).Select(number => $"{number}")]);

        Assert.Equal(ReplyStatus.TooManyEntries, _store.StatusOf(Request.Transact(new Transaction
        {
            Then = [.. Enumerable.Repeat(Operation.Delete(KeyRange.All), 126)],
        })));
        Assert.Equal(8_000, _store.Machine.Count);
    }

    [Fact]
    public void A_transaction_that_changes_nothing_has_no_revision()
    {
        _store.Put("a", "1");

        var result = _store.Run(new Transaction { Then = [Operation.Delete("b"), Operation.Get("a")] });

        Assert.Equal((1, 1), (result.Revision, _store.Machine.Revision));
    }

    [Fact]
    public void Conditions_see_the_state_before_the_transaction_also_nested_ones()
    {
        var result = _store.Run(new Transaction
        {
            Then =
            [
                Operation.Put("a", "1"),
                Operation.Run(new Transaction { If = [Condition.Exists("a")], Then = [Operation.Put("b", "wrong")] }),
            ],
        });

        Assert.False(((TransactionResult)result.Results[1]).Succeeded);
        Assert.Null(_store.Get("b"));
    }

    [Theory]
    [InlineData(Comparison.Equal)]
    [InlineData(Comparison.NotEqual)]
    [InlineData(Comparison.Greater)]
    [InlineData(Comparison.Less)]
    public void No_comparison_with_the_value_of_an_absent_key_holds(Comparison comparison) =>
        Assert.False(_store.Run(new Transaction { If = [Condition.Compare("a", comparison, "x"u8.ToArray())] }).Succeeded);

    [Fact]
    public void A_condition_on_a_range_has_to_hold_for_each_key()
    {
        _store.PutEach(["p/1", "p/2"], "free");
        var allFree = new Transaction { If = [Condition.HasValue(KeyRange.Prefix("p/"), "free")] };

        Assert.True(_store.Run(allFree).Succeeded);
        _store.Put("p/2", "taken");
        Assert.False(_store.Run(allFree).Succeeded);
    }

    [Fact]
    public void A_key_is_changed_only_once()
    {
        var put = Operation.Put("b", "1");
        Operation Nested(Operation then, Operation otherwise) =>
            Operation.Run(new Transaction { Then = [then], Else = [otherwise] });

        Operation[] many = [.. "cadefghijk".Select(key => Operation.Put($"{key}", "1"))];
        Operation[][] refused =
        [
            [put, .. many, put], [Operation.Run(new Transaction { Then = [.. many, put] }), put],
            [put, put], [put, Operation.Delete("b")], [Operation.Delete(KeyRange.Between("a", "c")), put],
            [put, Nested(Operation.Get("b"), put)],
        ];
        Operation[][] allowed =
        [
            [.. many, put],
            [put, Operation.Put("b0", "1")], [put, Operation.Delete(KeyRange.Between("a", "b"))],
            [Operation.Delete("b"), Operation.Delete(KeyRange.All)], [Nested(put, put)],
        ];

        Assert.All(refused, then => Assert.Equal(ReplyStatus.DuplicateKey, StatusOf(new() { Then = then })));
        Assert.All(allowed, then => Assert.Equal(ReplyStatus.Done, StatusOf(new() { Then = then })));
        Assert.Equal(ReplyStatus.Done, StatusOf(new() { Then = [put], Else = [put] }));
    }

    [Fact]
    public void A_transaction_has_up_to_128_conditions_and_operations()
    {
        Operation[] Gets(int count) => [.. Enumerable.Repeat(Operation.Get("a"), count)];
        Condition[] conditions = [.. Enumerable.Repeat(Condition.Absent("a"), 128)];

        Assert.Equal(ReplyStatus.Done, StatusOf(new() { If = conditions, Then = Gets(128), Else = Gets(128) }));
        Assert.Equal(ReplyStatus.Done, StatusOf(new() { Then = [Operation.Run(new() { Then = Gets(127) })] }));
        Assert.Equal(
            ReplyStatus.TooManyOperations, StatusOf(new() { Then = [Operation.Run(new() { Then = Gets(128) })] }));
        Assert.Throws<ArgumentException>(() => Check.Transaction(new() { Then = Gets(129) }));
        Assert.Equal(ReplyStatus.Malformed, StatusOf(new() { Then = Gets(129) }));
    }

    // On the connection's thread and in the state machine, a stack overflow would end the process.
    [Fact]
    public void A_transaction_nested_as_deep_as_it_fits_into_a_request_is_malformed()
    {
        byte[] level = [0, 1, 4];   // No condition, one operation: a transaction.
        byte[] request = [1, 5, .. Enumerable.Repeat(level, 300_000).SelectMany(bytes => bytes), 0, 0, 0];

        Assert.Equal(ReplyStatus.Malformed, _store.StatusOf(request));
        Assert.False(new KeyValuePolicy().IsWithin(request, ""u8));
    }

    [Fact]
    public void Reads_share_the_size_of_an_answer()
    {
        _store.PutEach(["a", "b", "c"], new string('v', 300_000));

        var results = _store.Run(new Transaction { Then = [Operation.Get("a"), Operation.Get("b"), Operation.Get("c")] }).Results;

        Assert.Equal([false, true, true], results.Select(result => ((RangeResult)result).HasMore));
        Assert.Equal(["a"], results.SelectMany(result => ((RangeResult)result).Entries).Select(entry => entry.KeyText));
    }

    [Fact]
    public void Only_a_transaction_without_changes_is_a_query()
    {
        _store.Put("a", "1");

        Assert.Equal(ReplyStatus.Done, _store.StatusOfQuery(Request.Transact(new() { Then = [Operation.Get("a")] })));
        Assert.Equal(ReplyStatus.Malformed, _store.StatusOfQuery(Request.Transact(new() { Else = [Operation.Delete("a")] })));
        Assert.Equal(ReplyStatus.Malformed, StatusOf(new() { Then = [Operation.Range(new RangeQuery("a") { Revision = 1 })] }));
    }

    private ReplyStatus? StatusOf(Transaction transaction) => _store.StatusOf(Request.Transact(transaction));
}
