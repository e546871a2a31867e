using static RaftAkka.Protocol.Membership.JoinDecision;
using static RaftAkka.Protocol.Tests.Membership.Clusters;

namespace RaftAkka.Protocol.Tests.Membership;

/// <summary>Ann compares herself with the seat: the member that the cluster has at her address.</summary>
public sealed class JoinRuleTests
{
    private static readonly DiskId OldDisk = new(10);
    private static readonly DiskId NewDisk = new(20);
    private static readonly JoinFacts Intact = new(Id("ann"), OldDisk, OwnData.Intact) { Heals = true };
    private static readonly JoinFacts Damaged = Intact with { Data = OwnData.Damaged };
    private static readonly JoinFacts Wiped = Intact with { Data = OwnData.Empty, Disk = NewDisk };

    [Fact]
    public void Without_a_seat_only_an_empty_server_that_joins_by_itself_asks()
    {
        Assert.Equal(Asks, JoinRule.Decide(Wiped with { JoinsByItself = true }, seat: null));
        Assert.Equal(HasNoPlace, JoinRule.Decide(Wiped, seat: null));
        Assert.Equal(HasNoPlace, JoinRule.Decide(Intact with { JoinsByItself = true }, seat: null));
        Assert.Equal(HasNoPlace, JoinRule.Decide(Damaged with { JoinsByItself = true }, seat: null));
    }

    [Fact]
    public void A_server_with_the_id_and_the_disk_of_its_seat_is_a_member() =>
        Assert.Equal(IsMember, JoinRule.Decide(Intact, Seat("ann")));

    [Fact]
    public void A_seat_with_an_unknown_disk_fits_any_disk() =>
        Assert.Equal(IsMember, JoinRule.Decide(Wiped, Seat("ann") with { Disk = DiskId.Unknown }));

    [Fact]
    public void Only_a_server_with_a_derived_id_asks_for_a_seat_of_another_name()
    {
        Assert.Equal(HasNoPlace, JoinRule.Decide(Damaged, Seat("bea")));
        Assert.Equal(Asks, JoinRule.Decide(Damaged with { HasDerivedId = true }, Seat("bea")));
    }

    [Fact]
    public void Intact_data_that_the_cluster_does_not_know_is_never_replaced()
    {
        Assert.Equal(HasNoPlace, JoinRule.Decide(Intact with { Disk = NewDisk }, Seat("ann")));
        Assert.Equal(HasNoPlace, JoinRule.Decide(Intact with { HasDerivedId = true }, Seat("bea")));
        Assert.Equal(HasNoPlace, JoinRule.Decide(Intact with { Id = Id("ann.gen2") }, Seat("ann")));
    }

    [Theory, InlineData("ann"), InlineData("ann+"), InlineData("ann~"), InlineData("ann.gen2")]
    public void A_damaged_log_is_healed(string seat) => AssertAsksOnlyIfItHeals(Damaged, Seat(seat));

    [Fact]
    public void A_rolled_back_disk_is_healed() =>
        AssertAsksOnlyIfItHeals(Intact, Seat("ann") with { Disk = DiskId.RolledBack });

    [Fact]
    public void A_copy_from_before_a_repair_is_healed() => AssertAsksOnlyIfItHeals(Intact, Seat("ann.gen2"));

    [Fact]
    public void An_empty_replica_is_healed() => AssertAsksOnlyIfItHeals(Wiped, Seat("ann~"));

    [Fact]
    public void An_empty_voter_is_healed_only_with_its_own_setting()
    {
        Assert.Equal(NeedsReplaceEmpty, JoinRule.Decide(Wiped, Seat("ann")));
        AssertAsksOnlyIfItHeals(Wiped with { ReplacesEmpty = true }, Seat("ann"));
    }

    [Fact]
    public void An_empty_learner_resumes_its_joining_even_without_healing() =>
        Assert.Equal(Asks, JoinRule.Decide(Wiped with { Heals = false }, Seat("ann+")));

    private static Member Seat(string name) => Member(name) with { Disk = OldDisk };

    private static void AssertAsksOnlyIfItHeals(JoinFacts own, Member seat)
    {
        Assert.Equal(Asks, JoinRule.Decide(own with { Heals = true }, seat));
        Assert.Equal(NeedsHealing, JoinRule.Decide(own with { Heals = false }, seat));
    }
}
