using System.Text;
using Google.Protobuf;
using RaftAkka.Access;
using RaftAkka.Etcd.Calls;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Etcd;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Etcd.Services;

/// <summary>
/// The wait queue of a lock or an election, with the keys that etcd's own clients use: <c>NAME/LEASE</c>.
/// The key that was created first is the owner.
/// </summary>
internal sealed class LockLine(ByteString name, EndpointCall call)
{
    private readonly byte[] _prefix = [.. name.Span, (byte)'/'];

    public KeyRange Keys => KeyRange.Prefix(_prefix);

    private RangeQuery Oldest => new(Keys) { SortBy = RangeSort.CreateRevision, Limit = 1 };

    public static Condition CreatedAt(ReadOnlyMemory<byte> key, long revision) =>
        Condition.Compare(KeyRange.Key(key), ConditionTarget.CreateRevision, Comparison.Equal, revision);

    /// <summary>Reads the first key in the queue.</summary>
    /// <param name="holder">The call, or a part of it, that is charged for the response's memory.</param>
    /// <param name="stop">Ends the wait.</param>
    public Task<RangeResult> OwnerAsync(EndpointCall holder, CancellationToken stop) =>
        holder.Store.RangeAsync(Oldest, ReadConsistency.Linearizable, stop);

    /// <summary>Joins the queue, or keeps the lease's place in it, and waits until it is first.</summary>
    /// <param name="lease">The lease; 0 for a new one, which lasts while the connection does.</param>
    /// <param name="value">The value of the key.</param>
    /// <param name="stop">Ends the wait, and leaves the queue.</param>
    /// <returns>The caller's key, or null if it was deleted meanwhile; and the store's revision.</returns>
    public async Task<(KeyValueEntry? Own, long Revision)> AcquireAsync(
        long lease, ByteString value, CancellationToken stop)
    {
        var lacksLease = lease == 0;
        if (lacksLease)
            lease = (await call.Store.GrantAsync(LeaseId.None, ConnectionLeases.TimeToLive, stop)).Id.Value;
        byte[] key = [.. _prefix, .. Encoding.ASCII.GetBytes(Hexadecimal(lease))];
        var (put, get) = (Operation.Put(key, value.Memory, new LeaseId(lease)), Operation.Get(key));
        var join = new Transaction
        {
            If = [Condition.HasValue(key, value.Memory)],
            Then = [get, Operation.Range(Oldest)],
            Else = [put, get, Operation.Range(Oldest)],
        };

        // Not cancellable: if the put were cancelled too late, its key would stay in the queue.
        var joined =
            await call.Store.TransactAsync(join, ReadConsistency.Linearizable, CancellationToken.None);
        var own = ((RangeResult)joined.Results[^2]).Entry!;
        var isFirst = ((RangeResult)joined.Results[^1]).Entry!.CreateRevision == own.CreateRevision;

        // Renew and clean up with the endpoint's rights, because the caller may lose its own.
        var store = new EtcdStore(call.Backend.Client) { LeasePrefix = call.Store.LeasePrefix };
        using var failed = new CancellationTokenSource();
        if (lacksLease)
            _ = call.Backend.Leases.KeepAsync(store, own.Lease, call.Caller.Origin.Closed, failed.Token);

        try
        {
            using var need = isFirst ? null : call.Caller.Lasting?.Need(
                rights => rights.Permit(Roles.Command, Request.Transact(join, Dialect.Etcd)));
            var acquired = isFirst ? (own, joined.Revision) : await WaitAsync(own, stop);

            // Leave the queue if the caller has cancelled: without its key or lease, it could never unlock.
            if (lacksLease) stop.ThrowIfCancellationRequested();
            return acquired;
        }
        catch (Exception) when (!call.Backend.Stopping.IsCancellationRequested)
        {
            // Stop renewing first. Without a leader, the delete fails too, and the key must then expire.
            await failed.CancelAsync();
            var leave =
                new Transaction { If = [CreatedAt(key, own.CreateRevision)], Then = [Operation.Delete(key)] };
            await store.TransactAsync(leave, ReadConsistency.Linearizable, CancellationToken.None);
            throw;
        }
    }

    /// <summary>Watches the changes after the revision of a linearizable read.</summary>
    public static LocalWatch Watch(WatchQuery query, long after, EndpointCall call)
    {
        call.Backend.Member.Floor.Raise(after);   // A feed that starts now begins there.
        return new LocalWatch(call, query with { From = after + 1 });
    }

    /// <summary>Waits for a change after a revision, or until that revision is compacted.</summary>
    public async Task WaitForChangeAsync(KeyRange keys, ChangeKind only, long after, CancellationToken stop)
    {
        using var part = call.Part();
        using var watch = Watch(new WatchQuery(keys) { Only = only }, after, part);
        try
        {
            await watch.NextAsync(stop);
        }
        catch (EtcdStoreException lost) when (lost.Error == EtcdError.Compacted)
        {
            // The caller reads the current state next.
        }
    }

    // Formats like Go: a negative id has a minus sign instead of the two's complement.
    private static string Hexadecimal(long lease) =>
        lease < 0 ? $"-{unchecked(-lease):x}" : $"{lease:x}";

    private async Task<(KeyValueEntry? Own, long Revision)> WaitAsync(
        KeyValueEntry own, CancellationToken stop)
    {
        var ahead =
            Oldest with { Descending = true, KeysOnly = true, MaxCreateRevision = own.CreateRevision - 1 };
        var look = new Transaction
        {
            If = [CreatedAt(own.Key, own.CreateRevision)],
            Then = [Operation.Range(ahead)],
        };
        while (true)
        {
            using var part = call.Part();
            var found = await part.Store.TransactAsync(look, ReadConsistency.Linearizable, stop);
            if (!found.Succeeded) return (null, found.Revision);
            if (((RangeResult)found.Results[0]).Entry is not { } previous) return (own, found.Revision);

            await WaitForChangeAsync(previous.Key, ChangeKind.Delete, found.Revision, stop);
        }
    }
}
