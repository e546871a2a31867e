using System.Runtime.CompilerServices;
using Akka;
using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.Client;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Actors;

/// <summary>The client actor of the key-value store. Its children run the watches.</summary>
internal sealed class StoreClientActor(IRaftClient connection) : ClientActor(connection)
{
    public static bool OnlyReads(object request) => request switch
    {
        Get or ListKeys or RangeQuery or WatchKeys or GetStoreStatus or LeaseGet or LeaseList => true,
        Transaction transaction => IsValid(transaction) && TransactionRules.OnlyReads(transaction),
        _ => false,
    };

    protected override SupervisorStrategy SupervisorStrategy() =>
        Akka.Actor.SupervisorStrategy.StoppingStrategy;

    protected override bool IsQuery(object request) => OnlyReads(request);

    protected override Task<object?> SendAsync(object request, IRaftClient raft)
    {
        var store = new KeyValueClient(raft);
        if (request is LeaseMessage { LeasePrefix: { } prefix }) store = store.WithLeasePrefix(prefix.Memory);
        return request switch
        {
            Put { Lease.IsNone: true } put => BoxAsync(store.PutAsync(Of(put.Key), Of(put.Value))),
            Put put => BoxAsync(store.PutAsync(Of(put.Key), Of(put.Value), put.Lease)),
            Get get => GetAsync(get.Key, store.GetAsync(Of(get.Key))),
            Delete delete => BoxAsync(store.DeleteAsync(Of(delete.Key))),
            CompareAndSwap swap => BoxAsync(swap.ExpectedModRevision is { } revision
                ? store.CompareAndSwapAsync(Of(swap.Key), revision, Of(swap.Value))
                : store.CompareAndSwapAsync(Of(swap.Key), swap.Expected?.Memory.ToArray(), Of(swap.Value))),
            ListKeys list =>
                BoxAsync(store.ListPageAsync(Of(list.Prefix), list.From?.Memory ?? default, list.Limit)),
            RangeQuery range => BoxAsync(store.RangeAsync(range)),
            Transaction transaction => BoxAsync(store.TransactAsync(transaction)),
            WatchKeys watch => StartWatchAsync(store, watch),
            LeaseGrant grant => BoxAsync(store.GrantLeaseAsync(grant.TimeToLive, grant.Id)),
            LeaseRenew renew => BoxAsync(store.RenewLeasesAsync(renew.Leases)),
            LeaseRevoke revoke => BoxAsync(store.RevokeLeaseAsync(revoke.Lease)),
            LeaseGet get => BoxAsync(store.GetLeaseAsync(get.Lease, get.AfterKey?.Memory ?? default)),
            LeaseList list => BoxAsync(store.ListLeasesPageAsync(list.After)),
            CompactStore compact => BoxAsync(store.CompactAsync(compact.Revision)),
            ConfigureStore configure => DoneAsync(store.ConfigureAsync(configure.Settings)),
            GetStoreStatus => BoxAsync(store.StatusAsync()),
            _ => throw new ArgumentException(
                $"This actor takes a Transaction, a RangeQuery, or a request of {typeof(Put).Namespace}."),
        };
    }

    // Only now, so that no change arrives before the reply.
    protected override void OnReplied(object? result)
    {
        if (result is WatchStarted started) started.Watch.Tell(started, Self);
    }

    // The query finds the current revision, so that the watch sees every command after this request.
    private async Task<object?> StartWatchAsync(KeyValueClient store, WatchKeys request)
    {
        ArgumentNullException.ThrowIfNull(request.Subscriber);
        var polls = new KeyValueClient(Raft);
        _ = polls.WatchAsync(request.Query);   // Checks the query, and sends nothing.
        var props = Props.Create(() => new WatchActor(polls, request)).WithDeploy(Deploy.Local);
        var watch = Context.ActorOf(props);
        try
        {
            var count = new RangeQuery(request.Query.Keys) { CountOnly = true };
            var current = await store.RangeAsync(count).ConfigureAwait(false);
            return new WatchStarted(
                watch, request.Query.From > 0 ? request.Query.From : current.Revision + 1);
        }
        catch (Exception e)
        {
            watch.Tell(new WatchEnded(e), ActorRefs.NoSender);
            throw;
        }
    }

    private static async Task<object?> GetAsync(Bytes key, Task<KeyValueEntry?> call) =>
        await call.ConfigureAwait(false) is { } entry
            ? new GetResult(key, entry.Value, entry.KeyVersion)
            : new GetResult(key, null);

    private static async Task<object?> DoneAsync(Task call)
    {
        await call.ConfigureAwait(false);
        return Done.Instance;
    }

    private static bool IsValid(Transaction transaction)
    {
        try
        {
            Check.Transaction(transaction);
            return true;
        }
        catch (Exception)
        {
            return false;   // The call repeats the check, and its sender gets the reason.
        }
    }

    private static ReadOnlyMemory<byte> Of(
        Bytes? bytes, [CallerArgumentExpression(nameof(bytes))] string? name = null) =>
        bytes?.Memory ?? throw new ArgumentNullException(name);
}
