using System.Diagnostics.CodeAnalysis;
using System.Text;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Recipes;

/// <summary>
/// A work queue, first in, first out. An item stays in the store until a consumer completes it. If the consumer dies or gives up, the
/// next one gets the item. One key, <c>NAME#queue/spare</c>, remains in the store: it can be deleted while the queue is empty.
/// </summary>
[SuppressMessage("Naming", "CA1711", Justification = "It is a queue, though not a collection of .NET.")]
public sealed class DistributedQueue
{
    private const int PageEntries = 64;

    private readonly RecipeStore _store;
    private readonly string _prefix;
    private readonly string _items;
    private readonly string _taken;

    // Reserves the room for one consumer's key. Otherwise, producers could fill the store, and nobody could take an item to make room.
    private readonly string _spare;

    internal DistributedQueue(RecipeStore store, string prefix) =>
        (_store, _prefix, _items, _taken, _spare) = (store, prefix, $"{prefix}items/", $"{prefix}taken/", $"{prefix}spare");

    /// <summary>Adds an item behind all items whose calls ended before this one began.</summary>
    /// <param name="value">The item, at most as large as a value of the store.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="Client.OutcomeUnknownException">The item may have been added. Another call could add it twice.</exception>
    /// <exception cref="Client.RaftClientException">The item was not added.</exception>
    /// <exception cref="KeyValueRefusedException">The store is full.</exception>
    public async Task EnqueueAsync(ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default)
    {
        // The store's revision orders the keys, so producers do not compete for a counter, and consumers need no sort.
        var now = await _store.Client.RangeAsync(new RangeQuery(_items), cancellationToken: cancellationToken).ConfigureAwait(false);
        var id = $"{now.Revision:x16}-{Guid.NewGuid():N}";
        var padding = new string('.', _taken.Length + id.Length - _spare.Length);
        var put = Operation.Put(Encoding.UTF8.GetBytes(_items + id), value);
        var reserve = Operation.Run(new Transaction { If = [Condition.Absent(_spare)], Then = [Operation.Put(_spare, padding)] });
        await _store.Client.TransactAsync(new Transaction { Then = [put, reserve] }, cancellationToken: cancellationToken)
            .ConfigureAwait(false);
    }

    /// <inheritdoc cref="EnqueueAsync(ReadOnlyMemory{byte}, CancellationToken)"/>
    public Task EnqueueAsync(string value, CancellationToken cancellationToken = default) =>
        EnqueueAsync(Encoding.UTF8.GetBytes(value), cancellationToken);

    /// <summary>Takes the oldest item that no other consumer has. Waits for one without a time limit.</summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="HoldLostException">The caller's lease was revoked, or the coordinator disposed.</exception>
    /// <exception cref="Client.RaftClientException">The cluster refused, or did not answer the first request in time.</exception>
    /// <exception cref="KeyValueRefusedException">The store is full, and the room for one consumer is in use. Try again later.</exception>
    public Task<QueueItem> TakeAsync(CancellationToken cancellationToken = default) =>
        new Contender(_store, _prefix, AfterOutage.StartAgain)
            .RunAsync(waiter => WaitForItemAsync(waiter.Lease, waiter.Stop), cancellationToken);

    private async Task<QueueItem> WaitForItemAsync(KeptLease lease, CancellationToken stop)
    {
        using var turn = _store.Turns.Join(_prefix);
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

            await turn.WaitAsync(() => _store.WaitForChangeAsync(KeyRange.Prefix(_prefix), scanStart, only: null, stop), stop)
                .ConfigureAwait(false);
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
        var result = await RunWithSpareRoomAsync(take, stop).ConfigureAwait(false);
        if (!result.Succeeded) return null;

        // A read of its own, because the servers keep the results of commands in memory.
        var entry = await _store.Client.GetAsync(itemKey, cancellationToken: stop).ConfigureAwait(false);
        return entry is null ? null : new QueueItem(_store, entry, new Hold(lease, takenKey, result.Revision));
    }

    private async Task<TransactionResult> RunWithSpareRoomAsync(Transaction take, CancellationToken stop)
    {
        try
        {
            return await _store.Client.TransactAsync(take, cancellationToken: stop).ConfigureAwait(false);
        }
        catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.StoreFull)
        {
            await _store.Client.DeleteAsync(_spare, cancellationToken: stop).ConfigureAwait(false);
            return await _store.Client.TransactAsync(take, cancellationToken: stop).ConfigureAwait(false);
        }
    }
}
