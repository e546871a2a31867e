using RaftAkka.KeyValue.Data;
using RaftAkka.Testing;
using static RaftAkka.Etcd.Tests.EtcdCaller;

namespace RaftAkka.Etcd.Tests;

/// <summary>Locks and elections whose callers name no lease.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ConnectionLeaseTests : IAsyncLifetime
{
    private readonly EndpointCluster _cluster =
        new(1) { Configure = etcd => etcd.LockRenewalInterval = TimeSpan.FromMilliseconds(50) };

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task The_lease_of_a_lock_is_renewed_until_the_unlock()
    {
        var etcd = _cluster.Connect();
        var held = await etcd.Locks.LockAsync(new() { Name = Bytes("report") });
        var lease = (await etcd.Keys.RangeAsync(new() { Key = held.Key })).Kvs.Single().Lease;
        var later = await etcd.GrantAsync(60);

        // Time only takes from a lease, so without a renewal the second read never finds more.
        await Within.Eventually(
            "the lock outlasts a later lease of the same length",
            async () => await RemainingAsync(later) < await RemainingAsync(lease), outlasts => outlasts);

        await etcd.Locks.UnlockAsync(new() { Key = held.Key });
        await RenewsAsync(_cluster, leases: 0);
    }

    [Fact]
    public async Task A_closed_connection_ends_the_renewals_and_leaves_the_rest_of_the_lease()
    {
        var etcd = _cluster.Connect();
        await etcd.Elections.CampaignAsync(new() { Name = Bytes("vote") });
        await etcd.Locks.LockAsync(new() { Name = Bytes("leased"), Lease = await etcd.GrantAsync() });
        Assert.Equal(1, _cluster.FirstEndpoint.RenewedLeases);

        etcd.Dispose();

        await RenewsAsync(_cluster, leases: 0);
        Assert.Equal(1, await _cluster.Connect().CountAsync("vote/"));
    }

    [Fact]
    public async Task A_waiter_that_fails_and_cannot_leave_the_line_is_not_renewed()
    {
        var cluster = new EndpointCluster(2) { FailsOver = true };
        await cluster.InitializeAsync();
        try
        {
            using var waiting = new CancellationTokenSource();
            var (etcd, name) = (cluster.Connect(), Bytes("report"));
            await etcd.Locks.LockAsync(new() { Name = name, Lease = await etcd.GrantAsync(600) });
            using var waiter = etcd.Locks.LockAsync(new() { Name = name }, cancellationToken: waiting.Token);
            await RenewsAsync(cluster, leases: 1);

            await cluster.StopAsync(1);
            await waiting.CancelAsync();

            await RenewsAsync(cluster, leases: 0);

            // The endpoint's stop would wait for the call, which still tries to leave the line.
            await cluster.StartAsync(1);
        }
        finally
        {
            await cluster.DisposeAsync();
        }
    }

    private static Task<int> RenewsAsync(EndpointCluster cluster, int leases) => Within.Eventually(
        $"{leases} leases are renewed", () => Task.FromResult(cluster.FirstEndpoint.RenewedLeases),
        all => all == leases);

    private async Task<TimeSpan> RemainingAsync(long lease) =>
        (await _cluster.Native.GetLeaseAsync(new LeaseId(lease)))!.Lease.Remaining;
}
