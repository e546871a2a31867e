using RaftAkka.Client;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// An instance's way to the journal. After a crash, it sends no report about messages. Its other calls still
/// end, because a simulated customer waits for them.
/// </summary>
internal sealed class InstanceLine(IRaftClient journal) : IRaftClient
{
    public bool HasCrashed { get; set; }

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken) =>
        HasCrashed && RequestDecoder.Decode(command) is ChangeMessages
            ? new TaskCompletionSource<ReadOnlyMemory<byte>>().Task
            : journal.ExecuteAsync(command, timeout, cancellationToken);

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout,
        CancellationToken cancellationToken) =>
        journal.QueryAsync(query, consistency, timeout, cancellationToken);

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken) =>
        journal.LongPollAsync(query, consistency, cancellationToken);
}
