namespace RaftAkka.Telemetry;

/// <summary>What a problem means for the server or node that has it, from the least to the worst.</summary>
internal enum ProblemSeverity
{
    /// <summary>It works well. The problem is another server's, or needs nobody yet.</summary>
    Notice,

    /// <summary>
    /// It still serves. A cause that all copies can share is never worse than this, because a load balancer
    /// would be left without a copy. A lost quorum is the only exception.
    /// </summary>
    Degraded,

    /// <summary>A node that starts is not ready yet. One that has been ready is only degraded.</summary>
    DelaysStart,

    /// <summary>It should get no requests, and a rollout must wait for it.</summary>
    NotReady,

    /// <summary>Only a restart helps.</summary>
    Failed,
}

/// <summary>Something that a status or a health check names.</summary>
/// <param name="Code">Its kind, so that no caller has to match the text.</param>
/// <param name="Severity">What it means for readiness.</param>
/// <param name="Text">What the operator reads.</param>
internal sealed record Problem(ProblemCode Code, ProblemSeverity Severity, string Text);
