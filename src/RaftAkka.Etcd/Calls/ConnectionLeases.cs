using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Etcd;

namespace RaftAkka.Etcd.Calls;

/// <summary>
/// Renews the leases that the endpoint grants when a lock or election call specifies no lease. etcd lets such
/// a lease expire, so a second caller can get a lock that the first believes it still holds.
/// </summary>
/// <param name="interval">The time between two renewals.</param>
/// <param name="stopping">Canceled when the endpoint stops.</param>
internal sealed class ConnectionLeases(TimeSpan interval, CancellationToken stopping)
{
    /// <summary>As in etcd.</summary>
    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(60);

    private int _count;

    /// <summary>The number of leases that are being renewed.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>
    /// Renews a lease until it has no key, its connection is closed, or its call has failed. The lease then
    /// expires by itself: a caller such as curl closes its connection after each call, and still needs time
    /// under its lock.
    /// </summary>
    public async Task KeepAsync(
        EtcdStore store, LeaseId lease, CancellationToken closed, CancellationToken failed)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(closed, failed, stopping);
        Interlocked.Increment(ref _count);
        do await Task.Delay(interval, end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!end.IsCancellationRequested && await RenewAsync(store, lease, end.Token));
        Interlocked.Decrement(ref _count);
    }

    // False if the lease is no longer needed.
    private static async Task<bool> RenewAsync(EtcdStore store, LeaseId lease, CancellationToken stop)
    {
        try
        {
            // Renew before reading the lease, because a renewal does not queue behind other calls.
            await store.RenewAsync(lease, stop);
            return (await store.GetLeaseAsync(lease, withKeys: false, stop)).Lease is { Lease.KeyCount: > 0 };
        }
        catch (Exception)
        {
            return true;   // The lease outlasts several failed attempts.
        }
    }
}
