namespace RaftAkka.Protocol.Membership;

/// <summary>The rules for membership changes (§6; dissertation chapter 4).</summary>
internal static class MembershipRules
{
    /// <summary>Decides whether a change is valid, and determines the new configuration.</summary>
    /// <param name="current">The latest configuration in the leader's log.</param>
    /// <param name="isCommitted">Whether this configuration is committed.</param>
    /// <param name="knowsCommitted">Whether the leader has committed an entry of its own term.</param>
    /// <param name="changes">The parts of the change, which are accepted or refused together.</param>
    public static MembershipDecision Decide(
        Configuration current, bool isCommitted, bool knowsCommitted, IReadOnlyList<MemberChange> changes)
    {
        ArgumentNullException.ThrowIfNull(current);
        ArgumentNullException.ThrowIfNull(changes);

        // Without a committed entry of its own term, a leader could mistake an uncommitted configuration for
        // a committed one, and two leaders could reach two majorities without a common server.
        if (!knowsCommitted)
            return No(MembershipRefusal.NoOwnTermCommit, "the leader has just been elected; try again in a moment");
        if (current.IsJoint || !isCommitted)
            return No(MembershipRefusal.ChangeUnderWay, $"the change to {current} is in progress; try again when it "
                + "is complete");

        var members = current.Members.ToDictionary(member => member.Id);
        foreach (var change in changes)
            if (Apply(change, members, current) is { } refused) return refused;

        return Check(members.Values, current) ?? Next(members.Values, current);
    }

    private static MembershipDecision Next(Dictionary<ServerId, Member>.ValueCollection members, Configuration current)
    {
        var next = current.With(members);
        return next.IsSameAs(current) ? new MembershipDecision.AlreadySo() : new MembershipDecision.Accepted(next);
    }

    private static MembershipDecision.Refused? Apply(
        MemberChange change, Dictionary<ServerId, Member> members, Configuration current)
    {
        if (change is MemberChange.Add add) return Add(add.Member, members, current);
        if (!members.TryGetValue(change.Id, out var member))
        {
            // Repeating the removal of a removed server succeeds.
            return change is MemberChange.Remove && current.Removed.Contains(change.Id)
                ? null
                : No(MembershipRefusal.NotMember, $"'{change.Id}' is not a member of {current}");
        }

        switch (change)
        {
            case MemberChange.Remove:
                members.Remove(change.Id);
                return null;
            case MemberChange.SetRole role:
                members[change.Id] = member with { Role = role.Role };
                return null;
            case MemberChange.SetAddress address:
                members[change.Id] = member with { Address = address.Address };
                return null;
            case MemberChange.SetPriority priority:
                members[change.Id] = member with { Priority = priority.Priority };
                return null;
            case MemberChange.SetDisk disk:
                if (member.Disk != DiskId.Unknown && member.Disk != disk.Disk)
                    return No(MembershipRefusal.OtherDisk,
                        $"'{change.Id}' has the disk {member.Disk}, not {disk.Disk}: remove it, and add it under a new id");
                members[change.Id] = member with { Disk = disk.Disk };
                return null;
            default:
                throw new ArgumentException($"unknown change {change.GetType().Name}", nameof(change));
        }
    }

    private static MembershipDecision.Refused? Add(
        Member added, Dictionary<ServerId, Member> members, Configuration current)
    {
        if (ClusterMarks.IsMark(added.Id))
            return No(MembershipRefusal.IdUsedBefore, $"'{added.Id}' has a form that the cluster reserves; give the server another id");
        if (current.Removed.Contains(added.Id))
            return No(MembershipRefusal.IdUsedBefore, $"'{added.Id}' was removed from the cluster; give the server another id");
        if (members.TryGetValue(added.Id, out var member))
        {
            if ((member.Role == MemberRole.Replica) != (added.Role == MemberRole.Replica))
                return No(MembershipRefusal.AlreadyMember,
                    $"'{added.Id}' is already a member, as a {member.Role.ToString().ToLowerInvariant()}");

            // A repeated request. The server may have been promoted meanwhile.
            return string.Equals(member.Address, added.Address, StringComparison.OrdinalIgnoreCase)
                ? null
                : No(MembershipRefusal.AlreadyMember, $"'{added.Id}' is already a member, at {member.Address}");
        }

        // Reject removing and re-adding an id in one change. The followers reject a configuration in which a
        // member has lost its disk id, so the leader could never commit anything again.
        if (current.Find(added.Id) is not null)
            return No(MembershipRefusal.IdUsedBefore, $"the same change removes '{added.Id}'; give the server another id");

        members.Add(added.Id, added);
        return null;
    }

    private static MembershipDecision.Refused? Check(Dictionary<ServerId, Member>.ValueCollection members, Configuration current)
    {
        foreach (var member in members)
        {
            if (!Addresses.IsAddress(member.Address))
                return No(MembershipRefusal.BadAddress, $"invalid address '{member.Address}': expected host:port");
        }

        var shared = members.GroupBy(member => member.Address, StringComparer.OrdinalIgnoreCase)
            .FirstOrDefault(group => group.Count() > 1);
        if (shared is not null)
            return No(MembershipRefusal.AddressTaken,
                $"{shared.Key} would be the address of {string.Join(" and ", shared.Select(member => member.Id).Order())}");
        if (!members.Any(member => member.IsVoter))
            return No(MembershipRefusal.NoVoterLeft, "no voter would remain");

        // A voter without a known disk cannot be distinguished from one that has lost its disk, so it would
        // not count. And if the leader died before the new voter answered, the change could never be
        // completed.
        var unheard = members.FirstOrDefault(member => member.IsVoter && member.Disk == DiskId.Unknown
            && current.Members.All(before => before.Id != member.Id || !before.IsVoter));
        if (unheard is not null && current.Members.Any(member => member.Disk != DiskId.Unknown))
            return No(MembershipRefusal.NotHeardYet,
                $"'{unheard.Id}' has never answered; add it as a learner and start it, and it becomes a voter when it "
                    + "has caught up");
        if (members.Count > Configuration.MembersMax)
            return No(MembershipRefusal.TooMany,
                $"there would be {members.Count} members; the maximum is {Configuration.MembersMax}");
        if (current.Removed.Length + current.Members.Count(member => members.All(one => one.Id != member.Id))
            > Configuration.RemovedMax)
            return No(MembershipRefusal.TooMany,
                $"{current.Removed.Length} servers were removed; the maximum is {Configuration.RemovedMax}");
        return null;
    }

    private static MembershipDecision.Refused No(MembershipRefusal reason, string facts) => new(reason, facts);
}
