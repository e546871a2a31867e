namespace RaftAkka.Testing;

/// <summary>Inputs for tests of a property. <c>Assert.All</c> names the samples that break it.</summary>
internal static class Samples
{
    /// <summary>Draws values from a seed.</summary>
    public static IEnumerable<T> Draw<T>(int seed, int count, Func<Random, T> draw)
    {
        var random = new Random(seed);
        for (var number = 0; number < count; number++) yield return draw(random);
    }

    /// <summary>Random bytes, fewer than a limit.</summary>
    public static byte[] Bytes(Random random, int lengthLimit)
    {
        var bytes = new byte[random.Next(lengthLimit)];
        random.NextBytes(bytes);
        return bytes;
    }

    /// <summary>Splits bytes into pieces of 0, 1, 2 and more bytes. The last piece may be shorter.</summary>
    public static IEnumerable<ArraySegment<byte>> GrowingPieces(byte[] bytes)
    {
        for (int at = 0, length = 0; at < bytes.Length; at += length++)
            yield return new ArraySegment<byte>(bytes, at, Math.Min(length, bytes.Length - at));
    }
}
