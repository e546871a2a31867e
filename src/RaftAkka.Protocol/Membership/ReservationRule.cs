namespace RaftAkka.Protocol.Membership;

/// <summary>What a member means for a server that has reserved a disk id for its next log.</summary>
internal enum Claim
{
    /// <summary>The member has another disk, so the server is not admitted yet.</summary>
    NotAdmitted,

    /// <summary>The server starts an empty log as this member.</summary>
    Granted,

    /// <summary>Another log has used the id, so the server reserves a new one.</summary>
    Spent,
}

/// <summary>When a server recognizes its admission, also after a crash.</summary>
internal static class ReservationRule
{
    /// <param name="reserved">The id in the server's directory.</param>
    /// <param name="isOfThisStart">Whether the running server has made up that id.</param>
    /// <param name="seat">The committed member at the server's address.</param>
    public static Claim Decide(DiskId reserved, bool isOfThisStart, Member seat)
    {
        if (seat.Disk != reserved) return Claim.NotAdmitted;

        // The directory may be a copy from before the admission, whose original has voted with this id since.
        return isOfThisStart || !seat.IsVoter ? Claim.Granted : Claim.Spent;
    }
}
