namespace RaftAkka.KeyValue.Data;

/// <summary>What a <see cref="Condition"/> compares.</summary>
public enum ConditionTarget
{
    /// <summary>The number of puts since the key was created; 0 for an absent key.</summary>
    Version,

    /// <summary>The revision that created the key; 0 for an absent key.</summary>
    CreateRevision,

    /// <summary>The revision that last changed the key; 0 for an absent key.</summary>
    ModRevision,

    /// <summary>The value, by its bytes. No comparison holds for an absent key.</summary>
    Value,

    /// <summary>The id of the key's lease; 0 for a key without one, and for an absent key.</summary>
    Lease,
}

/// <summary>How a <see cref="Condition"/> compares.</summary>
public enum Comparison
{
    /// <summary>Equal.</summary>
    Equal,

    /// <summary>Not equal.</summary>
    NotEqual,

    /// <summary>Greater than the expected number or value.</summary>
    Greater,

    /// <summary>Less than the expected number or value.</summary>
    Less,
}

/// <summary>
/// A condition of a <see cref="Transaction"/>. For a range, it has to hold for each of its keys. A range without keys is like an
/// absent key.
/// </summary>
public sealed class Condition
{
    private Condition(KeyRange keys, ConditionTarget target, Comparison comparison, long number, ReadOnlyMemory<byte> value)
    {
        ArgumentNullException.ThrowIfNull(keys);
        (Keys, Target, Comparison, ExpectedNumber, ExpectedValue) = (keys, target, comparison, number, value);
    }

    /// <summary>The keys.</summary>
    public KeyRange Keys { get; }

    /// <summary>What is compared.</summary>
    public ConditionTarget Target { get; }

    /// <summary>How it is compared.</summary>
    public Comparison Comparison { get; }

    /// <summary>The expected number, unless the target is the value.</summary>
    public long ExpectedNumber { get; }

    /// <summary>The expected value, if the target is the value.</summary>
    public ReadOnlyMemory<byte> ExpectedValue { get; }

    /// <summary>The key exists.</summary>
    /// <param name="keys">The key. For a range: at least one key exists.</param>
    public static Condition Exists(KeyRange keys) => Compare(keys, ConditionTarget.Version, Comparison.Greater, 0);

    /// <summary>The key does not exist.</summary>
    /// <param name="keys">The key. For a range: no key exists.</param>
    public static Condition Absent(KeyRange keys) => Compare(keys, ConditionTarget.Version, Comparison.Equal, 0);

    /// <summary>The key exists and has a value.</summary>
    /// <param name="keys">The key.</param>
    /// <param name="value">The expected value.</param>
    public static Condition HasValue(KeyRange keys, ReadOnlyMemory<byte> value) => Compare(keys, Comparison.Equal, value);

    /// <inheritdoc cref="HasValue(KeyRange, ReadOnlyMemory{byte})"/>
    public static Condition HasValue(KeyRange keys, string value) => HasValue(keys, Utf8.GetBytes(value));

    /// <summary>The key has not changed since it was read.</summary>
    /// <param name="keys">The key.</param>
    /// <param name="modRevision">The mod revision at that time; 0 if the key did not exist.</param>
    public static Condition Unchanged(KeyRange keys, long modRevision) =>
        Compare(keys, ConditionTarget.ModRevision, Comparison.Equal, modRevision);

    /// <summary>The key exists and is attached to a lease, which therefore has not expired.</summary>
    /// <param name="keys">The key.</param>
    /// <param name="lease">The lease. With <see cref="LeaseId.None"/>, the key has no lease or is absent.</param>
    public static Condition HasLease(KeyRange keys, LeaseId lease) =>
        Compare(keys, ConditionTarget.Lease, Comparison.Equal, lease.Value);

    /// <summary>Any comparison of a revision, the version or the lease.</summary>
    /// <param name="keys">The key or keys.</param>
    /// <param name="target">The number to compare: anything but the value.</param>
    /// <param name="comparison">How to compare it.</param>
    /// <param name="expected">The expected number.</param>
    /// <exception cref="ArgumentException">The target is the value.</exception>
    public static Condition Compare(KeyRange keys, ConditionTarget target, Comparison comparison, long expected) =>
        target == ConditionTarget.Value
            ? throw new ArgumentException("A value is compared with a value, not with a number.", nameof(target))
            : new Condition(keys, target, comparison, expected, default);

    /// <summary>Any comparison of the value.</summary>
    /// <param name="keys">The key or keys.</param>
    /// <param name="comparison">How to compare the value.</param>
    /// <param name="expected">The expected value.</param>
    public static Condition Compare(KeyRange keys, Comparison comparison, ReadOnlyMemory<byte> expected) =>
        new(keys, ConditionTarget.Value, comparison, 0, expected);
}
