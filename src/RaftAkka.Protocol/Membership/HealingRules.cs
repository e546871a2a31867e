namespace RaftAkka.Protocol.Membership;

/// <summary>A member as its leader sees it.</summary>
/// <param name="Silence">The time since the member last responded.</param>
/// <param name="Answers">Whether that time is short enough for the member to count as responsive.</param>
/// <param name="IsSound">Whether the member is responsive, and has a usable log and state.</param>
internal readonly record struct MemberHealth(TimeSpan Silence, bool Answers, bool IsSound);

/// <summary>The conditions under which a leader changes the members without an operator.</summary>
internal enum HealingGuard
{
    SeatIsSilent,
    HealthyMajority,
    OneAtATime,
    IdsAreLeft,
}

/// <summary>
/// When a leader may add or replace a server by itself. Each such change is an ordinary change of members, so
/// Raft's safety does not depend on these rules. They keep a repair from making things worse.
/// </summary>
internal static class HealingRules
{
    /// <summary>
    /// How long a learner may be unresponsive before it stops blocking the repair of another server.
    /// </summary>
    public static readonly TimeSpan LearnerIsGoneAfter = TimeSpan.FromMinutes(1);

    /// <summary>The guards that forbid a membership change now, each with an explanation.</summary>
    /// <param name="members">The committed configuration.</param>
    /// <param name="seat">The member to replace; null to add one.</param>
    /// <param name="health">The health of each member.</param>
    public static IEnumerable<(HealingGuard Guard, string Facts)> Obstacles(
        Configuration members, Member? seat, Func<ServerId, MemberHealth> health)
    {
        if (seat is not null && health(seat.Id).Answers)
            yield return (HealingGuard.SeatIsSilent, $"{seat.Id} has answered from there a moment ago");

        var others = members.Members.Where(member => member != seat).ToArray();
        if (!members.HasMajority(voter => voter != seat?.Id && health(voter).IsSound))
            yield return (HealingGuard.HealthyMajority, "the healthy voters are no majority without "
                + string.Join(", ", others
                    .Where(one => one.IsVoter && !health(one.Id).IsSound).Select(one => one.Id)
                    .Concat(seat is { IsVoter: true } ? [seat.Id] : [])));

        // A repair waits only for other repairs, not for a new server that is slow to catch up.
        if (others.FirstOrDefault(one => one.Role == MemberRole.Learner && (seat is null || IsRepaired(one))
                && health(one.Id).Silence < LearnerIsGoneAfter) is { } learner)
            yield return (HealingGuard.OneAtATime, $"{learner.Id} has to catch up first");

        // Keep half of the removal limit for the operator, or a disk that corrupts every new log could use it
        // up.
        if (seat is not null && members.Removed.Length >= Configuration.RemovedMax / 2)
            yield return (HealingGuard.IdsAreLeft,
                $"{members.Removed.Length} servers were removed, so only an operator may replace more");
    }

    /// <summary>Whether an applicant has a valid disk id that differs from the replaced member's.</summary>
    public static bool IsNewDisk(DiskId disk, Member? seat) =>
        disk != DiskId.Unknown && disk != DiskId.RolledBack && disk != seat?.Disk;

    /// <summary>The change that adds an applicant under an unused id, and removes its predecessor.</summary>
    /// <param name="members">The committed configuration.</param>
    /// <param name="seat">The member at the applicant's address; null if there is none.</param>
    /// <param name="applicant">The applicant's name, address and new disk.</param>
    /// <param name="isSpare">Whether it becomes a replica if it replaces no member.</param>
    public static MemberChange[] Admission(
        Configuration members, Member? seat, Member applicant, bool isSpare)
    {
        var isReplica = seat is null ? isSpare : seat.Role == MemberRole.Replica;
        var used = members.Members.Select(one => one.Id).Concat(members.Removed);
        var added = new MemberChange.Add(applicant with
        {
            Id = Generations.Next(applicant.Id, used),
            Role = isReplica ? MemberRole.Replica : MemberRole.Learner,
            Priority = seat?.Priority ?? 0,
        });
        return seat is null ? [added] : [new MemberChange.Remove(seat.Id), added];
    }

    /// <summary>
    /// Whether a spare may replace an unresponsive member: a voter, or a learner that died while being
    /// repaired.
    /// </summary>
    public static bool NeedsSpare(Member silent) =>
        silent.IsVoter || (silent.Role == MemberRole.Learner && IsRepaired(silent));

    /// <summary>
    /// Replaces the member with the spare in one joint change, so the cluster never has fewer voters.
    /// </summary>
    public static MemberChange[] TakeOver(ServerId silent, ServerId spare) =>
        [new MemberChange.Remove(silent), new MemberChange.SetRole(spare, MemberRole.Voter)];

    /// <summary>Whether a member has taken the place of an earlier generation.</summary>
    public static bool IsRepaired(Member member) => member.Id != member.Id.WithoutGeneration();

    /// <summary>
    /// Whether a server no longer needs its old data: it votes, or has caught up as a replica.
    /// </summary>
    /// <param name="committed">
    /// The last committed configuration in the server's own log; null if it has none.
    /// </param>
    /// <param name="server">The server.</param>
    public static bool IsFullMember(Configuration? committed, ServerId server) =>
        committed is { IsJoint: false } && committed.Find(server) is { Role: not MemberRole.Learner };
}
