using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>How far the replay has come that is to replace another build's snapshot.</summary>
internal abstract record CheckResult;

/// <summary>The replay waits or runs. The states from the snapshot serve, but are not saved.</summary>
internal sealed record Pending : CheckResult;

/// <summary>The states from the snapshot are outdated.</summary>
/// <param name="State">Where a load begins; null if the replay was given up, so a load starts anew.</param>
internal sealed record Replaced(CommittedState? State) : CheckResult;

/// <summary>This build cannot replay the events, so the states from the snapshot stay.</summary>
internal sealed record Unreplayable : CheckResult;

/// <summary>
/// Marks the states of one aggregate that rest on another build's snapshot. All of them refer to this object,
/// so its result also reaches those that are idle, or in an open write. Thread-safe.
/// </summary>
internal sealed class SnapshotCheck(string id, SnapshotHeader snapshot, long knownOffset)
{
    private volatile CheckResult _result = new Pending();

    public string Id => id;

    /// <summary>The snapshot from which the last load has begun. Its owner's lock guards it.</summary>
    public SnapshotHeader Snapshot { get; set; } = snapshot;

    /// <summary>The journal's last offset at the first load.</summary>
    public long KnownOffset => knownOffset;

    /// <summary>The number of pages that its replay has applied. Only that replay changes it.</summary>
    public long Pages { get; set; }

    public CheckResult Result
    {
        get => _result;
        set => _result = value;
    }
}
