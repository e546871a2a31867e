namespace RaftAkka.KeyValue.Tests;

public sealed class DuplicateKeysTests
{
    [Fact]
    public void Random_transactions_get_the_verdict_of_comparing_all_pairs()
    {
        var verdicts = Enumerable.Range(0, 20_000).Select(seed =>
        {
            var random = new Random(seed);
            var transaction = Draw(random, keys: random.Next(2, 200), depth: random.Next(5));
            var expected = HasPair(transaction);
            Assert.Equal((seed, expected), (seed, DuplicateKeys.AreIn(transaction)));
            return expected;
        }).ToList();

        Assert.InRange(verdicts.Count(isDuplicate => isDuplicate), 4_000, 16_000);
    }

    [Fact]
    public void A_hundred_thousand_nested_puts_need_no_comparison_of_all_pairs()
    {
        Operation[] nested =
        [
            .. Enumerable.Range(0, 50_000).Select(key => Operation.Run(
                new Transaction
                {
                    Then = [Operation.Put($"{key}", "a")],
                    Else = [Operation.Put($"{key}", "b")],
                })),
        ];

        Assert.False(DuplicateKeys.AreIn(new Transaction { Then = [.. nested, Operation.Delete("x")] }));
        Assert.True(DuplicateKeys.AreIn(new Transaction { Then = [Operation.Delete("7"), .. nested] }));
    }

    private static Transaction Draw(Random random, int keys, int depth)
    {
        return new Transaction { Then = List(), Else = List() };

        Operation[] List() => [.. Enumerable.Range(0, random.Next(5)).Select(_ => One())];

        string Key() => $"{random.Next(keys)}{(random.Next(8) == 0 ? "\0" : "")}";

        Operation One() => random.Next(30) switch
        {
            0 => Operation.Delete(KeyRange.From(Key())),
            1 => Operation.Delete(KeyRange.Between(Key(), Key())),
            2 => Operation.Delete(KeyRange.Prefix(Key())),
            < 6 => Operation.Delete(Key()),
            < 8 => Operation.Range(new RangeQuery(Key())),
            < 18 when depth > 0 => Operation.Run(Draw(random, keys, depth - 1)),
            _ => Operation.Put(Key(), "v"),
        };
    }

    private static bool HasPair(Transaction transaction) =>
        HasPair(transaction.Then) || HasPair(transaction.Else);

    private static bool HasPair(IReadOnlyList<Operation> operations) => operations.Index().Any(one =>
        (one.Item is Operation.NestedOperation nested && HasPair(nested.Transaction))
        || operations.Take(one.Index).SelectMany(ChangesOf).Any(earlier => ChangesOf(one.Item).Any(
            later => (earlier.Puts || later.Puts) && earlier.Keys.Overlaps(later.Keys))));

    private static IEnumerable<(KeyRange Keys, bool Puts)> ChangesOf(Operation operation) => operation switch
    {
        Operation.PutOperation put => [(put.Key, true)],
        Operation.DeleteOperation delete => [(delete.Keys, false)],
        Operation.NestedOperation { Transaction: var one } => one.Then.Concat(one.Else).SelectMany(ChangesOf),
        _ => [],
    };
}
