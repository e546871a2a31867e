using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Projections;

/// <summary>A command for the named projection.</summary>
internal abstract record ProjectionCommand(ReadOnlyMemory<byte> Name) : JournalCommand;

/// <summary>
/// Adds a projection, or changes its tag and its workers. Below feature level 7, a command with a different
/// tag is ignored.
/// </summary>
/// <param name="Name">The projection's name.</param>
/// <param name="Tag">The tag of its events; empty for all events.</param>
/// <param name="Workers">The number of its workers.</param>
internal sealed record RegisterProjection(ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Tag, long Workers)
    : ProjectionCommand(Name);

/// <summary>
/// Makes a token the owner of a worker's slices, if the projection has that tag. In a pause, it only ends the
/// last claim, and so confirms that the worker has stopped.
/// </summary>
internal sealed record ClaimSlices(
    ReadOnlyMemory<byte> Name, long Worker, long Token, ReadOnlyMemory<byte> Tag) : ProjectionCommand(Name)
{
    /// <summary>
    /// Sets <see cref="SliceOwner.HasStrayHandler"/>, and so does not confirm a pause. A state below feature
    /// level 2 ignores it.
    /// </summary>
    public bool HasStrayHandler { get; init; }
}

/// <summary>Stores the offset of a worker with its effects, if the token owns its slices.</summary>
internal sealed record StoreOffset(
    ReadOnlyMemory<byte> Name, long Worker, long Token, long Offset, IReadOnlyList<ProjectionEffect> Effects)
    : ProjectionCommand(Name)
{
    /// <summary>
    /// The events that the handler has handled, in ascending order. Their effects come first in the list of
    /// effects, grouped by event. The list needs feature level 7, and is null otherwise.
    /// </summary>
    public IReadOnlyList<HandledOffset>? Handled { get; init; }
}

/// <summary>
/// An event that a handler has handled, as opposed to one that was skipped or filtered out.
/// </summary>
/// <param name="Offset">The event's offset.</param>
/// <param name="Effects">The number of its effects, excluding changes to totals.</param>
/// <param name="Slice">The slice of its id; 0 if it has no such effects.</param>
internal readonly record struct HandledOffset(long Offset, int Effects = 0, int Slice = 0);

/// <summary>
/// Passes over the event at an offset, records it as skipped, and ends the claim of its worker. It must be
/// the next event of its slice that the projection has not handled.
/// </summary>
internal sealed record SkipEvent(ReadOnlyMemory<byte> Name, long Offset) : ProjectionCommand(Name);

/// <summary>Stops all workers of a projection from reading and storing.</summary>
internal sealed record PauseProjection(ReadOnlyMemory<byte> Name) : ProjectionCommand(Name);

/// <summary>Ends a pause.</summary>
internal sealed record ResumeProjection(ReadOnlyMemory<byte> Name) : ProjectionCommand(Name);

/// <summary>Restarts a projection after an offset; <c>long.MaxValue</c> means the journal's end.</summary>
internal record ResetProjection(ReadOnlyMemory<byte> Name, long AfterOffset) : ProjectionCommand(Name)
{
    /// <summary>
    /// Whether a replay drops the emitted events, reminders and messages of events that were handled before.
    /// It applies until the next reset, and needs feature level 7.
    /// </summary>
    public bool DropsRepeats { get; init; }
}

/// <summary>Resets a projection, and then removes it.</summary>
internal sealed record RemoveProjection(ReadOnlyMemory<byte> Name) : ResetProjection(Name, AfterOffset: 0);

/// <summary>
/// Reads the progress of one worker, or of all if there is no such worker. The answer is null if there is no
/// such projection.
/// </summary>
internal sealed record ReadProgress(ReadOnlyMemory<byte> Name, long Worker = Slices.Count)
    : JournalQuery<ProjectionProgress?>;

/// <summary>Reads a page of what projections have stored, as keys without their prefix, and values.</summary>
/// <param name="From">The first key that the page may have.</param>
/// <param name="CountMax">The most pairs that the page may have.</param>
internal abstract record ListStored(ReadOnlyMemory<byte> From, long CountMax) : JournalQuery<PairPage>;

/// <summary>Lists each projection's name and <see cref="ProjectionRecord"/>.</summary>
internal sealed record ListProjections(ReadOnlyMemory<byte> From = default, long CountMax = long.MaxValue)
    : ListStored(From, CountMax);

/// <summary>Lists the keys of a projection's totals, with their <see cref="Amounts"/>.</summary>
internal sealed record ListTotals(
    ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> From = default, long CountMax = long.MaxValue)
    : ListStored(From, CountMax);

/// <summary>Lists the events that a projection has skipped, with their <see cref="SkipDetails"/>.</summary>
internal sealed record ListSkipped(
    ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> From = default, long CountMax = long.MaxValue)
    : ListStored(From, CountMax);

/// <summary>
/// Lists the name and record of each projection that holds a deleted event or a notice up to an offset.
/// </summary>
internal sealed record ListHolders(long Through) : JournalQuery<PairPage>;

/// <summary>
/// Asks for a worker's events after an offset. The answer is null unless the token owns the worker's slices.
/// </summary>
internal abstract record SliceQuery(
    ReadOnlyMemory<byte> Name, long Worker, long Token, long After, long WantedBytes)
    : JournalQuery<SlicePage?>
{
    /// <summary>The page's size limit. Only a page with a single event may exceed it.</summary>
    public int PageBytes =>
        WantedBytes is > 0 and < SlicePage.BytesMax ? (int)WantedBytes : SlicePage.BytesMax;
}

/// <summary>Reads a worker's events from the state.</summary>
internal sealed record ReadSlices(
    ReadOnlyMemory<byte> Name, long Worker, long Token, long After, long WantedBytes = 0)
    : SliceQuery(Name, Worker, Token, After, WantedBytes)
{
    /// <summary>Whether the page may have notices of erases. False for the workers of 0.8.0.</summary>
    public bool TakesNotices { get; init; }
}

/// <summary>Waits for a worker's events, and reads them from the server's memory.</summary>
internal sealed record PollSlices(
    ReadOnlyMemory<byte> Name, long Worker, long Token, long After, long WantedBytes = 0)
    : SliceQuery(Name, Worker, Token, After, WantedBytes);
