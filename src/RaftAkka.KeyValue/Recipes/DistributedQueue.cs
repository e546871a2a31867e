using System.Diagnostics.CodeAnalysis;
using System.Text;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Recipes;

/// <summary>
/// A work queue, first in, first out. An item stays in the store until a consumer completes it. If the consumer dies or gives up, the
/// next one gets the item.
/// </summary>
[SuppressMessage("Naming", "CA1711", Justification = "It is a queue, though not a collection of .NET.")]
public sealed class DistributedQueue
{
    private const int PageEntries = 64;

    private readonly RecipeStore _store;
    private readonly string _prefix;
    private readonly string _items;
    private readonly string _taken;

    internal DistributedQueue(RecipeStore store, string prefix) =>
        (_store, _prefix, _items, _taken) = (store, prefix, $"{prefix}items/", $"{prefix}taken/");

    /// <summary>Adds an item behind all items whose calls ended before this one began.</summary>
    /// <param name="value">The item, at most as large as a value of the store.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="Client.OutcomeUnknownException">The item may have been added. Another call could add it twice.</exception>
    /// <exception cref="Client.RaftClientException">The item was not added.</exception>
    public async Task EnqueueAsync(ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default)
    {
        // The store's revision orders the keys, so producers do not compete for a counter, and consumers need no sort.
        var now = await _store.Client.RangeAsync(new RangeQuery(_items), cancellationToken: cancellationToken).ConfigureAwait(false);
        var key = Encoding.UTF8.GetBytes($"{_items}{now.Revision:x16}-{Guid.NewGuid():N}");
        await _store.Client.PutAsync(key, value, cancellationToken: cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="EnqueueAsync(ReadOnlyMemory{byte}, CancellationToken)"/>
    public Task EnqueueAsync(string value, CancellationToken cancellationToken = default) =>
        EnqueueAsync(Encoding.UTF8.GetBytes(value), cancellationToken);

    /// <summary>Takes the oldest item that no other consumer has. Waits for one without a time limit.</summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="HoldLostException">The caller's lease has ended while it waited.</exception>
    /// <exception cref="Client.RaftClientException">The cluster did not answer in time, or refused.</exception>
    public Task<QueueItem> TakeAsync(CancellationToken cancellationToken = default) =>
        _store.WithLeaseAsync(_prefix, WaitForItemAsync, cancellationToken);

    private async Task<QueueItem> WaitForItemAsync(KeptLease lease, CancellationToken stop)
    {
        while (true)
        {
            var scanStart = long.MaxValue;
            for (var from = ""; from is not null;)
            {
                var page = await ReadPageAsync(from, stop).ConfigureAwait(false);
                foreach (var id in page.Free)
                    if (await TryTakeAsync(id, lease, stop).ConfigureAwait(false) is { } item) return item;
                (from, scanStart) = (page.Next, Math.Min(scanStart, page.Revision));
            }

            await _store.WaitForChangeAsync(KeyRange.Prefix(_prefix), scanStart, only: null, stop).ConfigureAwait(false);
        }
    }

    private async Task<(IEnumerable<string> Free, string? Next, long Revision)> ReadPageAsync(string from, CancellationToken stop)
    {
        var read = await _store.Client.TransactAsync(new Transaction { Then = [Page(_items), Page(_taken)] }, cancellationToken: stop)
            .ConfigureAwait(false);
        var (items, taken) = ((RangeResult)read.Results[0], (RangeResult)read.Results[1]);
        var ids = items.Entries.Select(entry => entry.KeyText[_items.Length..]).ToList();
        var free = ids.Except(taken.Entries.Select(entry => entry.KeyText[_taken.Length..]));
        return (free, items.HasMore ? ids[^1] + '\0' : null, read.Revision);

        // An id begins with a hexadecimal digit, which sorts before the tilde.
        Operation Page(string prefix) =>
            Operation.Range(new RangeQuery(KeyRange.Between(prefix + from, prefix + '~')) { KeysOnly = true, Limit = PageEntries });
    }

    private async Task<QueueItem?> TryTakeAsync(string id, KeptLease lease, CancellationToken stop)
    {
        var (itemKey, takenKey) = (_items + id, _taken + id);
        var take = new Transaction
        {
            If = [Condition.Exists(itemKey), Condition.Absent(takenKey)], Then = [Operation.Put(takenKey, "", lease.Id)],
        };
        var result = await _store.Client.TransactAsync(take, cancellationToken: stop).ConfigureAwait(false);
        if (!result.Succeeded) return null;

        // A read of its own, because the servers keep the results of commands in memory.
        var entry = await _store.Client.GetAsync(itemKey, cancellationToken: stop).ConfigureAwait(false);
        return entry is null ? null : new QueueItem(_store, entry, new Hold(lease, takenKey, result.Revision));
    }
}
