using Manual;
using RaftAkka.Client;
using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests;

/// <summary>A lease of 30 seconds is renewed every 10, and held for 27.</summary>
public sealed class LeaseKeeperTests : IAsyncLifetime
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(30);

    private readonly Store _store = new();
    private readonly ManualClock _clock = new();
    private readonly StoreClient _network;
    private readonly KeyValueClient _client;

    public LeaseKeeperTests()
    {
        _network = new StoreClient(_store);
        _client = new KeyValueClient(_network);
        Keeper = new LeaseKeeper(_client, _clock);
    }

    private LeaseKeeper Keeper { get; }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Keeper.DisposeAsync().AsTask();

    [Fact]
    public async Task One_command_renews_a_thousand_leases_of_different_ages()
    {
        var first = await Keeper.GrantAsync(TimeToLive);
        Pass(seconds: 7);
        var others = await Task.WhenAll(Enumerable.Range(0, 999).Select(_ => Keeper.GrantAsync(TimeToLive)));

        Pass(seconds: 93);

        Assert.Equal(1_000 + 10, _network.Commands);
        Assert.All([first, .. others], lease => Assert.True(lease.IsHeld));
        Assert.Equal(1_000, (await _client.ListLeasesPageAsync()).Count);
    }

    [Fact]
    public async Task A_short_lease_is_renewed_in_time_beside_a_long_one()
    {
        var lasting = await Keeper.GrantAsync(10 * TimeToLive);
        var brief = await Keeper.GrantAsync(TimeToLive);

        Pass(seconds: 1_000);

        Assert.True(lasting.IsHeld && brief.IsHeld);
    }

    [Fact]
    public async Task A_holder_that_is_cut_off_loses_its_lease_before_the_store_frees_it()
    {
        var lease = await Keeper.GrantAsync(TimeToLive);
        lease.Lost.Register(() => throw new InvalidOperationException("A callback's mistake must not reach the timer."));
        _network.IsCutOff = true;
        Pass(seconds: 26);
        Assert.True(lease.IsHeld && !lease.Lost.IsCancellationRequested);

        Pass(seconds: 1);

        Assert.True(!lease.IsHeld && lease.Lost.IsCancellationRequested);
        Assert.IsType<OutcomeUnknownException>(lease.LastFailure);
        Assert.NotNull(await _client.GetLeaseAsync(lease.Id));
        await lease.DisposeAsync();
    }

    [Fact]
    public async Task A_holder_keeps_its_lease_through_an_outage_that_ends_before_the_deadline()
    {
        var lease = await Keeper.GrantAsync(TimeToLive);
        _network.IsCutOff = true;
        Pass(seconds: 24);

        _network.IsCutOff = false;
        Pass(seconds: 60);

        Assert.True(lease.IsHeld);
        Assert.Null(lease.LastFailure);
    }

    [Theory]
    [InlineData(8, 19), InlineData(18, 0)]   // The second answer arrives after the deadline, and does not revive the lease.
    public async Task The_deadline_counts_from_the_sending_of_a_renewal(int delay, int remaining)
    {
        var lease = await Keeper.GrantAsync(TimeToLive);
        _network.BeforeNextAnswer = () =>
        {
            _network.IsCutOff = true;
            Pass(delay);
        };

        Pass(seconds: 10);

        Assert.Equal(TimeSpan.FromSeconds(remaining), lease.Remaining);
    }

    [Fact]
    public async Task A_slow_grant_is_renewed_before_it_is_returned()
    {
        _network.BeforeNextAnswer = () => Pass(seconds: 28);

        Assert.Equal(TimeSpan.FromSeconds(27), (await Keeper.GrantAsync(TimeToLive)).Remaining);
    }

    [Fact]
    public async Task A_lease_that_another_client_revokes_is_lost_with_the_next_renewal()
    {
        var (revoked, other) = (await Keeper.KeepAsync(_store.Grant(1, seconds: 30)), await Keeper.GrantAsync(TimeToLive));
        await _client.RevokeLeaseAsync(revoked.Id);

        Pass(seconds: 10);

        Assert.True(revoked.Lost.IsCancellationRequested && other.IsHeld);
    }

    [Fact]
    public async Task A_disposed_keeper_revokes_its_leases_and_leaves_no_timer()
    {
        await Keeper.GrantAsync(TimeToLive);

        await Keeper.DisposeAsync();

        Assert.Empty(await _client.ListLeasesPageAsync());
        Assert.Null(_clock.NextTimer);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => Keeper.GrantAsync(TimeToLive));
    }

    [Fact]
    public async Task A_service_is_told_to_stop_before_its_registration_is_deleted()
    {
        KeyValueEntry? atStop = null;

        await new ServiceRegistration(_client, Keeper).RunAsync("shop", "192.0.2.1", lost =>
        {
            lost.Register(() => atStop = _store.Get("services/shop"));
            Pass(seconds: 60);
            return Task.CompletedTask;
        });

        Assert.Equal("192.0.2.1", atStop?.ValueText);
        Assert.Null(_store.Get("services/shop"));
    }

    private void Pass(int seconds)
    {
        for (; seconds > 0; seconds--)
        {
            _store.Pass(seconds: 1);
            _clock.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
