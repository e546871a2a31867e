using RaftAkka.Log;

namespace RaftAkka.Snapshots;

/// <summary>All error messages for unusable snapshot files.</summary>
internal sealed class SnapshotFileErrors(LogIdentity identity, string location, string file)
{
    private string Node => $"raft {identity.Server}";

    public DamagedSnapshotException Damaged(long at, string found)
    {
        var facts = $"snapshot {file} in {location} is damaged at byte {at}: {found}";
        return new DamagedSnapshotException($"{Node}: {facts}.") { Facts = facts };
    }

    public UnusableLogException UnknownVersion(uint version) => new(
        Node,
        $"snapshot {file} in {location} has format version {version}; "
        + $"this program supports versions up to {SnapshotFileHeader.CheckpointVersion}.",
        "The node does not use the snapshot, and has changed nothing. Start the program version that wrote the snapshot, "
        + "or a newer one.");

    public UnusableLogException Foreign(SnapshotFileHeader found) => new(
        Node,
        $"{location} contains a snapshot of group {found.Group} in cluster {found.Cluster} ({file}), but this "
        + $"node is of group {identity.Group} in cluster {identity.Cluster}.",
        "The node does not use the snapshot, and has changed nothing. Correct the node's group, cluster or data directory.",
        isForeign: true);
}

/// <summary>
/// A snapshot file is damaged and must not be loaded. The message describes the damage and its position.
/// </summary>
internal sealed class DamagedSnapshotException(string message) : Exception(message)
{
    /// <summary>The same without the server's name and the full stop.</summary>
    public string Facts { get; init; } = message.TrimEnd('.');
}
