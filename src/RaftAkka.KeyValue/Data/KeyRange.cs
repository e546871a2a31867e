namespace RaftAkka.KeyValue.Data;

/// <summary>
/// One key, or the keys between two bounds in the order of their bytes. Text and bytes convert to the range with that one key.
/// </summary>
public sealed class KeyRange
{
    private KeyRange(ReadOnlyMemory<byte> first, ReadOnlyMemory<byte>? end, bool isKey = false) =>
        (First, End, IsKey) = (first, end, isKey);

    /// <summary>All keys.</summary>
    public static KeyRange All { get; } = new(default, null);

    /// <summary>The first key that can be in the range.</summary>
    public ReadOnlyMemory<byte> First { get; }

    /// <summary>The first key after the range; null if the range has all keys from <see cref="First"/> on.</summary>
    public ReadOnlyMemory<byte>? End { get; }

    /// <summary>Whether the range was made for one key.</summary>
    public bool IsKey { get; }

    /// <summary>One key, which may be absent.</summary>
    /// <param name="key">The key.</param>
    public static KeyRange Key(ReadOnlyMemory<byte> key)
    {
        // Nothing is between a key and the same key with a zero byte.
        var end = new byte[key.Length + 1];
        key.CopyTo(end);
        return new KeyRange(key, end, isKey: true);
    }

    /// <inheritdoc cref="Key(ReadOnlyMemory{byte})"/>
    public static KeyRange Key(string key) => Key(Utf8.GetBytes(key));

    /// <summary>The keys that start with a prefix.</summary>
    /// <param name="prefix">The prefix; empty for all keys.</param>
    public static KeyRange Prefix(ReadOnlyMemory<byte> prefix)
    {
        // The first key after them is the prefix with its last byte increased, without trailing bytes FF.
        var length = prefix.Span.TrimEnd((byte)0xFF).Length;
        if (length == 0) return new KeyRange(prefix, null);

        var end = prefix[..length].ToArray();
        end[^1]++;
        return new KeyRange(prefix, end);
    }

    /// <inheritdoc cref="Prefix(ReadOnlyMemory{byte})"/>
    public static KeyRange Prefix(string prefix) => Prefix(Utf8.GetBytes(prefix));

    /// <summary>The keys from one on.</summary>
    /// <param name="first">The first key.</param>
    public static KeyRange From(ReadOnlyMemory<byte> first) => new(first, null);

    /// <inheritdoc cref="From(ReadOnlyMemory{byte})"/>
    public static KeyRange From(string first) => From(Utf8.GetBytes(first));

    /// <summary>The keys from one on and before another one. There are none if the end is not after the first key.</summary>
    /// <param name="first">The first key.</param>
    /// <param name="end">The first key after the range.</param>
    public static KeyRange Between(ReadOnlyMemory<byte> first, ReadOnlyMemory<byte> end) => new(first, end);

    /// <inheritdoc cref="Between(ReadOnlyMemory{byte}, ReadOnlyMemory{byte})"/>
    public static KeyRange Between(string first, string end) => Between(Utf8.GetBytes(first), Utf8.GetBytes(end));

    /// <summary>The range with one key.</summary>
    /// <param name="key">The key.</param>
    public static implicit operator KeyRange(string key) => Key(key);

    /// <inheritdoc cref="op_Implicit(string)"/>
    public static implicit operator KeyRange(byte[] key) => Key(key);

    /// <inheritdoc cref="op_Implicit(string)"/>
    public static implicit operator KeyRange(ReadOnlyMemory<byte> key) => Key(key);

    internal bool IsWithinLimits => Fits(ContinuesList ? EtcdLimits.KeyBytesMax : KeyValueLimits.KeyBytesMax);

    // Its bound is a key of the store, which a client of etcd may have written.
    private bool ContinuesList { get; init; }

    // A bound may also be the next key after one of maximum length.
    internal bool Fits(int keyBytesMax) => IsKey
        ? First.Length > 0 && First.Length <= keyBytesMax
        : First.Length <= keyBytesMax + 1 && (End?.Length ?? 0) <= keyBytesMax + 1;

    /// <summary>The rest of the range after or, in descending order, before one of its keys.</summary>
    internal KeyRange Beyond(ReadOnlyMemory<byte> key, bool descending) =>
        descending ? new KeyRange(First, key) { ContinuesList = true } : Onward(Key(key).End!.Value);

    /// <summary>The rest of the range from one of its keys on.</summary>
    internal KeyRange Onward(ReadOnlyMemory<byte> key) => new(key, End) { ContinuesList = true };

    /// <summary>Whether the range ends after a key.</summary>
    internal bool EndsAfter(ReadOnlySpan<byte> key) => End is not { } end || key.SequenceCompareTo(end.Span) < 0;

    internal bool Contains(ReadOnlySpan<byte> key) => key.SequenceCompareTo(First.Span) >= 0 && EndsAfter(key);

    /// <summary>Whether both ranges can have the same key.</summary>
    internal bool Overlaps(KeyRange other) => EndsAfter(other.First.Span) && other.EndsAfter(First.Span);

    /// <summary>Whether all keys of the range start with a prefix.</summary>
    internal bool IsWithin(ReadOnlySpan<byte> prefix)
    {
        if (!First.Span.StartsWith(prefix)) return false;
        return Prefix(prefix.ToArray()).End is not { } limit || (End is { } end && end.Span.SequenceCompareTo(limit.Span) <= 0);
    }
}
