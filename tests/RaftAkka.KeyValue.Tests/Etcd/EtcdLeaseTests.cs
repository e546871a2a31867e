using RaftAkka.KeyValue.Etcd;
using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests.Etcd;

public sealed class EtcdLeaseTests : EtcdStory
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Each_answer_has_the_revision_and_a_renewal_the_time_to_live()
    {
        var (granted, id) = await Etcd.GrantAsync(default, Minute, default);
        await Etcd.PutAsync(Put("k", lease: id), default);

        Assert.Equal(1, granted);
        Assert.Equal((2, Minute), await Etcd.RenewAsync(id, default));
        Assert.Equal(2, (await Etcd.GetLeaseAsync(id, withKeys: false, default)).Revision);
        Assert.Equal(3, await Etcd.RevokeAsync(id, default));
    }

    [Fact]
    public async Task A_renewal_restarts_the_time()
    {
        var id = Store.Grant(7, seconds: 10);
        Store.Pass(8);

        await Etcd.RenewAsync(id, default);
        Store.Pass(8);

        Assert.Equal([id], (await Etcd.ListLeasesAsync(default)).Leases);
    }

    [Fact]
    public async Task The_remaining_time_falls_between_two_ticks_but_is_no_part_of_the_state()
    {
        var id = Store.Grant(7, seconds: 3_600);
        Store.Tick(0);
        var digest = Store.Machine.Digest();

        for (var i = 0; i < 3; i++) Store.Sweep(1);
        Assert.Equal((3_598, digest), (await RemainingAsync(), Store.Machine.Digest()));

        Store.Tick(3);
        Assert.Equal(3_597, await RemainingAsync());

        async Task<double> RemainingAsync() =>
            (await Etcd.GetLeaseAsync(id, withKeys: false, default)).Lease!.Lease.Remaining.TotalSeconds;
    }

    [Fact]
    public async Task A_lease_outside_the_prefix_is_unknown_and_only_its_revocation_is_an_error()
    {
        var id = Store.Grant(7, seconds: 10);
        var limited = new EtcdStore(Client) { LeasePrefix = Store.Bytes("a") };

        Assert.Equal((1, null), await limited.RenewAsync(id, default));
        Assert.Equal((1, null), await limited.GetLeaseAsync(id, withKeys: true, default));
        await FailsAsync(EtcdError.LeaseNotFound, limited.RevokeAsync(id, default));
    }

    [Fact]
    public async Task A_grant_fails_for_an_id_in_use_and_beyond_a_year()
    {
        await FailsAsync(
            EtcdError.LeaseExists, Etcd.GrantAsync(Store.Grant(7, seconds: 10), Minute, default));
        await FailsAsync(
            EtcdError.TimeToLiveOutOfLimits, Etcd.GrantAsync(default, TimeSpan.FromDays(400), default));
    }

    [Fact]
    public async Task Renewals_and_revocations_do_not_wait_behind_other_commands()
    {
        var id = Store.Grant(7, seconds: 10);

        await Etcd.RenewAsync(id, default);
        await Etcd.RevokeAsync(id, default);

        Assert.Equal(2, Client.UrgentCommands);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task A_large_lease_has_all_its_keys_even_if_it_ends_between_two_pages(bool ends)
    {
        var id = Store.Grant(7, seconds: 10);
        var keys = Enumerable.Range(100, 20).Select(i => $"{i}{Text(30_000)}").ToList();
        foreach (var key in keys) await RunAsync(Put(key, lease: id), Put($"{key} without"));
        if (ends) Client.AfterQuery = () => Store.Apply(Request.Leasing(new RevokeLease(id)));

        var (_, lease) = await Etcd.GetLeaseAsync(id, withKeys: true, default);

        Assert.Equal(keys, lease!.Keys.Select(ResultText.Key));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task A_caller_who_may_not_search_gets_what_a_large_lease_has_on_its_last_page(bool ends)
    {
        var id = Store.Grant(7, seconds: 10);
        for (var key = 100; key < 120; key++) await RunAsync(Put($"{key}{Text(30_000)}", lease: id));
        Client.AfterQuery = () =>
        {
            if (ends) Store.Apply(Request.Leasing(new RevokeLease(id)));
            else Store.Put("late", "v", id);
        };

        var (_, lease) = await Etcd.GetLeaseAsync(id, withKeys: true, default, maySearch: false);

        Assert.Equal(ends ? null : 21, lease?.Keys.Count);
    }

    [Fact]
    public async Task A_list_has_the_leases_of_all_pages()
    {
        for (var id = 1; id <= 10_001; id++) Store.Grant(id, seconds: 10);

        Assert.Equal(10_001, (await Etcd.ListLeasesAsync(default)).Leases.Distinct().Count());
    }
}
