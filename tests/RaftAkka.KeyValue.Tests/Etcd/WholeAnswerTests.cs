using RaftAkka.KeyValue.Etcd;

namespace RaftAkka.KeyValue.Tests.Etcd;

/// <summary>Answers that are larger than one page of the store.</summary>
public sealed class WholeAnswerTests : EtcdStory
{
    private static readonly string Large = Text(300_000);

    [Theory]
    [InlineData(int.MaxValue, 10_050, false), InlineData(10_020, 10_020, true)]
    [InlineData(10_050, 10_050, false)]
    public async Task A_range_has_all_entries_up_to_its_limit(int limit, int expected, bool hasMore)
    {
        Store.PutEach(Enumerable.Range(0, 10_050).Select(i => $"{i:d5}"));

        var found = await RangeAsync(All with { Limit = limit });

        Assert.Equal((expected, 10_050, hasMore), (found.Entries.Count, found.Count, found.HasMore));
    }

    [Fact]
    public async Task All_pages_of_a_range_have_the_revision_of_the_first()
    {
        Store.PutEach(["a", "b", "c"], Large);
        Client.AfterQuery = () => Store.Delete("c");

        var found = await RangeAsync(All);

        Assert.Equal((4, "a b c"), (found.Revision, KeysOf(found.Entries)));
    }

    [Fact]
    public async Task A_range_begins_anew_if_a_compaction_overtakes_it()
    {
        Store.PutEach(["a", "b", "c"], Large);
        Client.AfterQuery = () =>
        {
            Client.AfterQuery = null;
            Store.Apply(Request.Compact(Store.Delete("a").Revision));
        };

        var found = await RangeAsync(All);

        Assert.Equal((5, "b c"), (found.Revision, KeysOf(found.Entries)));
    }

    [Fact]
    public async Task An_answer_beyond_the_memory_for_it_is_an_error()
    {
        Store.PutEach(["a", "b", "c"], Large);
        var small = new EtcdStore(Client) { AnswerBytesMax = 700_000 };

        await FailsAsync(EtcdError.AnswerTooLarge, small.RangeAsync(All, Reads, default));
    }

    [Fact]
    public async Task A_delete_returns_more_previous_values_than_a_result_holds()
    {
        Store.PutEach(["a", "b", "c"], Text(KeyValueLimits.ValueBytesMax));

        var deleted = await Etcd.DeleteAsync(
            new Operation.DeleteOperation(KeyRange.All) { WithPrevious = true }, default);

        Assert.Equal((3, 5, "a b c"), (deleted.Deleted, deleted.Revision, KeysOf(deleted.Previous)));
        Assert.All(deleted.Previous, entry => Assert.Equal(KeyValueLimits.ValueBytesMax, entry.Value.Length));
    }

    [Fact]
    public async Task A_write_whose_results_were_compacted_is_not_repeated_and_says_that_it_was_applied()
    {
        Store.PutEach(["a", "b"], Large);
        Client.BeforeNextAnswer = () => Store.Apply(Request.Compact(4));

        var failure = await FailsAsync(
            EtcdError.AppliedWithoutAnswer, RunAsync(Put("c"), Operation.Get("a"), Operation.Get("b")));

        Assert.Contains("applied as revision 4", failure.Message, StringComparison.Ordinal);
        Assert.Equal(1, Store.Get("c")!.Version);
    }

    [Fact]
    public async Task No_failure_of_the_later_reads_makes_an_applied_write_look_refused()
    {
        Store.Put("k", Large + Large);
        Client.AfterQuery = () => throw new UnauthorizedAccessException("The caller may not read.");

        await FailsAsync(
            EtcdError.AppliedWithoutAnswer, Etcd.PutAsync(Put("k") with { WithPrevious = true }, default));
    }

    // Small values fit into the store's first answer, so that store shows what each operation saw.
    [Theory]
    [InlineData(1), InlineData(2)]
    public async Task Transactions_have_the_same_results_with_large_values_as_with_small_ones(int seed)
    {
        var large = new EtcdStore(new StoreClient(Store.Restored()));
        var (forSmall, forLarge) = (new RandomTransactions(seed, 0), new RandomTransactions(seed, 140_000));
        for (var i = 0; i < 120; i++)
        {
            Assert.Equal(
                await OutcomeAsync(Etcd.TransactAsync(forSmall.Next(), Reads, default)),
                await OutcomeAsync(large.TransactAsync(forLarge.Next(), Reads, default)));
        }
    }

    private static async Task<string> OutcomeAsync(Task<TransactionResult> call)
    {
        try
        {
            return Describe(await call);
        }
        catch (EtcdStoreException failure)
        {
            return failure.Error.ToString();
        }
    }

    private static string Describe(OperationResult result) => result switch
    {
        PutResult put => $"put {put.KeyVersion} {Describe(put.Previous is { } entry ? [entry] : [])}",
        DeleteRangeResult delete => $"delete {delete.Revision} {delete.Deleted} {Describe(delete.Previous)}",
        RangeResult range =>
            $"range {range.Revision} {range.Count} {range.HasMore} {Describe(range.Entries)}",
        _ => string.Join("\n", ((TransactionResult)result).Results.Select(Describe)),
    };

    private static string Describe(IReadOnlyList<KeyValueEntry> entries) => string.Join(
        ' ', entries.Select(e => $"{e.KeyText}={(e.Value.IsEmpty ? -1 : e.Value.Span[0])} {e.KeyVersion}"));

    private sealed class RandomTransactions(int seed, int padding)
    {
        private const int Keys = 9;

        private readonly Random _random = new(seed);

        public Transaction Next()
        {
            var (keys, operations) = (Enumerable.Range(0, Keys).ToArray(), new List<Operation>());
            _random.Shuffle(keys);
            foreach (var key in keys[..5]) operations.AddRange([Write($"{key}"), Operation.Range(Query())]);
            return new Transaction
            {
                Then = [.. operations[..4], Operation.Run(new Transaction { Then = operations[4..] })],
            };
        }

        private Operation Write(string key)
        {
            var value = new byte[1 + padding];
            value[0] = (byte)_random.Next(5);
            return _random.Next(12) switch
            {
                0 => new Operation.DeleteOperation(KeyRange.Between(key, $"{_random.Next(Keys)}"))
                {
                    WithPrevious = true,
                },
                1 => new Operation.DeleteOperation(key) { WithPrevious = true },
                2 => Put(key) with { KeepsValue = true },
                _ => Put(key) with { Value = value, WithPrevious = _random.Next(2) == 0 },
            };
        }

        private RangeQuery Query() => new(KeyRange.Between($"{_random.Next(3)}", $"{_random.Next(3, 10)}"))
        {
            Limit = _random.Next(2) == 0 ? int.MaxValue : _random.Next(1, Keys),
            SortBy = _random.Next(2) == 0 ? RangeSort.Key : (RangeSort)_random.Next(5),
            Descending = _random.Next(2) == 0,
            KeysOnly = _random.Next(5) == 0,
            MinModRevision = _random.Next(4) == 0 ? _random.Next(60) : 0,
        };
    }
}
