using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Protocol.Rules;

/// <summary>All that the <see cref="StartRule"/> knows.</summary>
/// <param name="Id">The server.</param>
/// <param name="Log">What its log holds.</param>
/// <param name="Peers">How its settings name the other servers.</param>
internal sealed record StartFacts(ServerId Id, OwnLog Log, PeerSetting Peers)
{
    public bool IsSpare { get; init; }

    public ClusterNews News { get; init; }

    /// <summary>Whether the server has run long enough to hear a leader.</summary>
    public bool HasListened { get; init; }

    /// <summary>Whether it has a bootstrap member list, from its settings or from <c>init</c>.</summary>
    public bool HasList { get; init; }

    /// <summary>
    /// Whether that list is only from its settings, and neither a permit nor <c>init</c> lets it be used.
    /// </summary>
    public bool LacksPermit { get; init; }

    /// <summary>
    /// Each other server's recent answer, or null if it has not responded. The list is null until discovery
    /// has a result.
    /// </summary>
    public IReadOnlyList<JoinAnswer?>? Answers { get; init; }

    /// <summary>
    /// Whether a server of the cluster that wrote the restored backups has just sent a message.
    /// </summary>
    public bool HearsOldCluster { get; init; }

    /// <summary>
    /// Whether its restore replaces a cluster, and that is not yet recorded in the backup target.
    /// </summary>
    public bool MustTellTarget { get; init; }

    public TargetState Target { get; init; }

    /// <summary>
    /// The node's other groups with the same target, from the same listing. A group may be omitted if it and
    /// this group both have backups, or both have none.
    /// </summary>
    public IReadOnlyList<SiblingFacts> Siblings { get; init; } = [];

    public RestoreSetting Restore { get; init; }

    /// <summary>
    /// Whether the backups are known to come from a cluster that is, according to the settings, neither the
    /// server's own nor the source of its restore.
    /// </summary>
    public bool IsSourceForeign { get; init; }

    /// <summary>Whether a restore has failed, and the next attempt is not due yet.</summary>
    public bool HasRestoreFailed { get; init; }
}

/// <summary>Another group of a server's node.</summary>
/// <param name="Group">Its name.</param>
/// <param name="HasBackups">Whether the target has any backups of it.</param>
/// <param name="HasLog">Whether its server on this node has entries.</param>
internal readonly record struct SiblingFacts(GroupName Group, bool HasBackups, bool HasLog);

/// <summary>What a server's log holds.</summary>
internal enum OwnLog
{
    Empty,

    /// <summary>
    /// A complete restore from a backup target, from which no cluster has been bootstrapped yet.
    /// </summary>
    Restored,

    /// <summary>
    /// Entries without a configuration: a restored file, or part of what a leader has sent.
    /// </summary>
    Other,

    /// <summary>A cluster's configuration.</summary>
    OfCluster,
}

/// <summary>How a server's settings name the other servers.</summary>
internal enum PeerSetting
{
    /// <summary>They name none, and no other machine can reach this server.</summary>
    Unreachable,

    /// <summary>They name none, but this may be the first server of a cluster that has grown since.</summary>
    OnlyItself,

    /// <summary><c>raft.members</c>, which is also the bootstrap member list.</summary>
    Members,

    /// <summary><c>raft.servers</c>, with fixed addresses.</summary>
    Servers,

    /// <summary><c>raft.servers</c>, with DNS records, which may show only a part of the servers.</summary>
    Dns,
}

/// <summary>What a server without members in its log knows of a cluster.</summary>
internal enum ClusterNews
{
    None,

    /// <summary>Its old data, <c>raft.join</c>, or an answer shows that a cluster exists.</summary>
    Exists,

    /// <summary>A cluster has sent it messages that a cluster only sends to its members.</summary>
    HasWritten,
}

/// <summary>What the backup target has of the server's group.</summary>
internal enum TargetState
{
    /// <summary>The server has no target.</summary>
    NotSet,

    /// <summary>The target has not answered.</summary>
    Unknown,

    Empty,

    HasBackups,
}

/// <summary>What the settings say about a restore at the start.</summary>
internal enum RestoreSetting
{
    Off,

    /// <summary>
    /// <c>latest</c>: restore if there are backups. It may be set from a cluster's first start.
    /// </summary>
    IfBackedUp,

    /// <summary>
    /// A restore time is set, or the application forbids an empty cluster, so this cannot be a first start.
    /// </summary>
    Required,
}
