namespace RaftAkka.KeyValue.Data;

/// <summary>
/// Conditions, and the operations that follow from them, as one change: all operations take effect, or none. They get one revision
/// together; a transaction that changes nothing gets none.
/// </summary>
/// <remarks>
/// The conditions see the state before the transaction, and its reads also the puts and deletes before them. An absent list is an
/// empty one. Each list may have up to 128 members, those of nested transactions included (<see
/// cref="KeyValueLimits.OperationsMax"/>). No key may be put twice, or put and deleted, unless the two operations are in different
/// branches.
/// </remarks>
public sealed record Transaction
{
    /// <summary>The conditions. All must hold for <see cref="Then"/>. Default: none, so that <see cref="Then"/> runs.</summary>
    public IReadOnlyList<Condition> If { get; init; } = [];

    /// <summary>The operations if all conditions hold.</summary>
    public IReadOnlyList<Operation> Then { get; init; } = [];

    /// <summary>The operations if a condition does not hold. Default: none.</summary>
    public IReadOnlyList<Operation> Else { get; init; } = [];
}
