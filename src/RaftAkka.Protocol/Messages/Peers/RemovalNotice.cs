using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>
/// The receiver was removed from the cluster, and may not know this because it was down or partitioned. Sent
/// in answer to any message of a removed server; a duplicate has no effect.
/// </summary>
/// <param name="Header">Contains the sender's current term, which may differ from the receiver's.</param>
internal sealed record RemovalNotice(MessageHeader Header) : IPeerMessage
{
    /// <summary>
    /// The sender's view of the cluster, for the receiver's clients, as in <see cref="DiskRefused"/>.
    /// </summary>
    public ClusterView? View { get; init; }

    /// <summary>
    /// Set if the receiver is a voter that the sender never knew, and so did not remove by id. The notice
    /// then applies only if this forced recovery is later than the last one that the receiver knows.
    /// </summary>
    internal RecoveryMark Recovery { get; init; }
}
