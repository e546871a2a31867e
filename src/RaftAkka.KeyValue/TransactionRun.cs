using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

/// <summary>
/// Runs one transaction: first all conditions, also those of nested transactions, and then the operations of the branches that
/// they chose.
/// </summary>
internal sealed class TransactionRun(KeyValueState state)
{
    // Whether the conditions held, for each transaction that runs, in the order in which they run.
    private readonly Queue<bool> _outcomes = new();
    private readonly GrowingWriter _results = new();
    private int _rangeBytes;
    private Footprint _growth;
    private long _scanned;
    private ReplyStatus? _leaseRefusal;

    public byte[] Execute(Transaction transaction)
    {
        Choose(transaction);
        if (_scanned > KeyValueLimits.ScannedEntriesMax) return Reply.Refused(ReplyStatus.TooManyEntries);
        if (_leaseRefusal is { } refusal) return Reply.Refused(refusal);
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
            else if (operation is Operation.RangeOperation { Query: { CountOnly: false, ReadsAll: true } query }) CountScan(query.Keys);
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
        _growth += Footprint.Of(put.Key.Length, put.Value.Length, put.Lease) - Footprint.Of(current);
        if (put.Lease.IsNone || put.Lease == current?.Version.Lease) return;

        _leaseRefusal ??= state.Leases.Find(put.Lease) switch
        {
            null => ReplyStatus.LeaseNotFound,
            var lease when !put.Key.Span.StartsWith(lease.Prefix) => ReplyStatus.KeyOutsideLease,
            { KeyCount: >= KeyValueLimits.LeaseKeysMax } => ReplyStatus.LeaseFull,
            _ => null,
        };
    }

    private void Run(Transaction transaction)
    {
        foreach (var operation in _outcomes.Dequeue() ? transaction.Then : transaction.Else)
        {
            switch (operation)
            {
                case Operation.PutOperation put:
                    var current = state.Find(put.Key.Span, out var place);
                    Reply.WritePut(_results, state.Put(put.Key.Span, put.Value.Span, current, place, put.Lease));
                    break;
                case Operation.DeleteOperation delete:
                    var deleted = state.In(delete.Keys).ToList();
                    deleted.ForEach(state.Delete);
                    Reply.WriteDelete(_results, deleted.Count);
                    break;
                case Operation.RangeOperation range:
                    var found = RangeReader.Read(state, range.Query, _rangeBytes);
                    _rangeBytes += found.Bytes;
                    Reply.WriteRange(_results, found, range.Query.KeysOnly);
                    break;
                case Operation.NestedOperation nested:
                    var branch = _outcomes.Peek() ? nested.Transaction.Then : nested.Transaction.Else;
                    Reply.WriteNested(_results, _outcomes.Peek(), branch.Count);
                    Run(nested.Transaction);
                    break;
            }
        }
    }
}
