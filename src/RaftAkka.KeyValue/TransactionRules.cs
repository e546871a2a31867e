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
            : DuplicateKeys.AreIn(transaction) ? ReplyStatus.DuplicateKey
            : ReplyStatus.Done;
    }

    /// <summary>Whether a transaction has more operations than <see cref="Dialect.Etcd"/> permits.</summary>
    public static bool IsLong(Transaction transaction)
    {
        var left = EtcdLimits.AllOperationsMax;
        return !FitsEachPath(transaction, KeyValueLimits.OperationsMax, ref left);
    }

    public static bool HasPuts(Transaction transaction) => OperationsOf(transaction).Any(operation =>
        operation is Operation.PutOperation
        || (operation is Operation.NestedOperation nested && HasPuts(nested.Transaction)));

    /// <summary>Whether a transaction cannot change anything, so that it can be a query.</summary>
    public static bool OnlyReads(Transaction transaction) => OperationsOf(transaction).All(operation =>
        operation is Operation.RangeOperation || (operation is Operation.NestedOperation nested && OnlyReads(nested.Transaction)));

    /// <summary>All keys that a transaction changes, reads or compares, also in branches that may not run.</summary>
    public static IEnumerable<KeyRange> KeysOf(Transaction transaction) =>
        transaction.If.Select(condition => condition.Keys).Concat(OperationsOf(transaction).SelectMany(KeysOf));

    /// <summary>Whether a transaction has only single keys, and no more than one without nesting can have.</summary>
    public static bool HasFewKeys(Transaction transaction)
    {
        var left = 3 * KeyValueLimits.OperationsMax;
        return KeysOf(transaction).All(keys => keys.IsKey && --left >= 0);
    }

    private static IEnumerable<KeyRange> KeysOf(Operation operation) => operation switch
    {
        Operation.PutOperation put => [put.Key],
        Operation.DeleteOperation delete => [delete.Keys],
        Operation.RangeOperation range => [range.Query.Keys],
        Operation.NestedOperation nested => KeysOf(nested.Transaction),
        _ => [KeyRange.All],
    };

    private static IEnumerable<Operation> OperationsOf(Transaction transaction) => transaction.Then.Concat(transaction.Else);

    // The longest list, and those of all nested transactions. It stops past the limit, however deep they are.
    private static int CountOf(Transaction transaction, int before = 0)
    {
        var count = before + LongestListOf(transaction);
        foreach (var nested in OperationsOf(transaction).OfType<Operation.NestedOperation>())
            if (count <= KeyValueLimits.OperationsMax) count = CountOf(nested.Transaction, count);
        return count;
    }

    // Each nested transaction has what its ancestors have left, whatever its siblings take.
    private static bool FitsEachPath(Transaction transaction, int left, ref int leftInAll)
    {
        left -= LongestListOf(transaction);
        leftInAll -= transaction.If.Count + transaction.Then.Count + transaction.Else.Count;
        if (left < 0 || leftInAll < 0) return false;

        foreach (var nested in OperationsOf(transaction).OfType<Operation.NestedOperation>())
            if (!FitsEachPath(nested.Transaction, left, ref leftInAll)) return false;
        return true;
    }

    private static int LongestListOf(Transaction transaction) =>
        Math.Max(transaction.If.Count, Math.Max(transaction.Then.Count, transaction.Else.Count));

    private static int KeyBytesMax(Dialect dialect) =>
        dialect != Dialect.Native ? EtcdLimits.KeyBytesMax : KeyValueLimits.KeyBytesMax;

    private static ReplyStatus CheckSizes(Transaction transaction, Dialect dialect)
    {
        if (!transaction.If.All(condition => condition.Keys.Fits(KeyBytesMax(dialect)))) return ReplyStatus.KeyOutOfLimits;

        return OperationsOf(transaction).Select(operation => CheckSizes(operation, dialect))
            .FirstOrDefault(status => status != ReplyStatus.Done);
    }

    private static ReplyStatus CheckSizes(Operation operation, Dialect dialect) => operation switch
    {
        Operation.PutOperation put => CheckSizes(put.Key.Length, put.Value.Length, KeyBytesMax(dialect)),
        Operation.DeleteOperation delete when !delete.Keys.Fits(KeyBytesMax(dialect)) => ReplyStatus.KeyOutOfLimits,
        Operation.RangeOperation range when !range.Query.Keys.Fits(KeyBytesMax(dialect)) => ReplyStatus.KeyOutOfLimits,

        // Servers that started with different snapshots may have different histories, but must have the same results.
        Operation.RangeOperation { Query.Revision: not 0 } when dialect == Dialect.Native => ReplyStatus.Malformed,
        Operation.NestedOperation nested => CheckSizes(nested.Transaction, dialect),
        _ => ReplyStatus.Done,
    };

    /// <summary>Checks the sizes of a key and its value, in bytes.</summary>
    public static ReplyStatus CheckSizes(int key, long value, int keyBytesMax = KeyValueLimits.KeyBytesMax) =>
        key == 0 || key > keyBytesMax ? ReplyStatus.KeyOutOfLimits
        : value > KeyValueLimits.ValueBytesMax ? ReplyStatus.ValueOutOfLimits
        : ReplyStatus.Done;
}
