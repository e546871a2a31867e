using RaftAkka.Client;
using RaftAkka.Cluster.Tests.Together;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Projections.OnePass;

/// <summary>
/// Tells the history of each command when the first server applies it. The history reads that server's state
/// through this client, whose answers come at once.
/// </summary>
internal sealed class JudgedJournal(Func<JournalHistory> history) : WrappedJournal, IRaftClient
{
    public override ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        var count = new StateBackup(Machine, State).Add('c', 1);
        var request = CommandCheck.Decode(command.Body);
        var result = Machine.Apply(command).ToArray();

        // A simulated disk may fail up to here, and another server then is the first.
        Machine.EndBatch(default);
        if (history().Applied >= count) return result;

        foreach (var invariant in JournalInvariants.BrokenIn(State))
            history().Require(invariant, false, () => "");
        history().OnCommandAsync(request, ReplyCodec.Decode(request, result), new JournalClient(this))
            .GetAwaiter().GetResult();
        return result;
    }

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Task.FromResult(Query(query, State));

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) => throw new NotSupportedException();
}
