using Akka.Actor;
using RaftAkka.Hosts;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Messages;
using RaftAkka.Telemetry;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Health;

/// <summary>
/// The health of one group's server in this process, however it is hosted. A problem that prevents readiness
/// has a clause as its text, such as "it knows no leader"; <see cref="About"/> makes a sentence of it.
/// </summary>
/// <param name="host">The server's host.</param>
/// <param name="group">The server's group.</param>
internal sealed class GroupHealth(RaftHost host, GroupName group)
{
    /// <summary>Long enough for an election, and short enough for the caller of a health check.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>For a health check that also makes other requests. A probe usually waits for a
    /// second.</summary>
    public static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(300);

    private static readonly ProblemCode Down = new("down");
    private static readonly ProblemCode Behind = new("behind");

    private readonly ActorSelection _server = host.System.ActorSelection($"/user/{group}/server");

    /// <summary>The name that distinguishes this server from the node's other servers in a report.</summary>
    public required string Name { get; init; }

    /// <summary>Tells why the server has failed; null if it has not.</summary>
    public required Func<Exception?> Failure { get; init; }

    /// <summary>Tells whether the application has stopped the server.</summary>
    public required Func<bool> IsStopped { get; init; }

    /// <summary>Rewrites problem texts, for example so that their advice refers to another tool.</summary>
    public Func<string, string> Reword { get; set; } = text => text;

    /// <summary>Why the server does not run; null if it does.</summary>
    public Problem? Outage =>
        Failure() is { } failure
            ? new(Down, ProblemSeverity.Failed, Reword($"it has failed: {failure.Message}"))
        : IsStopped() ? Down.NotReady("the application has stopped it")
        : null;

    /// <summary>Adds the server's name to a problem, unless all servers of a node share the
    /// problem.</summary>
    public static Problem About(string name, Problem problem) =>
        problem.Severity >= ProblemSeverity.NotReady
            ? problem with { Text = $"{name} is not ready: {problem.Text.TrimEnd('.')}." }
        : problem.Code == ProblemCode.Certificate || problem.Code == ProblemCode.Backup ? problem
        : problem with { Text = $"{name}: {problem.Text}" };

    /// <summary>Finds out whether the server is ready, and all its problems.</summary>
    public Task<ProblemReport> ReportAsync(CancellationToken stop) =>
        ReportAsync(token => CatchUpAsync(Timeout, token), Timeout, stop);

    /// <inheritdoc cref="ReportAsync(CancellationToken)"/>
    /// <param name="catchUp">Says why the running server is not ready; null if it is.</param>
    /// <param name="timeout">How long to wait for the server's other problems.</param>
    /// <param name="stop">Ends the waits.</param>
    public async Task<ProblemReport> ReportAsync(
        Func<CancellationToken, Task<string?>> catchUp, TimeSpan timeout, CancellationToken stop)
    {
        var obstacle = Outage
            ?? (await catchUp(stop).ConfigureAwait(false) is { } reason ? Behind.NotReady(reason) : null);
        var warnings = await WarningsAsync(timeout, stop).ConfigureAwait(false);
        return new ProblemReport(obstacle is null ? warnings : [obstacle, .. warnings]);
    }

    /// <summary>
    /// The report for a process that only runs this server. Readiness routes new clients to the server, so a
    /// certificate that would fail their connections makes it not ready. An application does not need those
    /// connections to serve requests.
    /// </summary>
    public async Task<ProblemReport> ReportForClientsAsync(CancellationToken stop) =>
        ForClients(await ReportAsync(stop).ConfigureAwait(false), host.Certificates);

    /// <inheritdoc cref="ReportForClientsAsync"/>
    public static ProblemReport ForClients(ProblemReport report, SystemCertificates certificates) =>
        certificates.Fault is { } fault
            ? new ProblemReport(report.Problems.Except([ProblemCode.Certificate.Degraded(fault)])
                .Prepend(ProblemCode.Certificate.NotReady(fault)))
            : report;

    /// <summary>
    /// The problems that do not prevent readiness: those of the host, such as its certificates, and the
    /// server's own. A server that does not answer has only the former.
    /// </summary>
    public async Task<Problem[]> WarningsAsync(TimeSpan timeout, CancellationToken stop)
    {
        var answer = Outage is null
            ? await AskAsync(new AskProblems(), timeout, stop).ConfigureAwait(false)
            : null;
        var problems = host.ProblemsOf(group.Value).Concat(answer as Problem[] ?? []);
        return [.. problems.Select(problem => problem with { Text = Reword(problem.Text) })];
    }

    /// <summary>
    /// Waits until the server has applied everything that the cluster had committed before the call.
    /// </summary>
    /// <returns>Null on success; otherwise why the server has not caught up.</returns>
    public async Task<string?> CatchUpAsync(TimeSpan timeout, CancellationToken stop) =>
        await AskAsync(ValidatedQueries.Barrier, timeout, stop).ConfigureAwait(false) switch
        {
            // A learner can have all entries before it votes, and a rolling restart must wait for its vote.
            QueriesAnswered => await AskAsync(new AskHealingStep(), timeout, stop).ConfigureAwait(false)
                is HealingStep.None ? null : "it has not finished healing",
            ProposalRefused { Reason: RefusalReason.NotLeader } => "it knows no leader",
            ProposalRefused refused => $"it is busy: {refused.Facts}",
            _ => "it has not applied everything that is committed, or has no contact with the leader",
        };

    /// <summary>Whether the server reports that its log has entries, including restored ones.</summary>
    public async Task<bool> HasEntriesAsync(ClusterId cluster) =>
        await AskAsync(new AskStatus(cluster, group), Timeout, default).ConfigureAwait(false)
            is ServerStatus { LastIndex.Value: > 0 };

    // Returns null if no reply arrives: the server has stopped or hangs, or the caller has cancelled.
    private async Task<object?> AskAsync(object question, TimeSpan timeout, CancellationToken stop)
    {
        try
        {
            return await _server.Ask<object>(question, timeout, stop).ConfigureAwait(false);
        }
        catch (Exception e) when (e is AskTimeoutException or OperationCanceledException)
        {
            return null;
        }
    }
}
