using System.Text.Json.Nodes;
using RaftAkka.Protocol;

namespace RaftAkka.Tool.Output;

/// <summary>A comparison of the servers' states, as a table or as JSON.</summary>
internal static class ComparisonTable
{
    public static bool HasDiverged(ComparedReplica server) =>
        server.State is ReplicaState.Differs or ReplicaState.Outvoted;

    public static void Write(
        ReplicaComparison comparison, TextWriter output, bool colours, string repair = "raftakka repair")
    {
        output.WriteLine(Summary(comparison));
        var table = new Table("SERVER", "STATE", "DIGEST", "REMARK");
        foreach (var server in comparison.Servers)
        {
            table.Add(
                HasDiverged(server) ? Colours.Bad : null, server.Server.Value, Name(server.State),
                server.Digest.Length > 0 ? server.Digest : "-", server.Remark);
        }

        table.Write(output, colours);
        foreach (var server in comparison.Servers.Where(server => server.State == ReplicaState.Outvoted))
            output.WriteLine($"{server.Server} answers again after '{repair} {server.Server}'.");
    }

    public static JsonObject ToJson(ReplicaComparison comparison) => new()
    {
        ["index"] = comparison.Index.Value,
        ["equal"] = comparison.AreEqual,
        ["servers"] = comparison.Servers.ToJson(server => new JsonObject
        {
            ["id"] = server.Server.Value,
            ["state"] = Name(server.State),
            ["digest"] = server.Digest,
            ["remark"] = server.Remark,
        }),
    };

    private static string Summary(ReplicaComparison comparison)
    {
        if (comparison.AreEqual) return $"ok, all servers have the same state at index {comparison.Index}";

        var diverged = string.Join(", ", comparison.Servers.Where(HasDiverged).Select(one => one.Server));
        return diverged.Length > 0
            ? $"DIVERGED at index {comparison.Index}: {diverged}"
            : $"no difference at index {comparison.Index}, but not all servers were compared with each other";
    }

    private static string Name(ReplicaState state) => state switch
    {
        ReplicaState.Equal => "equal",
        ReplicaState.Differs => "differs",
        ReplicaState.Outvoted => "outvoted",
        _ => "not-compared",
    };
}
