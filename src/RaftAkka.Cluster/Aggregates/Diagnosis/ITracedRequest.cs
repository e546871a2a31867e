using System.Diagnostics;

namespace RaftAkka.Cluster.Aggregates.Diagnosis;

/// <summary>What the span of a step needs to know of a command, a query or a message.</summary>
internal interface ITracedRequest
{
    InputKind Kind { get; }

    /// <summary>The parent of its spans; the default if it has no trace.</summary>
    ActivityContext Trace { get; }
}
