using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>The header of every message between servers.</summary>
/// <param name="Cluster">The sender's cluster. Messages from another cluster are refused.</param>
/// <param name="Group">The Raft group within the cluster's nodes.</param>
/// <param name="Sender">The sender's id.</param>
/// <param name="Term">The sender's current term (§5.1).</param>
internal sealed record MessageHeader(ClusterId Cluster, GroupName Group, ServerId Sender, Term Term)
{
    /// <summary>The disk with the sender's log; <see cref="DiskId.Unknown"/> if the log has no disk id.</summary>
    public DiskId Disk { get; init; }

    /// <summary>The founding id of the sender's cluster, if the sender knows it.</summary>
    internal FoundingId Founding { get; init; }

    /// <summary>The kinds of the sender's state machine and of its cluster.</summary>
    internal KindReport Kinds { get; init; }
}

/// <summary>A message from one server to another. Messages may be lost, delayed, duplicated or reordered.</summary>
internal interface IPeerMessage
{
    /// <summary>The message's header.</summary>
    MessageHeader Header { get; }
}
