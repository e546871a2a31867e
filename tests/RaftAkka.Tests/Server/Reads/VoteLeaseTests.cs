using RaftAkka.Server.Reads;
using RaftAkka.Settings;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>A server promises its leader to vote for no other server for the election timeout of 250 ms.</summary>
public sealed class VoteLeaseTests
{
    [Fact]
    public void A_vote_lease_lasts_for_an_election_timeout_from_its_latest_grant()
    {
        var (sam, lease) = Granting(settings => settings with { Reads = ReadMode.Lease });
        sam.Pass(200);
        lease.Grant(sam.MonotonicClock);
        sam.Pass(249);
        Assert.True(lease.IsGranted);

        sam.Pass(1);
        Assert.False(lease.IsGranted);
    }

    [Fact]
    public void A_single_server_grants_no_vote_lease()
    {
        var (_, lease) = Granting(settings => settings with { Reads = ReadMode.Lease, Members = [settings.Members[2]] });

        Assert.Equal((false, 0), (lease.IsGranted, lease.Milliseconds));
    }

    [Fact]
    public void With_the_read_index_no_vote_lease_is_granted()
    {
        var (_, lease) = Granting(settings => settings);

        Assert.Equal((false, 0), (lease.IsGranted, lease.Milliseconds));
    }

    [Fact]
    public void A_server_that_has_lost_its_members_with_its_state_keeps_its_promise()
    {
        var sam = new ServerFixture(change: settings => settings with { Reads = ReadMode.Lease });
        sam.Members.Assume(Configuration.Empty);
        sam.Server.MachineHealth.Divergence = "its state is lost";
        var lease = new VoteLease(sam.Server, sam.Members);

        lease.Grant(sam.MonotonicClock);

        Assert.True(lease.IsGranted);
    }

    private static (ServerFixture Sam, VoteLease Lease) Granting(Func<RaftNodeSettings, RaftNodeSettings> change)
    {
        var sam = new ServerFixture(change: change);
        var lease = new VoteLease(sam.Server, sam.Members);
        lease.Grant(sam.MonotonicClock);
        return (sam, lease);
    }
}
