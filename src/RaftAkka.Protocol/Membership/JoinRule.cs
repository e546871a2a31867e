namespace RaftAkka.Protocol.Membership;

/// <summary>What a server's data directory holds.</summary>
internal enum OwnData
{
    /// <summary>A log that is provably damaged.</summary>
    Damaged,

    /// <summary>A log that the cluster has never counted on.</summary>
    Empty,

    /// <summary>Any other log.</summary>
    Intact,
}

/// <summary>What a server does about its place in the cluster.</summary>
internal enum JoinDecision
{
    /// <summary>Nothing: the cluster counts on its id and its disk.</summary>
    IsMember,

    /// <summary>It asks the leader for a place.</summary>
    Asks,

    /// <summary>Nothing: it was removed, waits for an operator to add it, or has a stranger's data.</summary>
    HasNoPlace,

    /// <summary>It would ask if healing were on.</summary>
    NeedsHealing,

    /// <summary>It would ask if it might replace a voter although it is empty.</summary>
    NeedsReplaceEmpty,
}

/// <summary>A server that may lack a place in the cluster.</summary>
internal sealed record JoinFacts(ServerId Id, DiskId Disk, OwnData Data)
{
    public bool HasDerivedId { get; init; }

    /// <summary>Whether it joins an existing cluster by itself if it is empty.</summary>
    public bool JoinsByItself { get; init; }

    public bool Heals { get; init; }

    public bool ReplacesEmpty { get; init; }
}

/// <summary>
/// When a server asks the leader for a place. <see cref="HealingRules"/> has the leader's side.
/// </summary>
internal static class JoinRule
{
    /// <param name="own">The server.</param>
    /// <param name="seat">
    /// The member at its address in a committed configuration; null if there is none.
    /// </param>
    public static JoinDecision Decide(JoinFacts own, Member? seat)
    {
        if (seat is null)
            return own is { Data: OwnData.Empty, JoinsByItself: true }
                ? JoinDecision.Asks
                : JoinDecision.HasNoPlace;

        if (own.Data != OwnData.Damaged && seat.Id == own.Id
            && (seat.Disk == own.Disk || seat.Disk == DiskId.Unknown))
            return JoinDecision.IsMember;
        if (!own.HasDerivedId && !Generations.AreOfOneServer(seat.Id, own.Id)) return JoinDecision.HasNoPlace;

        // A copy from before an earlier repair is rolled back, too.
        var isRolledBack = seat.Id == own.Id
            ? seat.Disk == DiskId.RolledBack
            : Generations.IsLater(seat.Id, own.Id);
        return own.Data switch
        {
            OwnData.Intact when !isRolledBack => JoinDecision.HasNoPlace,
            // A crash may have interrupted its joining.
            OwnData.Empty when seat.Role == MemberRole.Learner => JoinDecision.Asks,
            _ when !own.Heals => JoinDecision.NeedsHealing,
            OwnData.Empty when seat.IsVoter && !own.ReplacesEmpty => JoinDecision.NeedsReplaceEmpty,
            _ => JoinDecision.Asks,
        };
    }
}
