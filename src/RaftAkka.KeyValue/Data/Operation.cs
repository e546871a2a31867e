namespace RaftAkka.KeyValue.Data;

/// <summary>One operation of a <see cref="Transaction"/>.</summary>
public abstract record Operation
{
    private Operation()
    {
    }

    /// <summary>Sets a key's value, and creates the key if it does not exist. The result is a <see cref="PutResult"/>.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The new value.</param>
    /// <param name="lease">
    /// The lease whose end deletes the key. It replaces the key's earlier lease. If it does not exist, the store refuses the whole
    /// transaction. Default: none.
    /// </param>
    public static Operation Put(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, LeaseId lease = default) =>
        new PutOperation(key, value, lease);

    /// <inheritdoc cref="Put(ReadOnlyMemory{byte}, ReadOnlyMemory{byte}, LeaseId)"/>
    public static Operation Put(string key, string value, LeaseId lease = default) =>
        Put(Utf8.GetBytes(key), Utf8.GetBytes(value), lease);

    /// <summary>Deletes a key, or all keys of a range. The result is a <see cref="DeleteRangeResult"/>.</summary>
    /// <param name="keys">The key or keys. Absent keys are no error.</param>
    public static Operation Delete(KeyRange keys) => new DeleteOperation(keys);

    /// <summary>Reads a key, or all keys of a range. The result is a <see cref="RangeResult"/>.</summary>
    /// <param name="keys">The key or keys.</param>
    public static Operation Get(KeyRange keys) => new RangeOperation(new(keys)) { WantsAll = true };

    /// <summary>Reads keys with the options of a range query. The result is a <see cref="RangeResult"/>.</summary>
    /// <param name="query">The query, without a revision.</param>
    public static Operation Range(RangeQuery query) => new RangeOperation(query);

    /// <summary>Runs a transaction within this one. The result is a <see cref="TransactionResult"/>.</summary>
    /// <param name="transaction">
    /// The nested transaction. Its conditions, too, see the state before the whole transaction.
    /// </param>
    public static Operation Run(Transaction transaction) => new NestedOperation(transaction);

    internal sealed record PutOperation(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, LeaseId Lease) : Operation
    {
        /// <summary>Whether the result has the entry before the put. Only by etcd's rules, as are the other options.</summary>
        public bool WithPrevious { get; init; }

        /// <summary>Whether the key, which must exist, keeps its value.</summary>
        public bool KeepsValue { get; init; }

        /// <summary>Whether the key, which must exist, keeps its lease.</summary>
        public bool KeepsLease { get; init; }

        public bool HasOptions => WithPrevious || KeepsValue || KeepsLease;
    }

    internal sealed record DeleteOperation(KeyRange Keys) : Operation
    {
        /// <summary>Whether the result has the deleted entries. Only by etcd's rules.</summary>
        public bool WithPrevious { get; init; }
    }

    internal sealed record RangeOperation(RangeQuery Query) : Operation
    {
        /// <summary>Whether the caller has given no limit. The store always gets one.</summary>
        internal bool WantsAll { get; init; }

        /// <summary>The query that the client answers, if necessary with further reads.</summary>
        internal RangeQuery WholeQuery => WantsAll ? Query with { Limit = int.MaxValue } : Query;

        // Applications compare operations in their fakes, and Get has always equaled a query for its keys.
        public bool Equals(RangeOperation? other) => Query == other?.Query;

        public override int GetHashCode() => Query.GetHashCode();
    }

    internal sealed record NestedOperation(Transaction Transaction) : Operation;
}
