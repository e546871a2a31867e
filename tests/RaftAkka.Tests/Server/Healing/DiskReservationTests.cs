using RaftAkka.Log;
using RaftAkka.Server.Healing;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>The disk id of a server's next log must never be one that has voted.</summary>
public sealed class DiskReservationTests
{
    private static readonly DiskId Earlier = new(12);

    private readonly ServerFixture _sam = new(
        changeParts: parts => parts with { Start = new ServerStart { Incarnation = 1000 } });

    private readonly DiskReservation _reservation;

    public DiskReservationTests() => _reservation = new DiskReservation(_sam.Server);

    [Fact]
    public void The_log_is_asked_once_and_again_only_a_while_after_a_failure()
    {
        Assert.True(Reserves().KeepsEarlier);
        _reservation.ReserveIfDue();
        _reservation.OnNotReserved(new DiskNotReserved("The disk is full."));
        _sam.Pass(499);
        _reservation.ReserveIfDue();
        _sam.Log.HearsNothing();

        _sam.Pass(1);
        _reservation.OnReserved(new DiskReserved(Reserves().Proposal));

        Assert.Null(_reservation.Problem);
    }

    [Fact]
    public void A_voter_with_the_id_that_this_start_has_made_up_is_this_server()
    {
        var proposal = Reserves().Proposal;
        Assert.False(_reservation.TryClaim(VoterOn(proposal)));

        _reservation.OnReserved(new DiskReserved(proposal));

        Assert.False(_reservation.TryClaim(VoterOn(Earlier)));
        Assert.True(_reservation.TryClaim(VoterOn(proposal)));
    }

    [Fact]
    public void An_earlier_id_that_may_have_voted_is_replaced_by_a_new_one()
    {
        Reserves();
        _reservation.OnReserved(new DiskReserved(Earlier));

        Assert.False(_reservation.TryClaim(VoterOn(Earlier)));

        Assert.Null(_reservation.Disk);
        Assert.False(Reserves().KeepsEarlier);
    }

    private static Member VoterOn(DiskId disk) => new(new ServerId("sam.gen2"), "sam:4053", Disk: disk);

    private ReserveDisk Reserves()
    {
        _reservation.ReserveIfDue();
        return _sam.Log.Hears<ReserveDisk>();
    }
}
