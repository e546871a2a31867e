using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// A state that was current in the journal at some point. Another instance's write, an erase or a restore may
/// have made it stale, so an aggregate releases no result until the journal has confirmed the state.
/// </summary>
/// <param name="Value">The application's state.</param>
/// <param name="Revision">The number of decisions, including those before any erase of the id.</param>
/// <param name="Highest">The sequence number of the last event, which is the version.</param>
/// <param name="KnownOffset">The journal's last offset at the load: see <see cref="ActorCommand"/>.</param>
internal sealed record CommittedState(object Value, long Revision, long Highest, long KnownOffset)
{
    public SnapshotMark Snapshot { get; init; }

    public Numbering Numbering { get; init; } = Numbering.Plain;

    /// <summary>How often the id was erased.</summary>
    public long Erases => Numbering.Erases;

    /// <summary>Whether the id was erased, and has had no event since.</summary>
    public bool IsErased => Erases > 0 && Highest == 0;

    /// <summary>The sequence number of the next event.</summary>
    public long NextNumber => Math.Max(Highest, Numbering.Floor) + 1;

    /// <summary>
    /// Whether the state is based on a snapshot without a code hash, whose events this release cannot replay.
    /// </summary>
    public bool IsUnconfirmed { get; init; }

    /// <summary>
    /// An erase or a data loss removes events, so sequence numbers from before and after it cannot be
    /// compared.
    /// </summary>
    public static bool IsSameHistory(Gaps gaps, long knownOffset) =>
        gaps.ErasedAt <= knownOffset && !gaps.HasLossSince(knownOffset);

    public bool HasAllEventsOf(IdStatus status) =>
        Highest >= status.Highest && IsSameHistory(status.Gaps, KnownOffset);

    public bool Matches(DecisionStatus status) =>
        (Revision, Highest) == (status.Revision, status.Highest) && IsSameHistory(status.Gaps, KnownOffset);
}

/// <summary>What an aggregate knows of its snapshots.</summary>
/// <param name="SequenceNr">The sequence number of the last snapshot that it used or began to save.</param>
/// <param name="ReplaceableFrom">
/// Snapshots before this number are never deleted, because they may hold data that no replay can rebuild.
/// </param>
/// <param name="NextSave">The monotonic time before which it saves no further snapshot.</param>
internal readonly record struct SnapshotMark(long SequenceNr, long ReplaceableFrom, TimeSpan NextSave);
