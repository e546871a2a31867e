using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

/// <summary>
/// Completes the results of a transaction that has run. Servers keep the results of commands, so those have
/// at most one page of entries. An operation saw the revision before the transaction with the changes of
/// the operations before it, and the rest is read from there.
/// </summary>
/// <param name="ranges">Reads the entries.</param>
/// <param name="before">The store's revision before the transaction.</param>
/// <param name="dialect">The rules of the request.</param>
internal sealed class WholeTransaction(WholeRanges ranges, long before, Dialect dialect)
{
    private readonly List<(Operation.PutOperation Put, KeyVersion Version)> _puts = [];
    private readonly List<KeyRange> _deletes = [];

    // As in etcd, the results from the first change on have the new revision.
    private long Revision => _puts.Count + _deletes.Count > 0 ? before + 1 : before;

    public static bool HasChanges(OperationResult result) => result switch
    {
        TransactionResult transaction => transaction.Results.Any(HasChanges),
        _ => result is PutResult or DeleteRangeResult { Deleted: > 0 },
    };

    /// <summary>The store's revision before a transaction.</summary>
    public static long Before(TransactionResult result) => result.Revision - (HasChanges(result) ? 1 : 0);

    public async ValueTask<TransactionResult> CompleteAsync(Transaction transaction, TransactionResult result)
    {
        var operations = result.Succeeded ? transaction.Then : transaction.Else;
        if (operations.Count != result.Results.Count) throw KeyValueClient.NoAnswerTo("a transaction");

        var results = new OperationResult[operations.Count];
        for (var i = 0; i < results.Length; i++)
        {
            results[i] = (operations[i], result.Results[i]) switch
            {
                (Operation.PutOperation put, PutResult done) =>
                    await CompleteAsync(put, done).ConfigureAwait(false),
                (Operation.DeleteOperation delete, DeleteRangeResult done) =>
                    await CompleteAsync(delete, done).ConfigureAwait(false),
                (Operation.RangeOperation range, RangeResult found) =>
                    await CompleteAsync(range.WholeQuery, found).ConfigureAwait(false),
                (Operation.NestedOperation nested, TransactionResult done) =>
                    await CompleteAsync(nested.Transaction, done).ConfigureAwait(false),
                _ => throw KeyValueClient.NoAnswerTo("a transaction"),
            };
        }

        return result with { Results = results };
    }

    private async ValueTask<PutResult> CompleteAsync(Operation.PutOperation put, PutResult done)
    {
        if (put.WithPrevious && done is { Previous: null, KeyVersion.Version: > 1 })
        {
            var query = new RangeQuery(put.Key) { Revision = before };
            done = done with { Previous = (await ranges.ReadAsync(query).ConfigureAwait(false)).Entry };
        }

        _puts.Add((put, done.KeyVersion));
        return done;
    }

    private async ValueTask<DeleteRangeResult> CompleteAsync(
        Operation.DeleteOperation delete, DeleteRangeResult done)
    {
        if (delete.WithPrevious && done.Previous.Count < done.Deleted)
        {
            var query = new RangeQuery(delete.Keys) { Limit = int.MaxValue };
            var first = new RangeResult(before, done.Previous, done.Deleted, HasMore: true);
            done = done with { Previous = (await CompleteAsync(query, first).ConfigureAwait(false)).Entries };
        }

        if (done.Deleted > 0) _deletes.Add(delete.Keys);
        return dialect == Dialect.Native ? done : done with { Revision = Revision };
    }

    private async ValueTask<RangeResult> CompleteAsync(RangeQuery query, RangeResult first) =>
        await ReadAsync(query, first).ConfigureAwait(false) with
        {
            Revision = dialect == Dialect.Native ? first.Revision : Revision,
        };

    private async ValueTask<RangeResult> ReadAsync(RangeQuery query, RangeResult first)
    {
        if (query.Revision != 0) return await ranges.ReadAsync(query).ConfigureAwait(false);
        if (WholeRanges.IsWhole(query, first)) return first;

        var puts = _puts.FindAll(change => query.Keys.Contains(change.Put.Key.Span));
        var deletes = new Queue<KeyRange>(
            _deletes.Where(query.Keys.Overlaps).OrderBy(keys => keys.First, RangeReader.ByBytes));
        if (puts.Count + deletes.Count == 0)
            return await ranges.CompleteAsync(query with { Revision = before }, first).ConfigureAwait(false);

        var entries = new SortedDictionary<ReadOnlyMemory<byte>, KeyValueEntry>(RangeReader.ByBytes);
        var all = new RangeQuery(query.Keys)
        {
            Revision = before,
            Limit = int.MaxValue,
            KeysOnly = WholeRanges.ByKey(query).KeysOnly,
        };
        foreach (var entry in (await ranges.ReadAsync(all).ConfigureAwait(false)).Entries)
        {
            // Entries and deletes are both sorted, so one pass finds the deleted entries.
            while (deletes.TryPeek(out var passed) && !passed.EndsAfter(entry.Key.Span)) deletes.Dequeue();
            if (!deletes.TryPeek(out var next) || !next.Contains(entry.Key.Span))
                entries.Add(entry.Key, entry);
        }

        foreach (var (put, version) in puts)
        {
            var value = put.KeepsValue ? entries[put.Key].Value : put.Value;
            entries[put.Key] = new KeyValueEntry(put.Key, value, version);
        }

        return WholeRanges.Arranged(query, first, entries.Values);
    }
}
