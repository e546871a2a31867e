using Akka.Event;
using RaftAkka.Log;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>How a server with a damaged log gets a new identity. Ann leads.</summary>
public sealed class ApplicantTests : ServerStory
{
    private static readonly FoundingId Founded = new(77);
    private static readonly DiskId NewDisk = new(12);
    private static readonly Member OldSeat = new(Sam, "sam:4053", Disk: SamsDisk);
    private static readonly Member NewSeat = new(new("sam.gen2"), "sam:4053", MemberRole.Learner, 0, NewDisk);

    public ApplicantTests() => NextStart = new ServerStart
    {
        Damage = new FoundDamage(DamageKind.InvalidBytes, "byte 7 is damaged."),
        Discover = () => Task.FromResult<IReadOnlyList<string>>([Ann.Address, Bea.Address]),
        FoundingOfData = Founded,
    };

    [Fact]
    public void A_damaged_server_leaves_its_log_closed_and_looks_for_the_leader()
    {
        Starts();

        Assert.All(Peers, peer => Assert.Null(peer.Hears<AskToJoin>().Request));
        AssertWaits("byte 7 is damaged. It waits for a leader.*No answer from ann:4053, bea:4053");
    }

    [Fact]
    public void It_asks_for_a_place_only_after_it_has_reserved_a_disk()
    {
        FindsLeader(Answer(OldSeat));
        Disk.Hears<ReserveDisk>();
        Ann.HearsNothing();

        Disk.Says(new DiskReserved(NewDisk));

        var expected = new JoinRequest(At(4), NewDisk, IsSpare: false, HasDerivedId: false);
        Assert.Equal(expected, Ann.Hears<AskToJoin>().Request);
    }

    [Fact]
    public void It_restarts_only_when_a_leader_shows_a_seat_with_the_reserved_disk()
    {
        var unhandled = CreateTestProbe();
        Sys.EventStream.Subscribe(unhandled.Ref, typeof(UnhandledMessage));
        FindsLeader(Answer(OldSeat));
        Disk.Says(new DiskReserved(NewDisk));

        Ann.Says(Answer(OldSeat));
        Ann.Says(Answer(NewSeat) with { Standing = Standing.KnowsCluster });
        Assert.Empty(Observer.HearsAll().OfType<RestartAs>());

        Ann.Says(Answer(NewSeat));
        Assert.Contains(new RestartAs(NewSeat.Id, NewDisk), Observer.HearsAll());
        AssertNothingFor(unhandled);
        NothingFailed();
    }

    [Fact]
    public void A_failed_reservation_is_reported_and_tried_again()
    {
        FindsLeader(Answer(OldSeat));
        Disk.Hears<ReserveDisk>();

        Disk.Says(new DiskNotReserved("The disk is full."));
        AssertWaits("cannot start a new log beside its old data: The disk is full");

        Wait(250);
        Wait(250);
        Disk.Hears<ReserveDisk>();
    }

    [Fact]
    public void It_does_not_give_up_its_data_for_another_cluster()
    {
        FindsLeader(Answer(OldSeat) with { Header = Ann.Header(5) with { Founding = new FoundingId(88) } });

        AssertWaits("so it does not repair itself");
    }

    [Fact]
    public void It_asks_for_nothing_if_no_member_has_its_address()
    {
        FindsLeader(Answer(OldSeat) with { Seat = null, Members = Members("ann bea") });

        AssertWaits("The cluster has no place for it");
    }

    [Fact]
    public void It_asks_for_nothing_while_it_rests()
    {
        NextStart = NextStart with { RejoinsAfter = TimeSpan.MaxValue };

        FindsLeader(Answer(OldSeat));

        AssertWaits("It has needed many repairs");
    }

    [Theory, InlineData("stranger"), InlineData("other cluster")]
    public void Only_an_asked_server_of_its_own_cluster_can_admit_it(string sender)
    {
        FindsLeader(Answer(OldSeat));
        Disk.Says(new DiskReserved(NewDisk));
        var admission = Answer(NewSeat);

        if (sender == "stranger") Tim.Says(admission);
        else Ann.Says(admission with { Header = admission.Header with { Founding = new FoundingId(88) } });

        Assert.Empty(Observer.HearsAll().OfType<RestartAs>());
    }

    [Fact]
    public void It_passes_on_why_the_leader_cannot_admit_it_and_logs_that_after_two_seconds()
    {
        var warnings = CreateTestProbe();
        Sys.EventStream.Subscribe(warnings.Ref, typeof(Warning));
        FindsLeader(Answer(OldSeat) with { Obstacle = "bea has to catch up first" });
        Wait(1749);
        Assert.Null(warnings.ReceiveOne(TimeSpan.Zero));

        Wait(1);

        Assert.Matches("bea has to catch up first", $"{warnings.ReceiveOne(TimeSpan.Zero)}");
    }

    private JoinAnswer Answer(Member seat)
    {
        var header = Ann.Header(5) with { Founding = Founded };
        var members = Configuration.Of([.. Members("ann bea").Members, seat]);
        return new JoinAnswer(header, Standing.Leads, At(4), members) { Seat = seat.Id };
    }

    private void FindsLeader(JoinAnswer answer)
    {
        Starts();
        Ann.Hears<AskToJoin>();
        Ann.Says(answer);
        Wait(250);
    }

    private void AssertWaits(string problem)
    {
        Disk.HearsNothing();
        Assert.Matches(problem, string.Join(' ', Status().Problems));
    }
}
