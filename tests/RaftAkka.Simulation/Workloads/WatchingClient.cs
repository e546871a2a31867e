using RaftAkka.Client;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.Simulation.Workloads;

/// <summary>Notices the first answer to a watch, which its reader may never see.</summary>
internal sealed class WatchingClient(IRaftClient client) : IRaftClient
{
    /// <summary>Whether a server has accepted the watch. Reset it for each new one.</summary>
    public bool IsRunning { get; set; }

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(command, timeout, cancellationToken);

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        NoticeAsync(client.QueryAsync(query, consistency, timeout, cancellationToken));

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) =>
        NoticeAsync(client.LongPollAsync(query, consistency, cancellationToken));

    private async Task<ReadOnlyMemory<byte>> NoticeAsync(Task<ReadOnlyMemory<byte>> call)
    {
        var reply = await call;
        IsRunning |= ReplyReader.Status(reply) == ReplyStatus.Done;
        return reply;
    }
}
