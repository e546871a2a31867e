using System.Runtime.CompilerServices;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Cluster;

// Reads with options, transactions and history.
internal sealed partial class RaftCommands
{
    public Task<KeyEntry?> GetAsync(ReadOnlyMemory<byte> key, long revision, CancellationToken stop) =>
        MapErrorsAsync(async () =>
        {
            var entry = revision == 0
                ? await _store.GetAsync(key, _timeout, stop)
                : (await _store.RangeAsync(new RangeQuery(key) { Revision = revision }, _timeout, stop)).Entry;
            return entry is null ? null : KeyEntry.Of(entry);
        });

    public async IAsyncEnumerable<KeyEntry> ListAsync(
        RangeQuery query, int limit, [EnumeratorCancellation] CancellationToken stop)
    {
        await using var entries = _store.ListAsync(query, limit, _timeout, stop).GetAsyncEnumerator(stop);
        while (await MapErrorsAsync(async () => await entries.MoveNextAsync())) yield return KeyEntry.Of(entries.Current);
    }

    public Task<long> CountAsync(RangeQuery query, CancellationToken stop) =>
        MapErrorsAsync(async () => (await _store.RangeAsync(query, _timeout, stop)).Count);

    public Task<TransactionResult> TransactAsync(Transaction transaction, CancellationToken stop) =>
        MapErrorsAsync(() => _store.TransactAsync(transaction, _timeout, stop));

    public Task<long> CompactAsync(long? revision, CancellationToken stop) =>
        MapErrorsAsync(async () =>
        {
            var through = revision ?? (await _store.StatusAsync(_timeout, stop)).Revision;
            await _store.CompactAsync(through, _timeout, stop);
            return through;
        });
}
