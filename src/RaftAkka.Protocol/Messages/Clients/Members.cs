using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>
/// Requests a membership change from a server's <c>sessions</c> actor. The leader answers with <see
/// cref="MembersChanged"/> or <see cref="MembersNotChanged"/>. Any other server answers with the latter and
/// the leader that it knows. Repeating a completed change has no effect.
/// </summary>
/// <param name="Cluster">
/// The expected cluster. A server of another one answers with <see cref="ClientRefused"/>.
/// </param>
/// <param name="Group">The Raft group.</param>
/// <param name="Id">The client's number for the request, which is returned with the answer.</param>
/// <param name="Changes">The parts of the change, which take effect together or not at all.</param>
internal sealed record ChangeMembership(
    ClusterId Cluster, GroupName Group, long Id, IReadOnlyList<MemberChange> Changes) : IClusterRequest;

/// <summary>The change is complete and committed.</summary>
/// <param name="Id">The number of the request.</param>
/// <param name="Leader">The leader that made the change.</param>
/// <param name="Index">The index of the entry with the new configuration.</param>
/// <param name="Members">The new configuration.</param>
internal sealed record MembersChanged(long Id, ServerId Leader, LogIndex Index, Configuration Members) : IClientReply;

/// <summary>The server has not changed the members, or the outcome is unknown.</summary>
/// <param name="Id">The number of the request.</param>
/// <param name="Reason">The reason; null if the server does not lead or has lost its leadership.</param>
/// <param name="Facts">A message for the user; may be empty.</param>
/// <param name="View">The leader to ask instead, if it is known.</param>
internal sealed record MembersNotChanged(long Id, MembershipRefusal? Reason, string Facts, ClusterView View) : IClientReply;

/// <summary>
/// Requests the members of the cluster from a server's <c>sessions</c> actor. Answered with <see
/// cref="MembersReport"/>.
/// </summary>
/// <param name="Cluster">
/// The expected cluster. A server of another one answers with <see cref="ClientRefused"/>.
/// </param>
/// <param name="Group">The Raft group.</param>
internal sealed record AskMembers(ClusterId Cluster, GroupName Group) : IClusterRequest;

/// <summary>The members of the cluster, as one server knows them. The leader's report is the most recent.</summary>
/// <param name="Server">The answering server.</param>
/// <param name="View">The server's term, and the leader that it knows.</param>
/// <param name="Index">The index of the entry with the configuration; 0 if it comes from the settings.</param>
/// <param name="IsCommitted">Whether the configuration is committed.</param>
/// <param name="Members">The configuration.</param>
/// <param name="LastIndex">The last index of the server's log.</param>
/// <param name="Progress">The progress of the other servers; empty if the server does not lead.</param>
internal sealed record MembersReport(
    ServerId Server, ClusterView View, LogIndex Index, bool IsCommitted, Configuration Members, LogIndex LastIndex,
    IReadOnlyList<MemberProgress> Progress) : IClientReply;

/// <summary>The replication progress of a server, as the leader knows it.</summary>
/// <param name="Server">The server.</param>
/// <param name="Match">The last index that is known to be durable on the server.</param>
/// <param name="SnapshotPercent">
/// The received part of a snapshot in percent; null if the server is not receiving one.
/// </param>
/// <param name="SilentFor">The time since the server's last message, in milliseconds.</param>
public readonly record struct MemberProgress(ServerId Server, LogIndex Match, int? SnapshotPercent, long SilentFor);
