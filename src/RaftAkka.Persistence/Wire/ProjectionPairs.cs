namespace RaftAkka.Persistence.Wire;

/// <summary>The state of projections in a copy: keys and values as stored, each after its length.</summary>
internal static class ProjectionPairs
{
    /// <exception cref="InvalidDataException">A pair is incomplete, or not of a projection.</exception>
    public static List<(byte[] Key, byte[] Value)> Decode(ReadOnlySpan<byte> bytes)
    {
        var all = new List<(byte[] Key, byte[] Value)>();
        for (var fields = new Unpacker(bytes); fields.HasMore;)
        {
            all.Add((fields.Bytes(ushort.MaxValue).ToArray(), fields.Bytes().ToArray()));
            var (key, value) = all[^1];
            if (key is [(byte)'P', (byte)'t', ..]) ProjectionEffect.AmountOf(value);
            else if (key is [(byte)'P', (byte)'p', ..]) CheckRecord(key.AsSpan(2), value);
            else if (key is not [(byte)'P', (byte)'s', ..])
                throw new InvalidDataException("a key is not of a projection");
        }

        return all;
    }

    // Its counts must have room to grow, or a server could not read the record again.
    private static void CheckRecord(ReadOnlySpan<byte> name, byte[] value)
    {
        if (!ProjectionRecord.IsName(name)
            || ProjectionRecord.Decode(value) is { Skipped: > Gaps.Limit } or { Deleted: > Gaps.Limit })
            throw new InvalidDataException("a projection has an invalid name or count");
    }
}
