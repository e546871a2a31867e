using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>
/// Requests the status of a server from its <c>sessions</c> actor. Answered with <see cref="ServerStatus"/>.
/// </summary>
/// <param name="Cluster">
/// The expected cluster. A server of another one answers with <see cref="ClientRefused"/>.
/// </param>
/// <param name="Group">The Raft group.</param>
internal sealed record AskStatus(ClusterId Cluster, GroupName Group) : IClusterRequest
{
    /// <summary>
    /// How many clients are connected. The <c>sessions</c> actor sets it for the server, which does not know them. Not on the
    /// wire.
    /// </summary>
    public int Clients { get; init; }

    /// <summary>The URL of the endpoint, which the <c>sessions</c> actor also sets. Not on the wire.</summary>
    internal string EndpointUrl { get; init; } = "";

    /// <summary>
    /// The problems of the server's host. Set by the <c>sessions</c> actor; not on the wire.
    /// </summary>
    internal IReadOnlyList<string> HostProblems { get; init; } = [];

    /// <summary>
    /// The groups at the server's address. Set by the <c>sessions</c> actor; not on the wire.
    /// </summary>
    internal IReadOnlyList<GroupName> Groups { get; init; } = [];

    /// <summary>
    /// The host of a connected client of an earlier release; null if there is none. Set by the
    /// <c>sessions</c> actor; not on the wire.
    /// </summary>
    internal string? OldClient { get; init; }
}

/// <summary>Whether a journal has adopted the feature level of its leader's release.</summary>
/// <param name="Level">That level.</param>
/// <param name="IsAdopted">Whether the state has it, which prevents a downgrade.</param>
/// <param name="Obstacle">What blocks the adoption, and what to do; empty if nothing does.</param>
internal sealed record LevelStatus(byte Level, bool IsAdopted, string Obstacle);

/// <summary>The status of a server.</summary>
/// <param name="Server">The server.</param>
/// <param name="Role">The server's role.</param>
/// <param name="View">The server's term, the leader that it knows, and the members.</param>
/// <param name="LastIndex">The last index of the server's log, durable or not.</param>
/// <param name="CommitIndex">The server's commit index.</param>
/// <param name="AppliedIndex">The last index that the server's state machine has applied.</param>
public sealed record ServerStatus(
    ServerId Server, ServerRole Role, ClusterView View,
    LogIndex LastIndex, LogIndex CommitIndex, LogIndex AppliedIndex) : IClientReply
{
    /// <summary>The last index in the server's newest snapshot; 0 if there is none.</summary>
    public LogIndex SnapshotIndex { get; init; }

    /// <summary>The first index after the base of the server's log.</summary>
    public LogIndex FirstIndex { get; init; }

    /// <summary>The state of the server's disk.</summary>
    public DiskState Disk { get; init; }

    /// <summary>How the server's state compares with that of the other servers.</summary>
    public ReplicaState Replica { get; init; }

    /// <summary>The index at which its state was last compared; 0 if not since the server's start.</summary>
    public LogIndex ComparedIndex { get; init; }

    /// <summary>The version of RaftAkka that the server runs, such as <c>0.9.0</c>.</summary>
    public string Version { get; init; } = "";

    /// <summary>How many clients are connected to the server.</summary>
    public int Clients { get; init; }

    /// <summary>
    /// How long the leader's entries have recently taken from the append until a majority had stored them, as a moving
    /// average. Zero if the server does not lead, or if its metrics are not collected.
    /// </summary>
    public TimeSpan CommitDuration { get; init; }

    /// <summary>The progress of the other servers; empty if the server does not lead.</summary>
    public IReadOnlyList<MemberProgress> Progress { get; init; } = [];

    /// <summary>The problems that the server has or sees, each as a sentence with what to do.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>The step of the server's joining or repair. <see cref="Problems"/> has the details.</summary>
    public HealingStep Healing { get; init; }

    /// <summary>
    /// How many arbitrary servers may stop, assuming that the followers can reach each other. Null if this
    /// server is not the leader, or if a write may fail even now.
    /// </summary>
    public int? FailuresTolerated { get; init; }

    /// <summary>
    /// The latest point in time to which the cluster's backups can restore it, as far as the server knows.
    /// Null if there is none, or no backup target. A follower learns of it later than the leader.
    /// </summary>
    public DateTimeOffset? LastRestorable { get; init; }

    /// <summary>
    /// That restore point's position, in the form that a restore accepts; empty if it is unknown.
    /// </summary>
    internal string BackupPosition { get; init; } = "";

    /// <summary>
    /// The time of the last verified full backup from which a restore can begin. Null without one.
    /// </summary>
    public DateTimeOffset? LastFullBackup { get; init; }

    /// <summary>Whether the server is a replica that may take over from an unresponsive voter.</summary>
    public bool IsSpare { get; init; }

    /// <summary>The random id that tells this cluster from others with its name; null if it is not known.</summary>
    public string? FoundingId => View.Founding is { Value: not 0 } id ? id.ToString() : null;

    /// <summary>The address in the server's settings.</summary>
    internal string Address { get; init; } = "";

    /// <summary>The server's wall-clock time. Null without a backup target.</summary>
    internal DateTimeOffset? Clock { get; init; }

    /// <summary>
    /// Whether the server accepts <see cref="OrderFullBackup"/>. A 0.8.0 client sends that request only if
    /// this is set.
    /// </summary>
    internal bool TakesBackupOrders { get; init; }

    /// <summary>The members that have not answered the server's probes for a long time.</summary>
    internal IReadOnlyList<ServerId> Unheard { get; init; } = [];

    /// <summary>Whether the server has committed entries that differ from a leader's log.</summary>
    internal bool IsContradicted { get; init; }

    /// <summary>
    /// Whether the state machine is suspended because it does not recognize a committed command.
    /// </summary>
    internal bool IsSuspended { get; init; }

    /// <summary>The groups whose servers run or have run at this address, including this group.</summary>
    internal IReadOnlyList<GroupName> Groups { get; init; } = [];

    /// <summary>
    /// The URL at which the server serves another protocol; empty if there is none.
    /// </summary>
    internal string EndpointUrl { get; init; } = "";

    /// <summary>Null unless the server leads a journal.</summary>
    internal LevelStatus? Level { get; init; }

    internal ReleaseLevel Release { get; init; } = ReleaseLevel.Current;

    /// <summary>A release level that all members have. An endpoint of 0.8.0 waits for it.</summary>
    internal ReleaseLevel SharedRelease { get; init; } = ReleaseLevel.V080;

    /// <summary>Whether the status shows that the server runs a release before 0.8.0.</summary>
    internal bool IsOfOldRelease => Release < ReleaseLevel.V080 || OldReleases.Include(Version);
}

/// <summary>How far a server is with joining or with a repair. The numbers are part of the wire format.</summary>
public enum HealingStep : byte
{
    /// <summary>It is neither joining nor being repaired, or its release does not report the step.</summary>
    None = 0,

    /// <summary>It belongs to no cluster, and waits until it finds one or one is bootstrapped.</summary>
    Searching = 1,

    /// <summary>It waits until the leader gives it a new identity. Its data is unchanged.</summary>
    AwaitingAdmission = 2,

    /// <summary>It has a new identity, and gets the cluster's data.</summary>
    CatchingUp = 3,

    /// <summary>It keeps its identity, and replaces its damaged or outvoted state with the leader's.</summary>
    RepairingState = 4,

    /// <summary>It cannot go on without an operator.</summary>
    Blocked = 5,

    /// <summary>A step of a later release.</summary>
    Unknown = 255,
}

/// <summary>The state of a server's disk. The numbers are part of the wire format.</summary>
public enum DiskState : byte
{
    /// <summary>The server has not sent it.</summary>
    Unknown = 0,

    /// <summary>The disk works.</summary>
    Healthy = 1,

    /// <summary>The disk is full, and writes wait for space.</summary>
    Full = 2,

    /// <summary>The oldest write takes longer than the maximum election timeout.</summary>
    Slow = 3,
}
