namespace RaftAkka.Views.Following;

/// <summary>Where a file's events come from: the journal, or a test.</summary>
internal interface IEventSource
{
    /// <summary>The skipped events; null if this source does not support skipping.</summary>
    ViewSkips? Skips { get; }

    /// <summary>
    /// Whether the event at an offset is still to be handled. An erase or a restore can remove it, and a
    /// change of the skips may affect it.
    /// </summary>
    Task<bool> HasEventAsync(long offset, CancellationToken stop);

    /// <summary>Whether any id was erased, so that a foreign key may have lost its parent.</summary>
    Task<bool> HasErasedAsync(CancellationToken stop);
}
