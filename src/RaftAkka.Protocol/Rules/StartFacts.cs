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

    /// <summary>Whether it has a list of first members, from its settings or from <c>init</c>.</summary>
    public bool HasList { get; init; }

    /// <summary>
    /// Whether that list is only from its settings, and neither a permit nor <c>init</c> lets it be used.
    /// </summary>
    public bool LacksPermit { get; init; }

    /// <summary>
    /// The recent answer of each other server, or null for a silent one. Null until discovery has a result.
    /// </summary>
    public IReadOnlyList<JoinAnswer?>? Answers { get; init; }

    /// <summary>Whether a server of the cluster that wrote the restored backups has just written.</summary>
    public bool HearsOldCluster { get; init; }

    /// <summary>Whether its restore replaces a cluster, and the target does not know that yet.</summary>
    public bool MustTellTarget { get; init; }

    public TargetState Target { get; init; }

    /// <summary>
    /// The node's other groups with the same target, as of the same listing. Those that are like this group
    /// in having backups may be left out.
    /// </summary>
    public IReadOnlyList<SiblingFacts> Siblings { get; init; } = [];

    public RestoreSetting Restore { get; init; }

    /// <summary>
    /// Whether the backups are known to be of a cluster that the settings name neither as the server's own,
    /// nor as the source of its restore.
    /// </summary>
    public bool IsSourceForeign { get; init; }

    /// <summary>Whether a restore has failed, and the next attempt is not due yet.</summary>
    public bool HasRestoreFailed { get; init; }
}

/// <summary>Another group of a server's node.</summary>
/// <param name="Group">Its name.</param>
/// <param name="HasBackups">Whether the target has anything of it.</param>
/// <param name="HasLog">Whether its server on this node has entries.</param>
internal readonly record struct SiblingFacts(GroupName Group, bool HasBackups, bool HasLog);

/// <summary>What a server's log holds.</summary>
internal enum OwnLog
{
    Empty,

    /// <summary>A whole restore from a backup target, with which no cluster was founded yet.</summary>
    Restored,

    /// <summary>Entries without members: a restored file, or a part of what a leader has sent.</summary>
    Other,

    /// <summary>The members of a cluster.</summary>
    OfCluster,
}

/// <summary>How a server's settings name the other servers.</summary>
internal enum PeerSetting
{
    /// <summary>They name none, and no other machine can reach this server.</summary>
    Unreachable,

    /// <summary>They name none, but this may be the first server of a cluster that has grown since.</summary>
    OnlyItself,

    /// <summary><c>raft.members</c>, which is also the list of first members.</summary>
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

    /// <summary>A cluster has written to it, as it only does to its members.</summary>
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

    /// <summary><c>latest</c>, which may be on from a cluster's first start.</summary>
    IfBackedUp,

    /// <summary>A time, or an application that forbids an empty cluster. No first start has that.</summary>
    Required,
}
