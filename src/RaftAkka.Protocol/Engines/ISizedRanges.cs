namespace RaftAkka.Protocol.Engines;

/// <summary>An <see cref="IStateReader"/> that can tell how much a scan would have to read.</summary>
internal interface ISizedRanges
{
    /// <summary>
    /// Estimates a range's size with any reader; 0 if the reader does not implement this interface.
    /// </summary>
    static long EstimateBytes(IStateReader reader, ReadOnlySpan<byte> from, ReadOnlySpan<byte> before) =>
        (reader as ISizedRanges)?.EstimateBytes(from, before) ?? 0;

    /// <summary>
    /// Estimates the bytes that a scan of the range would read, including deleted keys that it skips. The
    /// estimate differs between servers, so it may affect how a command reads, but never what it does.
    /// </summary>
    long EstimateBytes(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before);
}
