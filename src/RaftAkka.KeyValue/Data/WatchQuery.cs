namespace RaftAkka.KeyValue.Data;

/// <summary>Which changes a watch returns.</summary>
/// <param name="Keys">The range, or a single key.</param>
public sealed record WatchQuery(KeyRange Keys)
{
    /// <summary>
    /// The first revision whose changes are returned. The history must still have the range's changes from
    /// there on. Default: 0, the next one when the watch begins.
    /// </summary>
    public long From { get; init; }

    /// <summary>The only kind of changes to return. Default: null, both kinds.</summary>
    public ChangeKind? Only { get; init; }

    /// <summary>Whether to return the entry before each change, too. Default: no.</summary>
    public bool WithPrevious { get; init; }

    /// <summary>
    /// Whether to return a revision without changes from time to time, at least every 10 seconds while nothing changes in the
    /// range: every change up to it was returned. An idle store repeats its revision. Default: no.
    /// </summary>
    public bool WithProgress { get; init; }

    /// <summary>Lets the application ask for such a report at any time. Default: null.</summary>
    public ProgressRequests? ProgressRequests { get; init; }
}

/// <summary>How far a watch has come.</summary>
/// <param name="After">
/// All changes up to this revision were returned; -1 before the beginning of a watch that starts with the current revision.
/// </param>
/// <param name="Skipped">The parts of the next revision that were returned, too: a large revision takes several answers.</param>
internal readonly record struct WatchCursor(long After, int Skipped = 0);
