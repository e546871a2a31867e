using System.Globalization;
using System.Text.Json.Nodes;
using RaftAkka.Client;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Tool.Output;

/// <summary>The members of a cluster, as a table or as JSON.</summary>
internal static class MemberTable
{
    public static void Write(ClusterMembers members, TextWriter output, bool colours)
    {
        output.WriteLine(
            $"leader {members.Leader}, configuration of entry {members.Index}"
            + (members.IsSettled ? "" : ": a change is in progress"));

        var table = new Table("SERVER", "ADDRESS", "ROLE", "PRIORITY", "PROGRESS");
        foreach (var member in members.Members)
        {
            var isLeader = member.Server == members.Leader;
            table.Add(
                isLeader ? Colours.Good : null,
                member.Server.Value, member.Address, Role(member.Role), member.Priority.ToString(CultureInfo.InvariantCulture),
                isLeader ? "leader" : Progress(member));
        }

        table.Write(output, colours);
        if (members.Removed.Count > 0) output.WriteLine($"removed: {string.Join(", ", members.Removed)}");
    }

    public static JsonObject ToJson(ClusterMembers members) => new()
    {
        ["leader"] = members.Leader.Value,
        ["index"] = members.Index.Value,
        ["settled"] = members.IsSettled,
        ["members"] = members.Members.ToJson(member => new JsonObject
        {
            ["id"] = member.Server.Value,
            ["address"] = member.Address,
            ["role"] = Role(member.Role),
            ["priority"] = member.Priority,
            ["matchIndex"] = member.IsProgressKnown ? member.Match.Value : null,
            ["behind"] = member.IsProgressKnown ? member.Behind : null,
            ["snapshotPercent"] = member.SnapshotPercent,
            ["silentMilliseconds"] = (long)member.SilentFor.TotalMilliseconds,
        }),
        ["removed"] = members.Removed.ToJson(server => server.Value),
    };

    /// <summary>How far a member has caught up with the leader.</summary>
    public static string Progress(ClusterMember member)
    {
        if (member.SilentFor > TimeSpan.FromSeconds(2))
            return string.Create(
                CultureInfo.InvariantCulture, $"no contact with the leader for {member.SilentFor.TotalSeconds:0} s");

        if (!member.IsProgressKnown) return "unknown";
        return member.SnapshotPercent is { } percent
            ? $"receiving a snapshot, {percent} %"
            : $"at index {member.Match}, {member.Behind} entries behind";
    }

    private static string Role(MemberRole role) => role switch
    {
        MemberRole.Voter => "voter",
        MemberRole.Learner => "learner",
        MemberRole.Replica => "replica",
        _ => "unknown",
    };
}
