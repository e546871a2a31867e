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
        await RenewalsEndAsync();
    }

    [Fact]
    public async Task A_closed_connection_ends_the_renewals_and_leaves_the_rest_of_the_lease()
    {
        var etcd = _cluster.Connect();
        await etcd.Elections.CampaignAsync(new() { Name = Bytes("vote") });
        await etcd.Locks.LockAsync(new() { Name = Bytes("leased"), Lease = await etcd.GrantAsync() });
        Assert.Equal(1, _cluster.FirstEndpoint.RenewedLeases);

        etcd.Dispose();

        await RenewalsEndAsync();
        Assert.Equal(1, await _cluster.Connect().CountAsync("vote/"));
    }

    private async Task<TimeSpan> RemainingAsync(long lease) =>
        (await _cluster.Native.GetLeaseAsync(new LeaseId(lease)))!.Lease.Remaining;

    private Task<int> RenewalsEndAsync() => Within.Eventually(
        "no lease is renewed", () => Task.FromResult(_cluster.FirstEndpoint.RenewedLeases), all => all == 0);
}
