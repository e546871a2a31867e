using System.Globalization;
using System.Text.Json;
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

    public static void Write(ClusterMembers members, Utf8JsonWriter json)
    {
        json.WriteString("leader", members.Leader.Value);
        json.WriteNumber("index", members.Index.Value);
        json.WriteBoolean("settled", members.IsSettled);
        json.WriteStartArray("members");
        foreach (var member in members.Members)
        {
            json.WriteStartObject();
            json.WriteString("id", member.Server.Value);
            json.WriteString("address", member.Address);
            json.WriteString("role", Role(member.Role));
            json.WriteNumber("priority", member.Priority);
            Number(json, "matchIndex", member.IsProgressKnown ? member.Match.Value : null);
            Number(json, "behind", member.IsProgressKnown ? member.Behind : null);
            if (member.SnapshotPercent is { } percent) json.WriteNumber("snapshotPercent", percent);
            else json.WriteNull("snapshotPercent");
            json.WriteNumber("silentMilliseconds", (long)member.SilentFor.TotalMilliseconds);
            json.WriteEndObject();
        }

        json.WriteEndArray();

        // Scripts for aed9852 read the second name.
        foreach (var name in (string[])["removed", "retired"])
        {
            json.WriteStartArray(name);
            foreach (var server in members.Removed) json.WriteStringValue(server.Value);
            json.WriteEndArray();
        }
    }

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

    private static void Number(Utf8JsonWriter json, string name, long? number)
    {
        if (number is { } known) json.WriteNumber(name, known);
        else json.WriteNull(name);
    }

    private static string Role(MemberRole role) => role switch
    {
        MemberRole.Voter => "voter",
        MemberRole.Learner => "learner",
        MemberRole.Replica => "replica",
        _ => "unknown",
    };
}
