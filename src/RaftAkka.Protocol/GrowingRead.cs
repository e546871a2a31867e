namespace RaftAkka.Protocol;

/// <summary>
/// Reads bytes whose length comes from the data itself. The array grows as the bytes arrive, so that a wrong
/// length does not allocate much memory.
/// </summary>
internal static class GrowingRead
{
    private const int FirstBytes = 4 * 1024;

    /// <returns>A new array of exactly that length.</returns>
    /// <exception cref="EndOfStreamException">The stream has fewer bytes.</exception>
    public static byte[] ToArray(Stream source, int length)
    {
        byte[] bytes = [];
        Into(ref bytes, source, length);
        return bytes;
    }

    /// <summary>Fills the start of a buffer, and replaces the buffer if it is too short.</summary>
    /// <exception cref="EndOfStreamException">The stream has fewer bytes.</exception>
    public static void Into(ref byte[] buffer, Stream source, int length)
    {
        var read = 0;
        while (read < length)
        {
            if (read == buffer.Length)
                Array.Resize(ref buffer, (int)Math.Min(length, Math.Max(FirstBytes, 2L * read)));

            var end = Math.Min(length, buffer.Length);
            source.ReadExactly(buffer, read, end - read);
            read = end;
        }
    }
}
