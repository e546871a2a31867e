namespace RaftAkka.Cluster.Aggregates;

/// <summary>
/// What an aggregate does if an actor or an import has left a snapshot that contradicts the replay of its
/// events. No choice deletes that snapshot or an event.
/// </summary>
public enum SnapshotChoice
{
    /// <summary>Each call of that id fails, and its messages stay pending.</summary>
    Fail,

    /// <summary>
    /// The snapshot replaces the events before it, even after a change to <c>Apply</c>. All later versions of
    /// the state type must be able to deserialize it.
    /// </summary>
    KeepSnapshot,

    /// <summary>The state comes from the events, and the snapshot is ignored.</summary>
    TakeReplay,
}
