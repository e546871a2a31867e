using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>How the conditional write of a round has ended.</summary>
internal closed record WriteResult
{
    /// <summary>The journal has stored all decisions.</summary>
    public sealed record Written : WriteResult;

    /// <summary>
    /// Nothing is stored, because the round has read stale data: the state has changed, a key is used, or a
    /// message is no longer pending.
    /// </summary>
    public sealed record Conflict : WriteResult;

    /// <summary>Nothing is stored, because the journal forbids at least one of the decisions.</summary>
    public sealed record Rejected(Outcome Failure) : WriteResult;

    /// <summary>
    /// The write has failed or its outcome is unknown, for a reason that all decisions share.
    /// </summary>
    public sealed record Unsuccessful(Outcome Failure) : WriteResult;
}
