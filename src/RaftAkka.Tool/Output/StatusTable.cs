using System.Globalization;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Tool.Output;

/// <summary>A cluster's status as text: a summary, and a row for every server.</summary>
internal static class StatusTable
{
    private const string Nothing = "-";

    public static void Write(ClusterReport report, TextWriter output, bool colours)
    {
        output.WriteLine(Summary(report));

        var table = new Table("SERVER", "ADDRESS", "ROLE", "TERM", "LEADER", "LAST", "COMMIT", "APPLIED", "LAG", "DISK", "VERSION");
        foreach (var server in report.Servers) AddRow(table, server, report.LagOf(server));
        table.Write(output, colours);

        if (Strength(report) is { } strength) output.WriteLine(strength);
        else if (report.Quorum) output.WriteLine("failures tolerated: unknown");
        if (report.Level is { } level) output.WriteLine($"feature level {level.Level}: {Adoption(level)}");
        if (report.LacksBackup)
            output.WriteLine("backups: no position until the leader sees a verified backup of this cluster");
        if (report.LastRestorable is { } moment) output.WriteLine($"backups: restorable until {moment}");
        if (report.Position is { } position) output.WriteLine($"restorable position: {position}");
        if (report.LastFullBackup is { } full) output.WriteLine($"last verified full backup: {full}");
        foreach (var server in report.Servers)
            if (Healing(server, report) is { } step) output.WriteLine(step);
        foreach (var server in report.Servers.Where(server => server.Problem is not null))
            output.WriteLine($"{server.Id ?? server.Address}: {server.Problem}");
        foreach (var server in report.Outsiders) output.WriteLine(Outsider(server));
        foreach (var server in report.Servers.Concat(report.Outsiders))
            foreach (var problem in server.Problems) output.WriteLine($"{server.Id}: {problem}");
        if (report.IsUnknown && report.Servers.Any(server => server.HasTimedOut))
            output.WriteLine("If a machine or the network is slow, try again with a longer --timeout.");
    }

    /// <summary>The summary line. It claims only what the servers' replies prove about the cluster.</summary>
    public static string Summary(ClusterReport report)
    {
        var answering = $"{report.Reachable} of {report.Servers.Count} servers answer";
        if (report.Reachable == 0) return "UNKNOWN: no server answers here. That does not prove that the cluster is down.";

        if (report.IsStateLost)
            return $"NO STATE: {answering}, but no running voter has a usable state. Nothing can be read or written.";
        if (report.IsSuspended)
            return $"SUSPENDED: {answering}, but no running voter can apply the log, so all calls fail. No "
                + "data is lost: start a version that knows the command, as the lines below the table say.";

        var followers = report.Servers.Where(server => server.State?.Leader == report.Leader).Select(server => server.Id).ToArray();
        var leader = report.Servers.Any(server => server.Id == report.Leader && server.State is null)
            ? $": {string.Join(" and ", followers)} follow{(followers is [_] ? "s" : "")} {report.Leader}, "
                + "which cannot be reached from here"
            : "";
        if (report.Quorum) return $"leader {report.Leader}, term {report.Term}, {answering}{leader}";
        if (!report.AreMembersKnown)
            return $"UNKNOWN: {answering}, but none of them reports members from a log. The cluster may be new, or "
                + "may serve where this machine cannot see it.";
        if (report.IsUnknown)
            return $"UNKNOWN: {answering}{leader}. The others may be down, or may serve where this machine cannot see it.";

        return report.MajorityAnswers
            ? $"NO QUORUM: {answering}, but no leader is elected. Nothing can be read or written until one is."
            : $"NO QUORUM: {answering}, {report.Majority} {(report.Servers.All(server => server.IsVoter) ? "" : "voters ")}are needed. "
                + "Nothing can be read or written until more are back.";
    }

    /// <summary>How many more failures the cluster can take; null if its leader has not told that.</summary>
    public static string? Strength(ClusterReport report) => report.FailuresTolerated is not { } failures ? null
        : $"failures tolerated: {failures}"
            + string.Concat(report.Servers.Where(one => one.State?.IsSpare == true).Select(one => $", spare {one.Id}"))
            + (report.FoundingId is { } founding ? $", founding id {founding}" : "");

    /// <summary>A server's healing step and progress; null unless it is joining or being repaired.</summary>
    public static string? Healing(ServerReport server, ClusterReport report) =>
        server.State is not { Healing: { } step } state ? null
        : $"{server.Id}: healing: {step}" + (
            server.SnapshotPercent is { } percent ? $", {percent} % of the snapshot"
            : state.Leader is not null && report.LagOf(server) is > 0 and var lag ? $", {lag} entries behind"
            : "");

    private static string Adoption(LevelStatus level) => level switch
    {
        { IsAdopted: true } => "adopted",
        { Obstacle: "" } => "not adopted, until an instance of an application asks for it",
        _ => $"not adopted, because {level.Obstacle}.",
    };

    private static string Outsider(ServerReport server) =>
        $"{server.Id}: It answers{(server.Address.Length > 0 ? $" at {server.Address}" : "")}, but is not among these "
        + "members." + (server.State is { Leader: { } leader } state ? $" Its leader is {leader}, in term {state.Term}." : "");

    private static void AddRow(Table table, ServerReport server, long? lag)
    {
        var id = server.Id ?? "?";
        if (server.State is not { } state)
        {
            var (address, role) = server.IsAsked ? (server.Address, "unreachable") : (Nothing, "not asked");
            table.Add(
                server.IsAsked ? Colours.Bad : null, id, address, role, Nothing, Nothing, Nothing, Nothing, Nothing,
                Nothing, Nothing, Nothing);
            return;
        }

        table.Add(
            state.Role == "leader" ? Colours.Good : null,
            id, server.Address, state.Role, Number(state.Term), state.Leader ?? Nothing,
            Number(state.LastIndex), Number(state.CommitIndex), Number(state.AppliedIndex),
            lag is { } entries ? Number(entries) : Nothing, state.Disk ?? Nothing, state.Version ?? Nothing);
    }

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}
