using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosting.Health;

/// <summary>The health of a server or a node. All health checks and routes only format this.</summary>
internal sealed class ProblemReport(IEnumerable<Problem> problems)
{
    /// <summary>The worst come first. Servers that share a certificate or a target name it once.</summary>
    public IReadOnlyList<Problem> Problems { get; } =
        [.. problems.Distinct().OrderByDescending(problem => problem.Severity)];

    public bool IsReady => Severity <= ProblemSeverity.Degraded;

    public bool IsDegraded => Severity == ProblemSeverity.Degraded;

    public IEnumerable<string> Texts => Problems.Select(problem => problem.Text);

    private ProblemSeverity Severity => Problems is [var worst, ..] ? worst.Severity : ProblemSeverity.Notice;

    /// <param name="whenReady">The sentence before the problems, if none of them prevents readiness.</param>
    /// <param name="failure">The status otherwise.</param>
    public HealthCheckResult ToResult(string whenReady, HealthStatus failure = HealthStatus.Unhealthy) => new(
        !IsReady ? failure : IsDegraded ? HealthStatus.Degraded : HealthStatus.Healthy,
        string.Join(' ', IsReady ? Texts.Prepend(whenReady) : Texts));
}
