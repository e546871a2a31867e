using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Decisions;

/// <summary>The first two answers of an aggregate's load, from one view.</summary>
/// <param name="Status">As for <see cref="ReadOutcomes"/> without keys, but it has no expiry.</param>
/// <param name="Newest">The newest snapshot, and the first events after it.</param>
/// <param name="HasOnlyDecisions">Whether no actor, projection or import has stored an event of it.</param>
internal sealed record HistoryStart(DecisionStatus Status, FoundSnapshot Newest, bool HasOnlyDecisions);
