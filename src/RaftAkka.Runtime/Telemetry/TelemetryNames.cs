using System.Text;

namespace RaftAkka.Telemetry;

/// <summary>Attributes and their values.</summary>
internal static class TelemetryNames
{
    public const string Cluster = "raft.cluster";
    public const string Group = "raft.group";
    public const string Server = "raft.server";
    public const string Peer = "raft.peer";
    public const string Role = "raft.role";
    public const string DiskState = "raft.disk.state";
    public const string HealingStep = "raft.healing.step";
    public const string Queue = "raft.queue";
    public const string Trigger = "raft.election.trigger";
    public const string SnapshotEvent = "raft.snapshot.event";
    public const string RequestType = "raft.request.type";
    public const string Outcome = "raft.outcome";

    /// <summary>The name of an enumeration's value: <c>PreCandidate</c> is <c>pre_candidate</c>.</summary>
    public static string Of<T>(T value) where T : struct, Enum
    {
        var name = new StringBuilder();
        foreach (var letter in value.ToString())
        {
            if (char.IsAsciiLetterUpper(letter) && name.Length > 0) name.Append('_');
            name.Append(char.ToLowerInvariant(letter));
        }

        return name.ToString();
    }
}
