using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Persistence.Server.Groups;

/// <summary>A group with its members.</summary>
internal sealed record GroupRoster(ServerGroup Group, ClusterMembers Members)
{
    public ClusterMember? At(string? address) => Members.Members.FirstOrDefault(
        member => string.Equals(member.Address, address, StringComparison.OrdinalIgnoreCase));

    /// <summary>The members at addresses where another group has none, as after half of a change.</summary>
    public IEnumerable<ClusterMember> OnlyHere(IEnumerable<GroupRoster> all) =>
        Members.Members.Where(member => all.Any(other => other.At(member.Address) is null));

    /// <summary>A sentence for each member that another group lacks.</summary>
    public static IEnumerable<string> Differences(IReadOnlyList<GroupRoster> all) =>
        from roster in all
        from member in roster.OnlyHere(all)
        select $"Only group {roster.Group.Name} has a member at {member.Address}: {member.Server}.";
}

/// <summary>The server that an operator has named, in one group.</summary>
/// <param name="Roster">The group.</param>
/// <param name="Member">The server; null if it is no member there.</param>
internal sealed record GroupSeat(GroupRoster Roster, ClusterMember? Member)
{
    /// <summary>
    /// Finds one server in all groups. A repair gives it a new generation in one group, and a restore or an
    /// earlier life as a journal alone gives it another id. But the groups share its address.
    /// </summary>
    /// <param name="all">The groups.</param>
    /// <param name="id">The server's id in any of them.</param>
    /// <param name="newAddress">Where an earlier attempt may have moved it.</param>
    /// <returns>The groups that know that id come last, so a change that fails can be repeated.</returns>
    /// <exception cref="ToolException">The id stands for two servers, or a group leaves it open.</exception>
    public static List<GroupSeat> Find(IReadOnlyList<GroupRoster> all, ServerId id, string? newAddress = null)
    {
        var named = all.Select(roster => new GroupSeat(roster, roster.Members.Find(id)))
            .Where(seat => seat.Member is not null).ToList();
        if (named is [var one, var other] && (one.IsAnotherIn(other) || other.IsAnotherIn(one)))
            throw ToolException.Failed(
                $"{id} is at {one.Member!.Address} in group {one.Roster.Group.Name}, but another server in "
                + $"group {other.Roster.Group.Name}. Nothing was changed. Change one group at a time, with "
                + "--group.");

        var address = named.FirstOrDefault()?.Member!.Address;
        var unnamed = all.Except(named.Select(seat => seat.Roster)).Select(
            roster => new GroupSeat(roster, roster.At(address) ?? Stray(roster, all, id, newAddress)));
        return [.. unnamed, .. named];
    }

    private static ClusterMember? Stray(
        GroupRoster roster, IReadOnlyList<GroupRoster> all, ServerId id, string? newAddress)
    {
        var strays = roster.OnlyHere(all).ToList();
        if (strays.Count == 0 || roster.Members.Removed.Contains(id)) return null;

        return strays.Find(stray =>
                Generations.AreOfOneServer(stray.Server, id) || stray == roster.At(newAddress))
            ?? throw ToolException.Failed(
                $"Group {roster.Group.Name} has no member {id}, and may know that server under another id. "
                + $"{string.Join(' ', GroupRoster.Differences(all))} Nothing was changed. Name that member, "
                + "or change one group with --group.");
    }

    private bool IsAnotherIn(GroupSeat other) =>
        other.Roster.At(Member!.Address) is { } there && there != other.Member;
}
