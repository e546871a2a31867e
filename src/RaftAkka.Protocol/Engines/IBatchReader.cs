namespace RaftAkka.Protocol.Engines;

/// <summary>An <see cref="IStateReader"/> that finds several keys faster than one after the other.</summary>
internal interface IBatchReader
{
    /// <summary>The most keys of one call.</summary>
    const int KeysMax = 32;

    /// <summary>Does the same with any reader.</summary>
    static void FindAll(IStateReader reader, ReadOnlySpan<byte> keys, Span<byte[]?> values)
    {
        if (values.Length > 1 && reader is IBatchReader batches)
        {
            batches.FindAll(keys, values);
            return;
        }

        var bytes = keys.Length / Math.Max(values.Length, 1);
        for (var at = 0; at < values.Length; at++) values[at] = reader.Find(keys.Slice(at * bytes, bytes));
    }

    /// <param name="keys">Keys of one length, without gaps between them.</param>
    /// <param name="values">Gets the value of each key; null if there is none.</param>
    void FindAll(ReadOnlySpan<byte> keys, Span<byte[]?> values);
}
