using RaftAkka.Client;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Tests.Machine;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>
/// Counts the writes of decisions, and can hold them, lose their replies, or change their time.
/// </summary>
internal sealed class JournalLink(DirectJournal journal, TimeProvider clock) : IRaftClient
{
    /// <summary>The number of decisions in each write.</summary>
    public List<int> Writes { get; } = [];

    public Task Hold { get; set; } = Task.CompletedTask;

    public bool LosesNextReply { get; set; }

    public TimeSpan LeaderAhead { get; set; }

    public async Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        if (RequestDecoder.Decode(command) is not StoreDecisions write)
            return journal.Apply(command.ToArray());

        Writes.Add(StoredDecision.ReadAll(write.Decisions).Count);
        await Hold;
        journal.Now = clock.GetUtcNow() + LeaderAhead;
        var reply = await journal.ExecuteAsync(command, timeout, cancellationToken);
        if (!LosesNextReply) return reply;

        LosesNextReply = false;
        throw new OutcomeUnknownException("The reply is lost.");
    }

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        journal.QueryAsync(query, consistency, timeout, cancellationToken);

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) => throw new NotSupportedException();
}
