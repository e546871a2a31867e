using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>
/// A server that is no member, or may be none, asks how the cluster stands. Any server may send it, in any
/// term. Answered with <see cref="JoinAnswer"/>.
/// </summary>
/// <param name="Header">The sender's present id and disk; term 0 and no disk if its log is damaged.</param>
/// <param name="Address">The sender's address.</param>
/// <param name="Request">What the leader is to do; null if the sender only asks.</param>
internal sealed record AskToJoin(MessageHeader Header, string Address, JoinRequest? Request) : IPeerMessage
{
    /// <summary>Whether the sender asks only because the receiver has written to it.</summary>
    public bool IsPrompted { get; init; }
}

/// <summary>
/// Asks the leader to add the sender, in place of the member at its address if there is one.
/// </summary>
/// <param name="MembersIndex">
/// The configuration that the sender has seen. So a late request does nothing.
/// </param>
/// <param name="Disk">The id that the sender's new log will have.</param>
/// <param name="IsSpare">Whether the sender joins as a replica if it replaces no member.</param>
/// <param name="HasDerivedId">Whether the sender takes the name of the member that it replaces.</param>
internal sealed record JoinRequest(LogIndex MembersIndex, DiskId Disk, bool IsSpare, bool HasDerivedId);

/// <summary>What a server knows of a cluster. The numbers are part of the wire format.</summary>
internal enum Standing
{
    /// <summary>
    /// It has data of a cluster, or has seen one. Also stands for the numbers of later releases.
    /// </summary>
    KnowsCluster = 0,

    /// <summary>It could be a founder: it belongs to no cluster, and has seen none.</summary>
    Unfounded = 1,

    /// <summary>An operator has told it to found a cluster, with the members in its answer.</summary>
    Founds = 2,

    /// <summary>It leads, and the members in its answer are committed and not joint.</summary>
    Leads = 3,
}

/// <summary>The answer to <see cref="AskToJoin"/>.</summary>
/// <param name="Header">Contains the sender's id.</param>
/// <param name="Standing">What the sender knows of a cluster.</param>
/// <param name="MembersIndex">The index of the members' entry; 0 if they are in no log.</param>
/// <param name="Members">The members, without the removed servers.</param>
internal sealed record JoinAnswer(
    MessageHeader Header, Standing Standing, LogIndex MembersIndex, Configuration Members) : IPeerMessage
{
    /// <summary>The member at the receiver's address; null if there is none.</summary>
    public ServerId? Seat { get; init; }

    /// <summary>Whether the receiver's id was removed.</summary>
    public bool WasRemoved { get; init; }

    /// <summary>Whether the sender is a spare, and so no founder.</summary>
    public bool IsSpare { get; init; }

    /// <summary>Whether the sender has a restored backup, with which no cluster was founded yet.</summary>
    public bool IsRestored { get; init; }

    /// <summary>Why the leader has not done what was requested; otherwise empty.</summary>
    public string Obstacle { get; init; } = "";
}
