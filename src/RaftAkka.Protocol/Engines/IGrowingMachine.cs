namespace RaftAkka.Protocol.Engines;

/// <summary>
/// A machine on disk that tells which commands add data. The leader refuses them before a disk is full, and
/// all others continue.
/// </summary>
internal interface IGrowingMachine
{
    /// <summary>What a valid command adds. It must be quick, and must not use the state.</summary>
    Growth GrowthOf(ReadOnlySpan<byte> command);
}

/// <summary>The data that a command adds.</summary>
/// <param name="Bytes">Its size, with that of the commands that must follow; 0 if it adds nothing.</param>
/// <param name="MayUseSpare">Whether it may use the spare space, because it lets a client delete.</param>
internal readonly record struct Growth(long Bytes, bool MayUseSpare = false);
