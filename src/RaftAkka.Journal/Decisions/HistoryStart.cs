using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Decisions;

/// <summary>
/// The answers to the first two queries of an aggregate's load, from one view of the state.
/// </summary>
/// <param name="Status">As for <see cref="ReadOutcomes"/> without keys, but it has no expiry.</param>
/// <param name="Newest">The newest snapshot, and the first events after it.</param>
/// <param name="HasOnlyDecisions">
/// Whether all of the id's events are from decisions, and none from an actor, a projection or an import.
/// </param>
internal sealed record HistoryStart(DecisionStatus Status, FoundSnapshot Newest, bool HasOnlyDecisions);
