namespace RaftAkka.Persistence.Wire;

/// <summary>The state of projections in a copy: keys and values as they are stored, each after its length.</summary>
internal static class ProjectionPairs
{
    /// <exception cref="InvalidDataException">A pair is incomplete, or not of a projection.</exception>
    public static List<(byte[] Key, byte[] Value)> Decode(ReadOnlySpan<byte> bytes)
    {
        var all = new List<(byte[] Key, byte[] Value)>();
        for (var fields = new Unpacker(bytes); fields.HasMore;)
        {
            all.Add((fields.Bytes(ushort.MaxValue).ToArray(), fields.Bytes().ToArray()));
            if (all[^1].Key is not [(byte)'P', ..]) throw new InvalidDataException("a key is not of a projection");
        }

        return all;
    }
}
