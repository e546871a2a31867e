using System.Text.Json.Nodes;

namespace RaftAkka.Tool.Output;

/// <summary>A cluster's status as JSON. The state of an unreachable server is null.</summary>
internal static class StatusJson
{
    public static JsonObject Of(ClusterReport report) => new()
    {
        ["leader"] = report.Leader,
        ["term"] = report.Term,
        ["quorum"] = report.Quorum,
        ["quorumKnown"] = !report.IsUnknown,
        ["stateLost"] = report.IsStateLost,
        ["suspended"] = report.IsSuspended,
        ["failuresTolerated"] = report.FailuresTolerated,
        ["foundingId"] = report.FoundingId,
        ["lastRestorable"] = report.LastRestorable,
        ["lastFullBackup"] = report.LastFullBackup,
        ["position"] = report.Position?.ToString(),
        ["featureLevel"] = report.Level is not { } level ? null : new JsonObject
        {
            ["level"] = level.Level,
            ["adopted"] = level.IsAdopted,
            ["obstacle"] = level.Obstacle is "" ? null : level.Obstacle,
        },
        ["servers"] = report.Servers.ToJson(server => Of(server, report)),
        ["nonMembers"] = report.Outsiders.ToJson(server => Of(server, report)),
    };

    private static JsonObject Of(ServerReport server, ClusterReport report) => new()
    {
        ["id"] = server.Id,
        ["address"] = server.Address,
        ["role"] = server.State?.Role,
        ["term"] = server.State?.Term,
        ["lastIndex"] = server.State?.LastIndex,
        ["commitIndex"] = server.State?.CommitIndex,
        ["appliedIndex"] = server.State?.AppliedIndex,
        ["snapshotIndex"] = server.State?.SnapshotIndex,
        ["firstIndex"] = server.State?.FirstIndex,
        ["reachable"] = server.State is not null,
        ["lag"] = report.LagOf(server),
        ["disk"] = server.State?.Disk,
        ["version"] = server.State?.Version,
        ["problems"] = server.Problems.ToJson(problem => problem),
        ["leader"] = server.State?.Leader,
        ["refused"] = server.IsRefused,
        ["error"] = server.Problem,
        ["healing"] = server.State?.Healing,
        ["snapshotPercent"] = server.SnapshotPercent,
        ["spare"] = server.State?.IsSpare,
        ["contradicted"] = server.State?.IsContradicted,
    };
}
