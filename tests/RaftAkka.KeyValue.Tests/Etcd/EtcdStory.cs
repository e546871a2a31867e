using RaftAkka.KeyValue.Etcd;

namespace RaftAkka.KeyValue.Tests.Etcd;

/// <summary>A store in this process that is open for clients of etcd.</summary>
public abstract class EtcdStory
{
    private protected const ReadConsistency Reads = ReadConsistency.Linearizable;

    private protected EtcdStory()
    {
        Client = new StoreClient(Store);
        Etcd = new EtcdStore(Client);
        Assert.True(Etcd.OpenAsync(default).IsCompletedSuccessfully);
    }

    private protected Store Store { get; } = new();

    private protected StoreClient Client { get; }

    private protected EtcdStore Etcd { get; }

    private protected static RangeQuery All => new(KeyRange.All) { Limit = int.MaxValue };

    private protected static string Text(int length) => new('v', length);

    private protected static Operation.PutOperation Put(
        string key, string value = "", LeaseId lease = default) =>
        new(Store.Bytes(key), Store.Bytes(value), lease);

    private protected static string KeysOf(IEnumerable<KeyValueEntry> entries) =>
        string.Join(' ', entries.Select(entry => entry.KeyText));

    private protected static async Task<EtcdStoreException> FailsAsync(EtcdError expected, Task call)
    {
        var failure = await Assert.ThrowsAsync<EtcdStoreException>(() => call);
        Assert.Equal(expected, failure.Error);
        return failure;
    }

    private protected Task<RangeResult> RangeAsync(RangeQuery query) =>
        Etcd.RangeAsync(query, Reads, default);

    private protected Task<TransactionResult> RunAsync(params Operation[] operations) =>
        Etcd.TransactAsync(new Transaction { Then = operations }, Reads, default);

    private protected async Task<RevisionChanges> FirstAsync(WatchQuery query, bool isRunning = false)
    {
        var changes = new Queue<KeyValueChange>();
        await Etcd.ReadChangesAsync(query, isRunning, changes, _ => true, default);
        var first = changes.Peek().Revision;
        return new RevisionChanges(first, [.. changes.TakeWhile(change => change.Revision == first)]);
    }
}
