namespace RaftAkka.Protocol;

/// <summary>How a server's state compares with the others'. The numbers are on the wire.</summary>
public enum ReplicaState : byte
{
    /// <summary>Unknown, because the server's release does not tell.</summary>
    Unknown = 0,

    /// <summary>The state was not compared.</summary>
    NotCompared = 1,

    /// <summary>The server has rebuilt its state from a snapshot or its log; a comparison is due.</summary>
    Restored = 2,

    /// <summary>The state equals that of a majority, or of all servers that it was compared with.</summary>
    Equal = 3,

    /// <summary>The state differs, but is not proven wrong. The server keeps answering.</summary>
    Differs = 4,

    /// <summary>The state is wrong or lost. The server neither answers nor leads until its repair.</summary>
    Outvoted = 5,
}

/// <summary>Why an outvoted follower asks the leader for a snapshot. The numbers are on the wire.</summary>
internal enum RepairNeed : byte
{
    /// <summary>It needs none, or waits for an operator.</summary>
    None = 0,
    Diverged = 1,
    Lost = 2,
}

/// <summary>The result of comparing the states of all servers.</summary>
/// <param name="Index">The log index at which the servers captured their states.</param>
/// <param name="Servers">All members, sorted by id.</param>
public sealed record ReplicaComparison(LogIndex Index, IReadOnlyList<ComparedReplica> Servers)
{
    /// <summary>Whether every member was compared, and all have the same state.</summary>
    public bool AreEqual =>
        Servers.All(server => server.State == ReplicaState.Equal && server.Digest == Servers[0].Digest);
}

/// <summary>One server in a <see cref="ReplicaComparison"/>.</summary>
/// <param name="Server">The server.</param>
/// <param name="State">The verdict.</param>
/// <param name="Digest">The hash of its state in hexadecimal digits; empty if it has sent none.</param>
/// <param name="Remark">Whom it differs from, or why it was not compared; empty if it is equal.</param>
public sealed record ComparedReplica(ServerId Server, ReplicaState State, string Digest, string Remark);
