namespace RaftAkka.Protocol.Engines;

/// <summary>
/// Keys and values, sorted by the keys' unsigned bytes. One thread at a time uses it. Every member throws a
/// <see cref="StorageException"/> if the disk fails.
/// </summary>
public interface IStateReader
{
    /// <summary>The value of a key; null if there is none.</summary>
    byte[]? Find(ReadOnlySpan<byte> key);

    /// <summary>Reads a range of keys. Later writes do not change what the cursor returns.</summary>
    /// <param name="from">The lowest key of the range; empty for no limit.</param>
    /// <param name="before">The key after the range; empty for no limit.</param>
    /// <param name="descending">Whether the highest key comes first.</param>
    IStateCursor Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending = false);
}

/// <summary>The state that commands change. Reads see all earlier writes.</summary>
public interface IStateWriter : IStateReader
{
    /// <summary>Sets the value of a key. The key must not be empty; the value may be.</summary>
    void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>Deletes a key, if it exists.</summary>
    void Delete(ReadOnlySpan<byte> key);

    /// <summary>Deletes a range of keys without reading them. A range without keys changes nothing.</summary>
    /// <param name="from">The lowest key of the range.</param>
    /// <param name="before">The key after the range.</param>
    void DeleteRange(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before);
}

/// <summary>
/// A position in a range of keys, at first before the range. A machine's cursor ends with its batch or query.
/// </summary>
public interface IStateCursor : IDisposable
{
    /// <summary>The current key, valid until the next move.</summary>
    ReadOnlySpan<byte> Key { get; }

    /// <summary>The current value, valid until the next move.</summary>
    ReadOnlySpan<byte> Value { get; }

    /// <summary>Moves to the next key.</summary>
    /// <returns>False at the end of the range.</returns>
    bool MoveNext();
}
