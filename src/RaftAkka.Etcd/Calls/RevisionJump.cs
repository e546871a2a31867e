using System.Buffers.Binary;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Etcd.Calls;

/// <summary>
/// The revision to which a restore or a recovery has advanced the store. That revision has no changes, so a
/// watch can start there, although the store's history starts after it. A snapshot cannot distinguish it from
/// a revision whose changes were dropped, so the endpoints replicate it as a record.
/// </summary>
internal sealed class RevisionJump(Backend backend, LocalGroup server)
{
    private const string RecordName = "jump";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private long Applied => (server.Machine as KeyValueMachine)?.State.SkippedTo ?? 0;

    private long Revision => Math.Max(Applied, Read(backend.Records.Current.Find(RecordName)?.Value));

    /// <summary>The revision from which the history serves a watch that starts at the given one.</summary>
    public long FirstChangeFrom(long start) => start == Revision ? start + 1 : start;

    /// <summary>The revision to report to a compacted watch, given the history's first revision.</summary>
    public long Readable(long first) =>
        first == Revision + 1 && first > backend.Member.Revision ? first - 1 : first;

    /// <summary>
    /// Writes the record if the local server has applied a jump. Once is enough, because a restore or a
    /// recovery always restarts the server.
    /// </summary>
    public async Task ReplicateAsync()
    {
        await backend.Opened;
        for (; ; await Task.Delay(RetryDelay, backend.Stopping))
        {
            var attempt = RecordAsync(backend.Stopping);
            await attempt.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (attempt.IsCompletedSuccessfully) return;
        }
    }

    private static long Read(byte[]? record) =>
        BinaryPrimitives.TryReadInt64LittleEndian(record, out var revision) ? revision : 0;

    private async Task RecordAsync(CancellationToken stop)
    {
        await backend.Member.QueryAsync(Request.Status(), ReadConsistency.Linearizable, timeout: null, stop);
        if (Applied is not (> 0 and var revision)) return;

        var record = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(record, revision);
        await backend.Records.ChangeAsync(RecordName, old => Read(old) < revision ? record : old, stop);
    }
}
