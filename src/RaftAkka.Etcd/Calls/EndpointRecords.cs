using Grpc.Core;
using RaftAkka.Client;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Etcd;
using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Etcd.Calls;

/// <summary>An endpoint's copy of the store's <see cref="RecordTable"/>. Thread-safe.</summary>
/// <param name="client">The endpoint's client.</param>
/// <param name="server">The endpoint's own server.</param>
internal sealed class EndpointRecords(RaftClient client, LocalGroup server)
{
    private readonly Lock _gate = new();
    private volatile RecordTable _newest = RecordTable.Empty;
    private Task _fetch = Task.CompletedTask;

    /// <summary>The newest table that the local server has applied, or the leader has sent.</summary>
    public RecordTable Current => Learn((server.Machine as KeyValueMachine)?.State.Records ?? _newest);

    // Serializes changes. Concurrent ones would each hold a copy of the table, and all but one would be
    // retried.
    private SemaphoreSlim Turn { get; } = new(1);

    /// <summary>Reads the table linearizably.</summary>
    public async Task RefreshAsync(CancellationToken stop, TimeSpan? timeout = null)
    {
        var reply = await Queueing.WithinTimeout.RunAsync(
            () => client.QueryAsync(RecordChange.VersionQuery, ReadConsistency.Linearizable, timeout, stop));
        await CatchUpAsync(ReplyReader.Revision(reply) ?? 0, stop);
    }

    /// <summary>
    /// Catches up to a version that the cluster has. If the local server lags, a command fetches the table.
    /// </summary>
    public async Task CatchUpAsync(long version, CancellationToken stop)
    {
        while (Current.Version < version)
        {
            lock (_gate)
                if (_fetch.IsCompleted) _fetch = SendAsync(RecordChange.None, CancellationToken.None);
            await _fetch.WaitAsync(stop);
        }
    }

    /// <summary>
    /// Polls for changes, and updates the records to at least the time of those changes before it returns.
    /// </summary>
    public async Task<ReadOnlyMemory<byte>> PollAsync(byte[] query, Task opened, CancellationToken stop)
    {
        await opened;
        while (true)
        {
            var guarded = Current.Version is > 0 and var version ? new Guard(version).Around(query) : query;
            var reply = await client.LongPollAsync(guarded, ReadConsistency.Stale, stop);
            if (Guard.NewerVersionIn(reply) is { } newer)
            {
                await CatchUpAsync(newer, stop);
                continue;
            }

            // Without a guard, changes that the local server lacks may be newer than the first record, so
            // refresh first.
            var (next, own) = (ReplyReader.NextCursor(reply), (server.Machine as KeyValueMachine)?.Revision);
            if (guarded != query || next.After + Math.Sign(next.Skipped) <= own) return reply;

            var refresh = RefreshAsync(stop);
            await refresh.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (refresh.IsCompletedSuccessfully) return reply;
        }
    }

    /// <summary>Changes a record atomically.</summary>
    /// <param name="name">The record's name.</param>
    /// <param name="change">Maps the old value to the new one, perhaps repeatedly. Null is no record.</param>
    /// <param name="stop">Ends the wait. The change may still be applied.</param>
    public async Task ChangeAsync(string name, Func<byte[]?, byte[]?> change, CancellationToken stop)
    {
        await RefreshAsync(stop);
        await Turn.WaitAsync(stop);
        try
        {
            for (var table = Current; ; table = Current)
            {
                var old = table.Find(name);
                var value = change(old?.Value);
                if (value is null ? old is null : old?.Value.SequenceEqual(value) is true) return;

                if (await SendAsync(new RecordChange(name, old?.Version ?? 0, value), stop)) return;
            }
        }
        finally
        {
            Turn.Release();
        }
    }

    private RecordTable Learn(RecordTable table)
    {
        if (table.Version <= _newest.Version) return _newest;
        lock (_gate) return table.Version > _newest.Version ? _newest = table : _newest;
    }

    private async Task<bool> SendAsync(RecordChange change, CancellationToken stop)
    {
        if (change.Value?.Length > RecordTable.ValueBytesMax) throw Full(change);

        var reply = await Queueing.WithinTimeout.RunAsync(
            () => client.ExecuteAsync(change.Encode(), null, stop));
        if (ReplyReader.Status(reply) == ReplyStatus.ValueOutOfLimits) throw Full(change);

        var (isApplied, table) = RecordChange.ReadReply(EtcdStoreException.ThrowIfRefused(reply, "a record"));
        Learn(table);
        return isApplied;
    }

    private static RpcException Full(RecordChange change) => EtcdErrors.Of(
        StatusCode.ResourceExhausted,
        $"raftakka: the record '{change.Name}' does not fit. Users and roles may take "
        + $"{RecordTable.ValueBytesMax >> 10} KiB, and all records of the endpoints "
        + $"{RecordTable.BytesMax >> 10} KiB. Nothing was changed. Delete some.");
}
