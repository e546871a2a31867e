using Akka.Actor;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Machine;
using RaftAkka.Protocol.Entries;
using RaftAkka.Server.Messages;

namespace RaftAkka.Hosting.Systems;

/// <summary>Asks the server in this process whether it leads.</summary>
/// <param name="server">Its actor.</param>
internal sealed class LocalServer(ICanTell server) : ILeadershipProof
{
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
