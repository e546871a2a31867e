using RaftAkka.Server.Reads;
using RaftAkka.Settings;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>The leader's view of its followers' vote leases: 250 ms, minus 50 ms for clock drift.</summary>
public sealed class LeaderLeaseTests
{
    private static readonly ReadRound Round = new(1);

    private readonly ServerFixture _sam = new(log: [5], commit: 1, settings => settings with { Reads = ReadMode.Lease });
    private readonly LeaderLease _lease;

    public LeaderLeaseTests()
    {
        _lease = new LeaderLease(_sam.Server, _sam.Members);
        _lease.OnRoundBegan(Round, _sam.MonotonicClock);
    }

    [Fact]
    public void A_lease_starts_with_its_round_and_ends_early_by_the_clock_drift()
    {
        Assert.False(_lease.IsHeld);

        _sam.Pass(120);
        _lease.OnPromised(ServerFixture.Ann, Round, milliseconds: 250);
        _sam.Pass(79);
        Assert.True(_lease.IsHeld);

        _sam.Pass(1);
        Assert.False(_lease.IsHeld);
    }

    [Fact]
    public void A_vote_lease_counts_at_most_for_the_own_election_timeout()
    {
        _lease.OnPromised(ServerFixture.Ann, Round, milliseconds: 100_000);
        _sam.Pass(200);

        Assert.False(_lease.IsHeld);
    }

    [Fact]
    public void A_vote_lease_for_an_unknown_round_does_not_count()
    {
        _lease.OnPromised(ServerFixture.Ann, Round.Next, milliseconds: 250);

        Assert.False(_lease.IsHeld);
    }

    [Fact]
    public void A_revoked_lease_cannot_be_renewed()
    {
        _lease.OnPromised(ServerFixture.Ann, Round, milliseconds: 250);
        _lease.Revoke();
        _lease.OnPromised(ServerFixture.Bea, Round, milliseconds: 250);

        Assert.False(_lease.IsHeld);
    }

    [Fact]
    public void A_leader_without_a_committed_entry_of_its_term_has_no_lease()
    {
        var sam = new ServerFixture(log: [4], commit: 1, settings => settings with { Reads = ReadMode.Lease });
        var lease = new LeaderLease(sam.Server, sam.Members);
        lease.OnRoundBegan(Round, sam.MonotonicClock);
        lease.OnPromised(ServerFixture.Ann, Round, milliseconds: 250);

        Assert.False(lease.IsHeld);
    }

    [Fact]
    public void An_unknown_round_does_not_count_as_begun_with_the_clock()
    {
        _sam.MonotonicClock = TimeSpan.Zero;
        var lease = new LeaderLease(_sam.Server, _sam.Members);

        lease.OnPromised(ServerFixture.Ann, Round, milliseconds: 250);

        Assert.False(lease.IsHeld);
    }
}
