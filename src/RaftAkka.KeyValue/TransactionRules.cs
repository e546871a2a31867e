using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

/// <summary>The limits of a transaction. The client checks them before it sends one, and the machine before it runs one.</summary>
internal static class TransactionRules
{
    public static ReplyStatus Check(Transaction transaction, Dialect dialect = Dialect.Native)
    {
        var left = EtcdLimits.LongOperationsMax;
        var fits = dialect switch
        {
            Dialect.Native => CountOf(transaction) <= KeyValueLimits.OperationsMax,
            Dialect.Etcd => !IsLong(transaction),
            _ => FitsEachPath(transaction, EtcdLimits.LongOperationsMax, ref left),
        };
        if (!fits) return ReplyStatus.TooManyOperations;

        var status = CheckSizes(transaction, dialect);
        return status != ReplyStatus.Done ? status
            : HasPuts(transaction) && DuplicateKeys.AreIn(transaction) ? ReplyStatus.DuplicateKey
            : ReplyStatus.Done;
    }

    /// <summary>Whether a transaction has more operations than <see cref="Dialect.Etcd"/> permits.</summary>
    public static bool IsLong(Transaction transaction)
    {
        var left = EtcdLimits.AllOperationsMax;
        return !FitsEachPath(transaction, KeyValueLimits.OperationsMax, ref left);
    }

    public static bool HasPuts(Transaction transaction) =>
        Has(transaction, static operation => operation is Operation.PutOperation);

    /// <summary>Whether a transaction cannot change anything, so that it can be a query.</summary>
    public static bool OnlyReads(Transaction transaction) =>
        !Has(transaction, static operation => operation is not Operation.RangeOperation);

    /// <summary>All keys that a transaction changes, reads or compares, also in branches that may not run.</summary>
    public static List<KeyRange> KeysOf(Transaction transaction)
    {
        var keys = new List<KeyRange>();
        AddKeys(transaction, keys);
        return keys;
    }

    /// <summary>Whether a transaction uses only single keys, and no more of them than a flat transaction
    /// can.</summary>
    public static bool HasFewKeys(Transaction transaction) =>
        KeysOf(transaction) is { Count: <= 3 * KeyValueLimits.OperationsMax } all && all.TrueForAll(keys => keys.IsKey);

    private static void AddKeys(Transaction transaction, List<KeyRange> keys)
    {
        for (var at = 0; at < transaction.If.Count; at++) keys.Add(transaction.If[at].Keys);
        foreach (var operation in new BothBranches(transaction))
        {
            if (operation is Operation.NestedOperation nested) AddKeys(nested.Transaction, keys);
            else keys.Add(KeysOf(operation));
        }
    }

    private static KeyRange KeysOf(Operation operation) => operation switch
    {
        Operation.PutOperation put => put.Key,
        Operation.DeleteOperation delete => delete.Keys,
        Operation.RangeOperation range => range.Query.Keys,
        _ => KeyRange.All,
    };

    // Whether an operation at any depth matches. Nested transactions are searched, but not matched
    // themselves.
    public static bool Has(Transaction transaction, Predicate<Operation> matches)
    {
        foreach (var operation in new BothBranches(transaction))
            if (operation is Operation.NestedOperation nested ? Has(nested.Transaction, matches) : matches(operation))
                return true;
        return false;
    }

    // The length of the longest of If, Then and Else, summed over all nested transactions too. It stops once
    // the limit is exceeded, which bounds the recursion.
    private static int CountOf(Transaction transaction, int before = 0)
    {
        var count = before + LongestListOf(transaction);
        foreach (var operation in new BothBranches(transaction))
            if (operation is Operation.NestedOperation nested && count <= KeyValueLimits.OperationsMax)
                count = CountOf(nested.Transaction, count);
        return count;
    }

    // Each nested transaction may use the operations that its ancestors have left over, regardless of its
    // siblings.
    private static bool FitsEachPath(Transaction transaction, int left, ref int leftInAll)
    {
        left -= LongestListOf(transaction);
        leftInAll -= transaction.If.Count + transaction.Then.Count + transaction.Else.Count;
        if (left < 0 || leftInAll < 0) return false;

        foreach (var operation in new BothBranches(transaction))
            if (operation is Operation.NestedOperation nested && !FitsEachPath(nested.Transaction, left, ref leftInAll))
                return false;
        return true;
    }

    private static int LongestListOf(Transaction transaction) =>
        Math.Max(transaction.If.Count, Math.Max(transaction.Then.Count, transaction.Else.Count));

    private static int KeyBytesMax(Dialect dialect) =>
        dialect != Dialect.Native ? EtcdLimits.KeyBytesMax : KeyValueLimits.KeyBytesMax;

    private static ReplyStatus CheckSizes(Transaction transaction, Dialect dialect)
    {
        for (var at = 0; at < transaction.If.Count; at++)
            if (!transaction.If[at].Keys.Fits(KeyBytesMax(dialect))) return ReplyStatus.KeyOutOfLimits;
        foreach (var operation in new BothBranches(transaction))
            if (CheckSizes(operation, dialect) is not ReplyStatus.Done and var status) return status;
        return ReplyStatus.Done;
    }

    private static ReplyStatus CheckSizes(Operation operation, Dialect dialect) => operation switch
    {
        Operation.PutOperation put => CheckSizes(put.Key.Length, put.Value.Length, KeyBytesMax(dialect)),
        Operation.DeleteOperation delete when !delete.Keys.Fits(KeyBytesMax(dialect)) => ReplyStatus.KeyOutOfLimits,
        Operation.RangeOperation range when !range.Query.Keys.Fits(KeyBytesMax(dialect)) => ReplyStatus.KeyOutOfLimits,

        // Reject reads of old revisions: servers that started from different snapshots may have different
        // histories, but must get the same results.
        Operation.RangeOperation { Query.Revision: not 0 } when dialect == Dialect.Native => ReplyStatus.Malformed,
        Operation.NestedOperation nested => CheckSizes(nested.Transaction, dialect),
        _ => ReplyStatus.Done,
    };

    /// <summary>Checks the sizes of a key and its value, in bytes.</summary>
    public static ReplyStatus CheckSizes(int key, long value, int keyBytesMax = KeyValueLimits.KeyBytesMax) =>
        key == 0 || key > keyBytesMax ? ReplyStatus.KeyOutOfLimits
        : value > KeyValueLimits.ValueBytesMax ? ReplyStatus.ValueOutOfLimits
        : ReplyStatus.Done;

    // Enumerates Then and Else without LINQ. A request enumerates them several times, and with LINQ that
    // costs more than executing it.
    private struct BothBranches(Transaction transaction)
    {
        private readonly int _thenCount = transaction.Then.Count;
        private readonly int _elseCount = transaction.Else.Count;
        private int _at = -1;

        public readonly Operation Current => _at < _thenCount ? transaction.Then[_at] : transaction.Else[_at - _thenCount];

        public readonly BothBranches GetEnumerator() => this;

        public bool MoveNext() => ++_at < _thenCount + _elseCount;
    }
}
