using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests;

/// <summary>Leases in one machine, whose ticks the test applies.</summary>
public sealed class StoreLeaseTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly Store _store = new();
    private readonly KeyValueClient _client;

    public StoreLeaseTests() => _client = new KeyValueClient(new StoreClient(_store));

    [Fact]
    public async Task All_keys_of_an_expired_lease_go_in_one_revision()
    {
        var lease = _store.Grant(1, seconds: 10);
        _store.Put("b", "", lease);
        _store.Put("a", "", lease);
        _store.Pass(seconds: 10);
        Assert.Equal(2, _store.Machine.Count);

        _store.Tick(0.001);

        Assert.Equal((0, 3), (_store.Machine.Count, _store.Machine.Revision));
        var expiry = await _client.WatchAsync(new WatchQuery(KeyRange.All) { From = 3, WithPrevious = true }).FirstAsync();
        Assert.Equal([("a", lease), ("b", lease)], expiry.Changes.Select(change => (change.KeyText, change.Previous!.Lease)));
        Assert.Equal([lease], await _client.RenewLeasesAsync([lease]));
    }

    [Fact]
    public async Task A_tick_that_catches_up_does_not_count_against_a_grant_or_renewal_before_it()
    {
        var lease = _store.Grant(1, seconds: 10);
        _store.Tick(seconds: 75);   // The log was idle before the grant.
        Assert.Empty(await _client.RenewLeasesAsync([lease]));

        _store.Tick(seconds: 75);
        _store.Tick(seconds: 4);

        Assert.Equal(TimeSpan.FromSeconds(6), (await _client.GetLeaseAsync(lease))!.Lease.Remaining);
    }

    [Theory]
    [InlineData(0, 500), InlineData(9, 100), InlineData(9.96, 40), InlineData(11, null)]
    public void The_machine_needs_ticks_only_while_it_has_leases(double passed, int? milliseconds)
    {
        Assert.Null(_store.Machine.NextTick);
        _store.Grant(1, seconds: 10);
        Assert.Equal(TimeSpan.Zero, _store.Machine.NextTick);

        _store.Pass(passed);

        Assert.Equal(milliseconds, (int?)_store.Machine.NextTick?.TotalMilliseconds);
    }

    [Fact]
    public async Task A_put_or_swap_without_the_lease_takes_the_key_off_it()
    {
        var lease = _store.Grant(1, seconds: 10);
        _store.Put("a", "1", lease);
        _store.Put("b", "1", lease);

        _store.Put("a", "2");
        _store.Swap("b", "1", "2");

        Assert.Equal(new DeleteResult(true, 4), await _client.RevokeLeaseAsync(lease));
        Assert.Equal("a=2 b=2", _store.StateAt(4));
    }

    [Fact]
    public async Task A_put_with_a_missing_lease_refuses_its_whole_transaction()
    {
        var transaction = new Transaction { Then = [Operation.Put("a", ""), Operation.Put("b", "", new LeaseId(9))] };

        await ShouldRefuse(KeyValueRefusal.LeaseNotFound, _client.TransactAsync(transaction));

        Assert.Equal(0, _store.Machine.Count);
    }

    [Theory]
    [InlineData(""), InlineData("order"), InlineData("bills/")]
    public async Task A_client_with_a_prefix_cannot_see_renew_or_revoke_a_lease_that_can_hold_other_keys(string prefix)
    {
        var (foreign, orders) = (_store.Grant(1, seconds: 10, prefix), _client.WithLeasePrefix("orders/"));
        var own = await orders.GrantLeaseAsync(Minute);

        Assert.Null(await orders.GetLeaseAsync(foreign));
        Assert.Equal(own, Assert.Single(await orders.ListLeasesPageAsync()).Id);
        Assert.Equal([foreign], await orders.RenewLeasesAsync([own, foreign]));
        Assert.False((await orders.RevokeLeaseAsync(foreign)).Deleted);
        await ShouldRefuse(KeyValueRefusal.LeaseExists, orders.GrantLeaseAsync(Minute, foreign));
        await ShouldRefuse(KeyValueRefusal.KeyOutsideLease, _client.PutAsync("bills/1", "", own));
    }

    [Theory]
    [InlineData("orders/", true), InlineData("orders/eu/", true), InlineData("orders", false), InlineData("", false)]
    public void The_policy_checks_the_prefix_of_each_request_for_leases(string prefix, bool isPermitted)
    {
        var id = new LeaseId(1);
        LeaseRequest[] all =
            [new GrantLease(id, Minute), new RenewLeases([id]), new RevokeLease(id), new GetLease(id, []), new ListLeases(id)];

        Assert.All(all, request =>
            Assert.Equal(isPermitted, new KeyValuePolicy().IsWithin(Request.Leasing(request, Store.Bytes(prefix)), "orders/"u8)));
    }

    [Theory]
    [InlineData(0), InlineData(long.MinValue), InlineData(long.MaxValue)]
    public void A_time_to_live_beyond_the_limits_is_refused(long ticks) =>
        Assert.Equal(ReplyStatus.ValueOutOfLimits, _store.StatusOf(Request.Leasing(new GrantLease(new LeaseId(1), new TimeSpan(ticks)))));

    [Fact]
    public void A_damaged_request_for_leases_leaves_a_state_that_can_be_restored()
    {
        var id = _store.Grant(1, seconds: 10);
        _store.Put("a", "", id);
        LeaseRequest[] all =
            [new GetLease(id, [1]), new ListLeases(id), new GrantLease(id, Minute), new RenewLeases([id]), new RevokeLease(id)];

        Assert.All(all.SelectMany(request => Testing.Corrupted.InOneByte(Request.Leasing(request))), damaged =>
            Assert.True(_store.StatusOfQuery(damaged) is not null && _store.StatusOf(damaged) is not null));

        Assert.Equal(_store.Machine.Digest(), _store.Restored().Machine.Digest());
    }

    [Fact]
    public async Task Leases_are_limited_in_number_listed_in_pages_and_expired_over_several_ticks()
    {
        var leases = Enumerable.Range(1, KeyValueLimits.LeasesMax).Select(id => _store.Grant(id, seconds: 1)).ToList();
        await ShouldRefuse(KeyValueRefusal.TooManyLeases, _client.GrantLeaseAsync(Minute));

        _store.Pass(seconds: 2);

        Assert.True(leases.Skip(10_000).SequenceEqual(await _client.ListLeasesAsync().Select(lease => lease.Id).ToListAsync()));
        Assert.Equal(TimeSpan.Zero, _store.Machine.NextTick);
        await _client.GrantLeaseAsync(Minute);
    }

    // The default hash of these numbers is 0. With it, this test takes minutes instead of a second.
    [Fact]
    public Task Ids_and_times_that_are_chosen_to_collide_do_not_stall_the_store() => Task.Run(async () =>
    {
        var leases = Enumerable.Range(1, 70_000).Select(half => new LeaseId(half * 0x1_0000_0001)).ToArray();
        foreach (var lease in leases) await _client.GrantLeaseAsync(new TimeSpan(lease.Value), lease);

        for (var round = 0; round < 5; round++)
        {
            _store.Tick(seconds: 0);
            Assert.Empty(await _client.RenewLeasesAsync(leases));
            Assert.Empty(await _client.RenewLeasesAsync([.. Enumerable.Repeat(leases[0], KeyValueLimits.RenewalsMax)]));
        }
    }).WaitAsync(Patience.Limit);

    [Fact]
    public async Task The_keys_of_a_lease_are_limited_in_number_and_listed_in_pages()
    {
        var lease = _store.Grant(1, seconds: 1);
        var puts = Enumerable.Range(0, KeyValueLimits.LeaseKeysMax).Select(key => Operation.Put($"{key:D5}", "", lease));
        Assert.All(puts.Chunk(10), some => _store.Run(new Transaction { Then = some }));

        await ShouldRefuse(KeyValueRefusal.LeaseFull, _client.PutAsync("another", "", lease));
        await _client.PutAsync("00007", "changed", lease);
        Assert.True(await _client.GetLeaseAsync(lease) is { Keys.Count: 10_000, HasMore: true });
        Assert.True(await _client.GetLeaseAsync(lease, Store.Bytes("99997")) is { Keys.Count: 2, HasMore: false });
    }

    private static async Task ShouldRefuse(KeyValueRefusal reason, Task call) =>
        Assert.Equal(reason, (await Assert.ThrowsAsync<KeyValueRefusedException>(() => call)).Reason);
}
