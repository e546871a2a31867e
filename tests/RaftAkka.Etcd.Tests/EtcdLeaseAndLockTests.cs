using Etcdserverpb;
using RaftAkka.Testing;
using static RaftAkka.Etcd.Tests.EtcdCaller;

namespace RaftAkka.Etcd.Tests;

[Collection(nameof(SharedEndpoint))]
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdLeaseAndLockTests(EndpointCluster cluster)
{
    private readonly EtcdCaller _etcd = cluster.Connect();

    [Fact]
    public async Task A_lease_is_renewed_in_order_and_takes_its_keys_with_it()
    {
        var lease = await _etcd.GrantAsync(60);
        await _etcd.PutAsync("leased/a", lease: lease);
        using var renewals = _etcd.Leases.LeaseKeepAlive();

        foreach (var id in (long[])[lease, 404]) await renewals.RequestStream.WriteAsync(new() { ID = id });

        Assert.Equal(60, (await NextAsync(renewals.ResponseStream)).TTL);
        Assert.True(await NextAsync(renewals.ResponseStream) is { ID: 404, TTL: 0 });
        var found = await _etcd.Leases.LeaseTimeToLiveAsync(new() { ID = lease, Keys = true });
        Assert.Equal((60, Bytes("leased/a")), (found.GrantedTTL, found.Keys.Single()));
        Assert.Contains(new LeaseStatus { ID = lease }, (await _etcd.Leases.LeaseLeasesAsync(new())).Leases);

        await _etcd.Leases.LeaseRevokeAsync(new() { ID = lease });

        Assert.Equal(0, await _etcd.CountAsync("leased/"));
        Assert.Equal(-1, (await _etcd.Leases.LeaseTimeToLiveAsync(new() { ID = lease })).TTL);
    }

    [Fact]
    public async Task The_leases_of_one_endpoint_are_listed_in_the_order_of_their_grants()
    {
        var granted = new List<long>();
        while (granted.Count < 10) granted.Add(await _etcd.GrantAsync());

        var listed = (await _etcd.Leases.LeaseLeasesAsync(new())).Leases.Select(lease => lease.ID);

        Assert.Equal(granted, listed.Where(granted.Contains));
    }

    [Fact]
    public async Task A_time_to_live_has_limits()
    {
        Assert.Equal(2, (await _etcd.Leases.LeaseGrantAsync(new() { TTL = 0 })).TTL);
        Assert.Equal(
            "OutOfRange: etcdserver: too large lease TTL", await ErrorOf(_etcd.GrantAsync(long.MaxValue)));
    }

    [Fact]
    public async Task A_lock_passes_to_the_next_caller_that_still_waits()
    {
        var lease = await _etcd.GrantAsync();
        var held = await _etcd.Locks.LockAsync(new() { Name = Bytes("lock"), Lease = lease });
        using var impatient =
            _etcd.Locks.LockAsync(new() { Name = Bytes("lock"), Lease = await _etcd.GrantAsync() });
        await LineHasAsync("lock/", 2);
        var patient = _etcd.Locks.LockAsync(new() { Name = Bytes("lock") }).ResponseAsync;
        await LineHasAsync("lock/", 3);

        impatient.Dispose();
        await LineHasAsync("lock/", 2);
        Assert.False(patient.IsCompleted);
        await _etcd.Locks.UnlockAsync(new() { Key = held.Key });

        Assert.Equal($"lock/{lease:x}", held.Key.ToStringUtf8());
        Assert.NotEqual(held.Key, (await patient.WaitAsync(Patience.Limit)).Key);
    }

    [Fact]
    public async Task A_caller_whose_lease_ends_while_it_waits_does_not_get_the_lock()
    {
        var (held, lease) =
            (await _etcd.Locks.LockAsync(new() { Name = Bytes("late") }), await _etcd.GrantAsync());
        var waiting = _etcd.Locks.LockAsync(new() { Name = Bytes("late"), Lease = lease });
        await LineHasAsync("late/", 2);

        await _etcd.Leases.LeaseRevokeAsync(new() { ID = lease });
        await _etcd.Locks.UnlockAsync(new() { Key = held.Key });

        Assert.Equal("Unknown: mutex: session is expired", await ErrorOf(waiting));
    }

    [Fact]
    public async Task An_observer_sees_each_leader_and_its_proclamations()
    {
        var (name, elections) = (Bytes("vote"), _etcd.Elections);
        Assert.Equal(
            "Unknown: election: no leader", await ErrorOf(elections.LeaderAsync(new() { Name = name })));
        using var observer = elections.Observe(new() { Name = name });

        var ann = (await elections.CampaignAsync(new() { Name = name, Value = Bytes("ann") })).Leader;
        Assert.Equal(Bytes("ann"), (await NextAsync(observer.ResponseStream)).Kv.Value);
        var bob = elections.CampaignAsync(new() { Name = name, Value = Bytes("bob") });
        await elections.ProclaimAsync(new() { Leader = ann, Value = Bytes("still ann") });
        Assert.Equal(Bytes("still ann"), (await NextAsync(observer.ResponseStream)).Kv.Value);
        await elections.ResignAsync(new() { Leader = ann });

        Assert.Equal((await bob).Leader.Key, (await NextAsync(observer.ResponseStream)).Kv.Key);
        Assert.Equal(
            "Unknown: election: not leader", await ErrorOf(elections.ProclaimAsync(new() { Leader = ann })));
    }

    private Task<long> LineHasAsync(string prefix, long keys) =>
        Within.Eventually($"{keys} keys in {prefix}", () => _etcd.CountAsync(prefix), count => count == keys);
}
