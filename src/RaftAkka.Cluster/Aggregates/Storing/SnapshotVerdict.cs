namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// What a takeover has decided about a snapshot without a label. The numbers are a stored format: they
/// replace the snapshot's timestamp, as ticks of a time in the year 1.
/// </summary>
/// <remarks>
/// The timestamp is used because the journal can search by it, and an export keeps timestamps but drops
/// labels. The snapshot's bytes stay unchanged, so an actor can still read them, and 0.8.0 never replaces
/// them.
/// </remarks>
internal enum SnapshotVerdict : long
{
    /// <summary>Each replay begins with this snapshot.</summary>
    Kept = 0x4B455054,

    /// <summary>
    /// The events confirm the snapshot, the application has chosen the replay, or the snapshot is only a
    /// cache.
    /// </summary>
    Superseded = Kept + 1,
}
