using System.Text.Json.Nodes;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cluster;

namespace RaftAkka.Persistence.Server.Groups;

/// <summary>The journal or the leases, with its client.</summary>
internal sealed record ServerGroup(GroupName Name, IClusterCommands Commands)
{
    public static ServerGroup Of(RaftCommands client) => new(client.Settings.Group, client);

    /// <summary>The group and its cluster, and then the fields that raftakka would write.</summary>
    public JsonObject ToJson(JsonObject fields)
    {
        fields.Insert(0, "group", Name.Value);
        fields.Insert(1, "cluster", Commands.Name.Value);
        return fields;
    }

    public override string ToString() => $"group {Name} of cluster {Commands.Name}";
}
