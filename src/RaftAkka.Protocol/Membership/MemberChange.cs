namespace RaftAkka.Protocol.Membership;

/// <summary>A part of a membership change. All parts of a change take effect together.</summary>
/// <param name="Id">The server.</param>
public abstract record MemberChange(ServerId Id)
{
    /// <summary>Adds a server with a new id and a new disk.</summary>
    /// <param name="Member">
    /// The server, which must be a learner or a replica: see <see cref="MembershipRefusal.NotHeardYet"/>.
    /// </param>
    public sealed record Add(Member Member) : MemberChange(Member.Id);

    /// <summary>Removes a server permanently. Its id cannot be used again.</summary>
    /// <param name="Id">The server.</param>
    public sealed record Remove(ServerId Id) : MemberChange(Id);

    /// <summary>Changes a member's role.</summary>
    /// <param name="Id">The server.</param>
    /// <param name="Role">The new role.</param>
    public sealed record SetRole(ServerId Id, MemberRole Role) : MemberChange(Id);

    /// <summary>Changes the address of a member that has moved together with its disk.</summary>
    /// <param name="Id">The server.</param>
    /// <param name="Address">
    /// The new address, which is converted to the canonical form (see <see cref="Addresses"/>).
    /// </param>
    public sealed record SetAddress(ServerId Id, string Address) : MemberChange(Id)
    {
        /// <summary>The new address, in canonical form.</summary>
        public string Address { get; init => field = Addresses.Canonical(value); } = Addresses.Canonical(Address);
    }

    /// <summary>Changes a member's priority.</summary>
    /// <param name="Id">The server.</param>
    /// <param name="Priority">See <see cref="Member.Priority"/>.</param>
    public sealed record SetPriority(ServerId Id, int Priority) : MemberChange(Id);

    /// <summary>Sets a member's disk.</summary>
    /// <param name="Id">The server.</param>
    /// <param name="Disk">The disk.</param>
    public sealed record SetDisk(ServerId Id, DiskId Disk) : MemberChange(Id);
}

/// <summary>Why a membership change is refused.</summary>
public enum MembershipRefusal
{
    /// <summary>An earlier change is still in progress.</summary>
    ChangeUnderWay = 1,

    /// <summary>The leader has not committed an entry of its own term, so it does not know the latest configuration (§6).</summary>
    NoOwnTermCommit = 2,

    /// <summary>No voter would remain.</summary>
    NoVoterLeft = 3,

    /// <summary>The id belongs to a removed server.</summary>
    IdUsedBefore = 4,

    /// <summary>Another server with this id is already a member.</summary>
    AlreadyMember = 5,

    /// <summary>The server is not a member.</summary>
    NotMember = 6,

    /// <summary>Another member has this address.</summary>
    AddressTaken = 7,

    /// <summary>The address is invalid.</summary>
    BadAddress = 8,

    /// <summary>There would be too many members or removed servers.</summary>
    TooMany = 9,

    /// <summary>The server has another disk.</summary>
    OtherDisk = 10,

    /// <summary>
    /// An unknown reason from a later release, from which nothing can be concluded. Only clients see it.
    /// </summary>
    Unknown = 255,

    /// <summary>The server has never answered. It cannot be a voter before the cluster knows its disk.</summary>
    NotHeardYet = 11,

    /// <summary>
    /// Too few of the remaining voters respond and store entries, so the quorum would be lost.
    /// </summary>
    NoQuorumLeft = 12,
}

/// <summary>A leader's decision about a membership change.</summary>
internal abstract record MembershipDecision
{
    /// <summary>The change is valid, and must be appended to the log.</summary>
    /// <param name="Next">The new configuration, which takes effect when it is appended.</param>
    public sealed record Accepted(Configuration Next) : MembershipDecision;

    /// <summary>The requested configuration is already in effect and committed.</summary>
    public sealed record AlreadySo : MembershipDecision;

    /// <summary>The change is refused.</summary>
    /// <param name="Reason">The reason.</param>
    /// <param name="Facts">The reason in one sentence.</param>
    public sealed record Refused(MembershipRefusal Reason, string Facts) : MembershipDecision;
}
