using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// A state that the journal has had at some moment. A rival copy, an erase or a restore may have outdated it,
/// so nothing leaves an aggregate before the journal has confirmed it.
/// </summary>
/// <param name="Value">The application's state.</param>
/// <param name="Revision">The number of decisions.</param>
/// <param name="Highest">The sequence number of the last event.</param>
/// <param name="KnownOffset">The journal's last offset at the load: see <see cref="ActorCommand"/>.</param>
internal sealed record CommittedState(object Value, long Revision, long Highest, long KnownOffset)
{
    public SnapshotMark Snapshot { get; init; }

    /// <summary>Whether it rests on a snapshot without a hash, which this code cannot replay.</summary>
    public bool IsUnconfirmed { get; init; }

    /// <summary>After an erase or a loss, the same numbers can stand for other events.</summary>
    public static bool IsSameHistory(Gaps gaps, long knownOffset) =>
        gaps.ErasedAt <= knownOffset && !gaps.HasLossSince(knownOffset);

    public bool HasAllEventsOf(IdStatus status) =>
        Highest >= status.Highest && IsSameHistory(status.Gaps, KnownOffset);

    public bool Matches(DecisionStatus status) =>
        (Revision, Highest) == (status.Revision, status.Highest) && IsSameHistory(status.Gaps, KnownOffset);
}

/// <summary>What an aggregate knows of its snapshots.</summary>
/// <param name="SequenceNr">That of the last one that it has used or begun to save.</param>
/// <param name="ReplaceableFrom">Earlier snapshots may have what no event brings back, so they stay.</param>
/// <param name="NextSave">The monotonic time before which it saves no other.</param>
internal readonly record struct SnapshotMark(long SequenceNr, long ReplaceableFrom, TimeSpan NextSave);
