namespace RaftAkka.Protocol.Engines;

/// <summary>An <see cref="IStateReader"/> that can tell how much a scan would have to read.</summary>
internal interface ISizedRanges
{
    /// <summary>Does the same with any reader. One that has no estimate returns 0.</summary>
    static long EstimateBytes(IStateReader reader, ReadOnlySpan<byte> from, ReadOnlySpan<byte> before) =>
        (reader as ISizedRanges)?.EstimateBytes(from, before) ?? 0;

    /// <summary>
    /// Includes the deleted keys that a scan steps over. It differs between servers, so it may choose how a
    /// command reads, but never what the command does.
    /// </summary>
    long EstimateBytes(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before);
}
