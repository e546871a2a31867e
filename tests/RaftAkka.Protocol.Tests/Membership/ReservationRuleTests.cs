namespace RaftAkka.Protocol.Tests.Membership;

public sealed class ReservationRuleTests
{
    private static readonly DiskId Reserved = new(10);

    [Theory, InlineData(true), InlineData(false)]
    public void A_seat_with_another_disk_is_no_admission(bool isOfThisStart) =>
        Assert.Equal(Claim.NotAdmitted, ReservationRule.Decide(new DiskId(20), isOfThisStart, Seat("a+")));

    [Theory, InlineData("a"), InlineData("a+"), InlineData("a~")]
    public void A_server_takes_any_seat_with_the_disk_id_that_it_has_just_made_up(string seat) =>
        Assert.Equal(Claim.Granted, ReservationRule.Decide(Reserved, isOfThisStart: true, Seat(seat)));

    [Theory, InlineData("a+"), InlineData("a~")]
    public void After_a_restart_a_server_takes_a_seat_without_a_vote(string seat) =>
        Assert.Equal(Claim.Granted, ReservationRule.Decide(Reserved, isOfThisStart: false, Seat(seat)));

    [Fact]
    public void After_a_restart_a_disk_id_that_may_have_voted_is_spent() =>
        Assert.Equal(Claim.Spent, ReservationRule.Decide(Reserved, isOfThisStart: false, Seat("a")));

    private static Member Seat(string name) => Clusters.Member(name) with { Disk = Reserved };
}
