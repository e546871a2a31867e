using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>
/// The receiver has sent a message from another disk than the one in the configuration. It may have forgotten
/// votes and entries, so its messages are refused. Sent in answer to any message; a duplicate has no effect.
/// </summary>
/// <param name="Header">Contains the sender's current term.</param>
/// <param name="Disk">The refused disk. The receiver ignores a late message about an earlier disk.</param>
internal sealed record DiskRefused(MessageHeader Header, DiskId Disk) : IPeerMessage
{
    /// <summary>
    /// Whether the disk is the right one, but has lost acknowledged entries (<see
    /// cref="DiskId.RolledBack"/>).
    /// </summary>
    public bool IsRolledBack { get; init; }

    /// <summary>
    /// The sender's view of the cluster, for the receiver's clients, because the receiver gets no other
    /// messages any more.
    /// </summary>
    public ClusterView? View { get; init; }
}
