namespace RaftAkka.Protocol.Engines;

/// <summary>
/// A working copy that flushes and compacts in the background, and does not delay writes when it falls behind
/// with that. Its server limits the writes instead: see <see cref="Rules.BacklogRule"/>.
/// </summary>
internal interface IBacklogged
{
    /// <summary>The latest measurement. The working copy repeats it whenever it has written much.</summary>
    StorageBacklog Backlog { get; }

    /// <summary>Measures now. Call it where a write would be allowed.</summary>
    /// <exception cref="StorageException">The background work has failed, so a write would fail.</exception>
    StorageBacklog MeasureBacklog();
}

/// <summary>The background work that a working copy has not done yet.</summary>
/// <param name="Percent">Its size. At 100, the leader begins to slow writes.</param>
/// <param name="Facts">What waits, for the operator; may be empty below 100 percent.</param>
internal sealed record StorageBacklog(int Percent, string Facts)
{
    public static readonly StorageBacklog None = new(0, "");

    /// <summary>Whether the write buffers have all the memory that is planned for them.</summary>
    public bool IsMemoryFull { get; init; }

    /// <summary>Whether it needs further measurements, even without further writes.</summary>
    public bool IsUnsettled { get; init; }
}
