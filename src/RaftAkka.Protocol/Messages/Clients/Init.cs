namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>
/// Tells a server to found the cluster with all servers that it finds. Sent to its <c>sessions</c> actor
/// again and again, until the <see cref="InitAnswer"/> is final.
/// </summary>
internal sealed record InitCluster(ClusterId Cluster, GroupName Group) : IClusterRequest;

/// <summary>How the founding of a cluster stands. The numbers are part of the wire format.</summary>
internal enum InitOutcome
{
    /// <summary>The server cannot found a cluster. Also stands for the numbers of later releases.</summary>
    Refused = 0,

    /// <summary>Not all servers have answered yet.</summary>
    Waiting = 1,

    /// <summary>The first election is running.</summary>
    Founding = 2,

    /// <summary>A cluster exists.</summary>
    Exists = 3,
}

/// <summary>The answer to <see cref="InitCluster"/>, with its facts for the operator.</summary>
internal sealed record InitAnswer(ServerId Server, InitOutcome Outcome, string Facts) : IClientReply;
