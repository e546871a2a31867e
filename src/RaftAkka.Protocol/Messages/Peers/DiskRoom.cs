namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>The new data that a server's disk takes. The default means that it does not tell.</summary>
/// <param name="Bytes">The limit for ordinary commands.</param>
/// <param name="WithSpare">The limit with the spare space; at least 2, unless the disk is full.</param>
internal readonly record struct DiskRoom(long Bytes, long WithSpare)
{
    /// <summary>A disk without any free space, which no refusal protects any more.</summary>
    public static readonly DiskRoom Full = new(0, 1);

    public static DiskRoom Of(long bytes, long withSpare) => new(Math.Max(bytes, 0), Math.Max(withSpare, 2));
}
