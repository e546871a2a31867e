using Akka.Actor;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Machine;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Messages;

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
        await AskAsync(AskProblems.Instance, timeout, cancellationToken).ConfigureAwait(false) as string[] ?? [];

    /// <summary>The problems of its backups; none if it does not answer.</summary>
    public async Task<string[]> BackupProblemsAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        await AskAsync(new AskBackupProblems(), timeout, cancellationToken).ConfigureAwait(false) as string[] ?? [];

    /// <summary>Whether it has a problem besides those of its followers, or does not answer.</summary>
    public async Task<bool> HasOwnProblemAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        await AskAsync(AskProblems.Own, timeout, cancellationToken).ConfigureAwait(false) is not string[] { Length: 0 };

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
