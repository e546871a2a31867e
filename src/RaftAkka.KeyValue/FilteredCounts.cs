using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue;

/// <summary>
/// Counts the keys that pass a query's filters. The store ignores filters in a count, as etcd does, and its
/// log already has such commands. So the client fetches the keys and counts them, which works with servers of
/// any version.
/// </summary>
internal static class FilteredCounts
{
    public static bool IsOne(RangeQuery query) => query is { CountOnly: true, HasFilters: true };

    public static bool AreIn(Transaction transaction) => TransactionRules.Has(
        transaction, static operation => operation is Operation.RangeOperation read && IsOne(read.Query));

    public static async Task<RangeResult> ReadAsync(
        IKeyValueClient store, RangeQuery query, TimeSpan? timeout, CancellationToken stop)
    {
        var keys = KeysOf(query);
        var first = await store.RangeAsync(keys, timeout, stop).ConfigureAwait(false);
        if (!first.HasMore) return Counted(first);

        var rest = keys with
        {
            Keys = keys.Keys.Beyond(first.Entries[^1].Key, descending: false),
            Revision = query.Revision == 0 ? first.Revision : query.Revision,
        };
        var more = await store.ListAsync(rest, int.MaxValue, timeout, stop).LongCountAsync(stop)
            .ConfigureAwait(false);
        return new RangeResult(first.Revision, [], first.Entries.Count + more, HasMore: false);
    }

    /// <summary>Rewrites a transaction so that its filtered counts read the keys instead.</summary>
    public static Transaction KeysOf(Transaction transaction) => transaction with
    {
        Then = [.. transaction.Then.Select(KeysOf)],
        Else = [.. transaction.Else.Select(KeysOf)],
    };

    /// <summary>Converts the rewritten transaction's result into the result of the original.</summary>
    public static async Task<TransactionResult> CountAsync(
        Transaction original, Task<TransactionResult> keys) =>
        Counted(original, await keys.ConfigureAwait(false));

    private static Operation KeysOf(Operation operation) => operation switch
    {
        Operation.RangeOperation read when IsOne(read.Query) =>
            new Operation.RangeOperation(KeysOf(read.Query)) { WantsAll = true },
        Operation.NestedOperation nested => Operation.Run(KeysOf(nested.Transaction)),
        _ => operation,
    };

    private static RangeQuery KeysOf(RangeQuery query) => query with
    {
        CountOnly = false,
        KeysOnly = true,
        SortBy = RangeSort.Key,
        Descending = false,
        Limit = KeyValueLimits.PageEntriesMax,
    };

    private static TransactionResult Counted(Transaction transaction, TransactionResult result) => result with
    {
        Results = [.. result.Results.Zip(result.Succeeded ? transaction.Then : transaction.Else, Counted)],
    };

    private static OperationResult Counted(OperationResult result, Operation asked) => (result, asked) switch
    {
        (RangeResult found, Operation.RangeOperation read) when IsOne(read.Query) => Counted(found),
        (TransactionResult done, Operation.NestedOperation nested) => Counted(nested.Transaction, done),
        _ => result,
    };

    private static RangeResult Counted(RangeResult keys) =>
        keys with { Entries = [], Count = keys.Entries.Count, LacksCount = keys.HasMore };
}
