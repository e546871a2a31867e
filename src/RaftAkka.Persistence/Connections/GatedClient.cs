using RaftAkka.Client;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Connections;

/// <summary>A client whose commands first pass the node's <see cref="MembershipGate"/>.</summary>
internal sealed class GatedClient(IRaftClient raft, MembershipGate gate, TimeSpan gateTimeout) : IRaftClient
{
    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        return gate.IsOpen ? raft.ExecuteAsync(command, timeout, cancellationToken) : WaitAndExecuteAsync();

        async Task<ReadOnlyMemory<byte>> WaitAndExecuteAsync()
        {
            await gate.PassAsync(timeout ?? gateTimeout, cancellationToken).ConfigureAwait(false);
            return await raft.ExecuteAsync(command, timeout, cancellationToken).ConfigureAwait(false);
        }
    }

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        raft.QueryAsync(query, consistency, timeout, cancellationToken);

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) =>
        raft.LongPollAsync(query, consistency, cancellationToken);
}
