using RaftAkka.Client;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>Holds back the journal's replies while their process is paused.</summary>
internal sealed class PausableJournal(IRaftClient journal, PausableClock clock) : IRaftClient
{
    /// <summary>How often a pause has come between a claim and its notices.</summary>
    public int InterruptedClaims { get; private set; }

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken) =>
        HoldAsync(command, journal.ExecuteAsync(command, timeout, cancellationToken));

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout,
        CancellationToken cancellationToken) =>
        HoldAsync(query, journal.QueryAsync(query, consistency, timeout, cancellationToken));

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken) =>
        HoldAsync(query, journal.LongPollAsync(query, consistency, cancellationToken));

    private async Task<ReadOnlyMemory<byte>> HoldAsync(
        ReadOnlyMemory<byte> request, Task<ReadOnlyMemory<byte>> call)
    {
        var reply = await call.ConfigureAwait(false);
        if (clock.IsPaused && RequestDecoder.Decode(request) is ClaimReminders or ReadClaimed)
            InterruptedClaims++;

        var resumed = new TaskCompletionSource();
        clock.Run(resumed.SetResult);
        await resumed.Task.ConfigureAwait(false);
        return reply;
    }
}
