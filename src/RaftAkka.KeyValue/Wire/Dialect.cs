namespace RaftAkka.KeyValue.Wire;

/// <summary>The rules by which the store answers a request. Each number is a feature level.</summary>
internal enum Dialect : byte
{
    Native = 0,

    /// <summary>
    /// etcd's rules: longer keys, options of puts and deletes, earlier revisions in transactions, and its way
    /// to count operations and to compact. The first such command opens the store for clients of etcd.
    /// </summary>
    Etcd = 1,

    /// <summary>The same, for a transaction with more operations: see <c>EtcdLimits</c>.</summary>
    LongEtcd = 2,
}
