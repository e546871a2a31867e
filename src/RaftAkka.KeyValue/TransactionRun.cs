using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

/// <summary>
/// Runs one transaction: first all conditions, also those of nested transactions, and then the operations of the branches that
/// they chose.
/// </summary>
/// <param name="state">The store.</param>
/// <param name="dialect">The rules of the request.</param>
/// <param name="earliest">The earliest revision that the transaction may read.</param>
internal sealed class TransactionRun(KeyValueState state, Dialect dialect, long earliest)
{
    // Whether the conditions held, for each transaction that runs, in the order in which they run.
    private readonly Queue<bool> _outcomes = new();
    private readonly GrowingWriter _results = new();

    // Beside thousands of other results, an entry larger than a page would exceed the limit of a result.
    private int _rangeBytes = dialect != Dialect.Native ? 1 : 0;
    private Footprint _growth;
    private long _scanned;
    private ReplyStatus? _putRefusal;
    private byte[]? _rangeRefusal;

    public byte[] Execute(Transaction transaction)
    {
        var status = TransactionRules.Check(transaction, dialect);
        if (status != ReplyStatus.Done) return Reply.Refused(status);

        Choose(transaction);
        if (_scanned > KeyValueLimits.ScannedEntriesMax) return Reply.Refused(ReplyStatus.TooManyEntries);
        if (_putRefusal is { } refusal) return Reply.Refused(refusal);
        if (_rangeRefusal is not null) return _rangeRefusal;
        if (!state.HasRoomFor(_growth)) return Reply.Refused(ReplyStatus.StoreFull);

        var succeeded = _outcomes.Peek();
        Run(transaction);
        state.Commit();
        return Reply.Transaction(
            succeeded, state.Revision, (succeeded ? transaction.Then : transaction.Else).Count, _results.Done());
    }

    private void Choose(Transaction transaction)
    {
        foreach (var condition in transaction.If) CountScan(condition.Keys);
        if (_scanned > KeyValueLimits.ScannedEntriesMax) return;

        var holds = transaction.If.All(Holds);
        _outcomes.Enqueue(holds);
        foreach (var operation in holds ? transaction.Then : transaction.Else)
        {
            if (operation is Operation.NestedOperation nested) Choose(nested.Transaction);
            else if (operation is Operation.PutOperation put) Prepare(put);
            else if (operation is Operation.DeleteOperation delete) CountScan(delete.Keys);
            else if (operation is Operation.RangeOperation range) Prepare(range.Query);
        }
    }

    private void CountScan(KeyRange keys)
    {
        if (!keys.IsKey) _scanned += state.CountIn(keys);
    }

    private bool Holds(Condition condition)
    {
        var isEmpty = true;
        foreach (var entry in state.In(condition.Keys))
        {
            isEmpty = false;
            if (!Holds(condition, entry)) return false;
        }

        return !isEmpty || Holds(condition, null);
    }

    private static bool Holds(Condition condition, StoredEntry? entry)
    {
        if (condition.Target == ConditionTarget.Value && entry is null) return false;

        var order = condition.Target switch
        {
            ConditionTarget.Value => entry.GetValueOrDefault().Value.SequenceCompareTo(condition.ExpectedValue.Span),
            ConditionTarget.Version => (entry?.Version.Version ?? 0).CompareTo(condition.ExpectedNumber),
            ConditionTarget.CreateRevision => (entry?.Version.CreateRevision ?? 0).CompareTo(condition.ExpectedNumber),
            ConditionTarget.Lease => (entry?.Version.Lease.Value ?? 0).CompareTo(condition.ExpectedNumber),
            _ => (entry?.Version.ModRevision ?? 0).CompareTo(condition.ExpectedNumber),
        };
        return condition.Comparison switch
        {
            Comparison.Equal => order == 0,
            Comparison.NotEqual => order != 0,
            Comparison.Greater => order > 0,
            _ => order < 0,
        };
    }

    // Deletes of the same transaction make no room for its puts.
    private void Prepare(Operation.PutOperation put)
    {
        var current = state.Find(put.Key.Span);
        if (current is null && (put.KeepsValue || put.KeepsLease)) _putRefusal ??= ReplyStatus.KeyNotFound;

        _growth += Footprint.Of(put.Key.Length, ValueOf(put, current).Length, LeaseOf(put, current)) - Footprint.Of(current);
        if (LeaseOf(put, current).IsNone || LeaseOf(put, current) == current?.Version.Lease) return;

        _putRefusal ??= state.Leases.Find(put.Lease) switch
        {
            null => ReplyStatus.LeaseNotFound,
            var lease when !put.Key.Span.StartsWith(lease.Prefix) => ReplyStatus.KeyOutsideLease,
            { KeyCount: >= KeyValueLimits.LeaseKeysMax } => ReplyStatus.LeaseFull,
            _ => null,
        };
    }

    private void Prepare(RangeQuery query)
    {
        if (query.Revision > state.Revision) _rangeRefusal ??= Reply.Refused(ReplyStatus.FutureRevision);
        else if (query.Revision != 0 && query.Revision < earliest) _rangeRefusal ??= Reply.Compacted(earliest);
        else if (query is { Revision: 0, CountOnly: false, ReadsAll: true }) CountScan(query.Keys);
    }

    private static ReadOnlySpan<byte> ValueOf(Operation.PutOperation put, StoredEntry? current) =>
        put.KeepsValue && current is { } entry ? entry.Value : put.Value.Span;

    private static LeaseId LeaseOf(Operation.PutOperation put, StoredEntry? current) =>
        put.KeepsLease && current is { } entry ? entry.Version.Lease : put.Lease;

    private void Run(Transaction transaction)
    {
        foreach (var operation in _outcomes.Dequeue() ? transaction.Then : transaction.Else)
        {
            switch (operation)
            {
                case Operation.PutOperation put:
                    if (put.WithPrevious) ReadPrevious(put.Key);
                    var current = state.Find(put.Key.Span, out var place);
                    Reply.WritePut(_results, state.Put(put.Key.Span, ValueOf(put, current), current, place, LeaseOf(put, current)));
                    break;
                case Operation.DeleteOperation delete:
                    if (delete.WithPrevious) ReadPrevious(delete.Keys);
                    var deleted = state.In(delete.Keys).ToList();
                    deleted.ForEach(state.Delete);
                    Reply.WriteDelete(_results, deleted.Count);
                    break;
                case Operation.RangeOperation range:
                    Read(range.Query);
                    break;
                case Operation.NestedOperation nested:
                    var branch = _outcomes.Peek() ? nested.Transaction.Then : nested.Transaction.Else;
                    Reply.WriteNested(_results, _outcomes.Peek(), branch.Count);
                    Run(nested.Transaction);
                    break;
            }
        }
    }

    private void ReadPrevious(KeyRange keys)
    {
        _results.U8(Reply.PreviousEntries);
        Read(new RangeQuery(keys));
    }

    private void Read(RangeQuery query)
    {
        // An earlier revision never changes, so the client reads it by a query, beside the commands.
        var found = query.Revision == 0 ? RangeReader.Read(state, query, _rangeBytes) : new FoundRange([], 0, 0, HasMore: true);
        _rangeBytes += found.Bytes;
        Reply.WriteRange(_results, found, query.KeysOnly);
    }
}
