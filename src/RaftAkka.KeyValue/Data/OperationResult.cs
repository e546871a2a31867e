using System.Text.Json.Serialization;

namespace RaftAkka.KeyValue.Data;

/// <summary>The result of one operation of a transaction.</summary>
[JsonDerivedType(typeof(PutResult), "put")]
[JsonDerivedType(typeof(DeleteRangeResult), "delete")]
[JsonDerivedType(typeof(RangeResult), "range")]
[JsonDerivedType(typeof(TransactionResult), "transaction")]
public abstract record OperationResult
{
    private protected OperationResult()
    {
    }
}

/// <summary>The result of a put.</summary>
/// <param name="KeyVersion">The key's revisions afterwards. Version 1 means that the key was created.</param>
public sealed record PutResult(KeyVersion KeyVersion) : OperationResult
{
    /// <summary>The entry before a put that asked for it; null if the key did not exist.</summary>
    internal KeyValueEntry? Previous { get; init; }
}

/// <summary>The result of a delete.</summary>
/// <param name="Deleted">The number of deleted keys.</param>
public sealed record DeleteRangeResult(long Deleted) : OperationResult
{
    /// <summary>The store's revision after the delete. Only set for clients of etcd.</summary>
    internal long Revision { get; init; }

    /// <summary>The deleted entries, if the delete asked for them.</summary>
    internal IReadOnlyList<KeyValueEntry> Previous { get; init; } = [];
}

/// <summary>The result of a range query.</summary>
/// <param name="Revision">
/// The revision of the store. With it, further queries can read the same state (<see cref="RangeQuery.Revision"/>).
/// </param>
/// <param name="Entries">The entries in the requested order.</param>
/// <param name="Count">The number of keys.</param>
/// <param name="HasMore">Whether the limit or the maximum size of an answer left out entries.</param>
public sealed record RangeResult(
    long Revision, IReadOnlyList<KeyValueEntry> Entries, long Count, bool HasMore) : OperationResult
{
    private readonly long _count = Count;

    /// <summary>
    /// With <see cref="RangeQuery.CountOnly"/>, the number of keys that pass the filters. Otherwise the
    /// number of all keys in the range, without filters and limits.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The count is unknown: the filtered keys did not fit into a transaction's answer, and the follow-up
    /// read failed.
    /// </exception>
    public long Count
    {
        get => !LacksCount ? _count : throw new InvalidOperationException(
            "The transaction has run, but the keys of this count did not fit into its answer, and reading "
            + "the rest has failed. Count them again, and do not repeat the transaction.");
        init => _count = value;
    }

    internal bool LacksCount { get; init; }

    /// <summary>The only entry, or the first one; null if there is none.</summary>
    /// <exception cref="InvalidOperationException">
    /// The entry is unknown: earlier results filled a transaction's answer, and the follow-up read failed.
    /// </exception>
    public KeyValueEntry? Entry => Entries.Count > 0 ? Entries[0]
        : !HasMore ? null
        : throw new InvalidOperationException(
            "The transaction has run, but this result did not fit into its answer, and reading the rest has "
            + "failed. The key may exist. Read it again, and do not repeat the transaction.");

    /// <summary>Describes the first ten entries, without values.</summary>
    public override string ToString() =>
        $"RangeResult {{ Revision = {Revision}, Entries = {ResultText.List(Entries)}, "
        + $"Count = {(LacksCount ? "unknown" : _count)}, HasMore = {HasMore} }}";
}

/// <summary>The result of a transaction.</summary>
/// <param name="Succeeded">Whether all conditions held.</param>
/// <param name="Revision">The store's revision afterwards. A transaction that changes nothing does not increase it.</param>
/// <param name="Results">The results of the operations that ran, in their order.</param>
public sealed record TransactionResult(
    bool Succeeded, long Revision, IReadOnlyList<OperationResult> Results) : OperationResult
{
    /// <summary>Describes the first ten results, without values.</summary>
    public override string ToString() =>
        $"TransactionResult {{ Succeeded = {Succeeded}, Revision = {Revision}, Results = {ResultText.List(Results)} }}";
}
