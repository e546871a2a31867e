using Akka.Actor;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Machine;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Messages;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosting.Systems;

/// <summary>Asks the server in this process what only it can answer.</summary>
/// <param name="server">Its actor.</param>
internal sealed class LocalServer(ICanTell server) : ILeadershipProof
{
    /// <summary>
    /// Waits until this server has applied everything that the cluster had committed before the call.
    /// </summary>
    /// <returns>Null, or why that is not so.</returns>
    public async Task<string?> CatchUpAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        await AskAsync(ValidatedQueries.Barrier, timeout, cancellationToken).ConfigureAwait(false) switch
        {
            // A learner can have all entries before it votes, and a rolling restart must wait for its vote.
            QueriesAnswered => await AskAsync(new AskHealingStep(), timeout, cancellationToken).ConfigureAwait(false)
                is HealingStep.None ? null : "it has not finished healing",
            ProposalRefused { Reason: RefusalReason.NotLeader } => "it knows no leader",
            ProposalRefused refused => $"it is busy: {refused.Facts}",
            _ => "it has not applied everything that is committed, or has no contact with the leader",
        };

    /// <summary>The problems in the server's status; none if it does not answer.</summary>
    public async Task<string[]> ProblemsAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        [.. (await AskProblemsAsync(timeout, cancellationToken).ConfigureAwait(false) ?? []).Select(one => one.Text)];

    /// <summary>The problems of its backups; none if it does not answer.</summary>
    public async Task<string[]> BackupProblemsAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        [.. (await AskProblemsAsync(timeout, cancellationToken).ConfigureAwait(false) ?? [])
            .Where(one => one.Code == ProblemCode.Backup).Select(one => one.Text)];

    /// <summary>Whether it has a problem besides those of its followers, or does not answer.</summary>
    public async Task<bool> HasOwnProblemAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        (await AskProblemsAsync(timeout, cancellationToken).ConfigureAwait(false))
            ?.Any(one => one.Severity > ProblemSeverity.Notice) ?? true;

    /// <inheritdoc/>
    public async Task<long?> ClaimAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var claim = new Propose(0, EntryKind.NoOp, ReadOnlyMemory<byte>.Empty);
        return await AskAsync(claim, timeout, cancellationToken).ConfigureAwait(false) is ProposalApplied applied
            ? await AskAsync(new AskToken(applied.Index), timeout, cancellationToken).ConfigureAwait(false) as long?
            : null;
    }

    /// <inheritdoc/>
    public async Task<bool> ConfirmAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        await AskAsync(ConfirmLeadership.Instance, timeout, cancellationToken).ConfigureAwait(false) is LeadershipConfirmed;

    private async Task<Problem[]?> AskProblemsAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        await AskAsync(new AskProblems(), timeout, cancellationToken).ConfigureAwait(false) as Problem[];

    // Null without an answer: the server has stopped or hangs, or the caller does not wait.
    private async Task<object?> AskAsync(object question, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await server.Ask<object>(question, timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is AskTimeoutException or OperationCanceledException)
        {
            return null;
        }
    }
}
