using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue.Etcd;

/// <summary>Sends the requests to the cluster that one call of an etcd client needs.</summary>
internal readonly record struct EtcdCall(IRaftClient Raft, ReadConsistency Reads, CancellationToken Stop)
{
    public async ValueTask<ReadOnlyMemory<byte>> ExecuteAsync(byte[] command, string name) =>
        EtcdStoreException.ThrowIfRefused(
            await Raft.ExecuteAsync(command, timeout: null, Stop).ConfigureAwait(false), name);

    /// <summary>Sends a command that a busy client or leader must not delay.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ExecuteUrgentlyAsync(byte[] command, string name) =>
        EtcdStoreException.ThrowIfRefused(
            await Raft.ExecuteUrgentlyAsync(command, timeout: null, Stop).ConfigureAwait(false), name);

    public async ValueTask<ReadOnlyMemory<byte>> QueryAsync(byte[] query, string name) =>
        EtcdStoreException.ThrowIfRefused(
            await Raft.QueryAsync(query, Reads, timeout: null, Stop).ConfigureAwait(false), name);

    /// <summary>Reads as much of a range as fits into one answer of the store.</summary>
    public async ValueTask<RangeResult> ReadPageAsync(RangeQuery query)
    {
        const string Name = "a range query";
        var reply = await QueryAsync(Request.ReadRange(query), Name).ConfigureAwait(false);
        return ReplyReader.Range(reply) ?? throw KeyValueClient.NoAnswerTo(Name);
    }
}
