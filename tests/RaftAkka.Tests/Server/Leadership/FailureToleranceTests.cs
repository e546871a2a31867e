using RaftAkka.Log;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>Only followers that could elect a leader and serve count for the tolerated failures.</summary>
public sealed class FailureToleranceTests : ServerStory
{
    [Fact]
    public void A_follower_that_could_not_take_over_does_not_count()
    {
        LeadsInHarmony(term: 5);
        Assert.Equal(1, Status().FailuresTolerated);

        Reports(Bea, Fitness.StoresOnly);

        Assert.Equal(0, Status().FailuresTolerated);
    }

    [Fact]
    public void There_is_no_number_if_no_majority_can_store_a_write()
    {
        LeadsInHarmony(term: 5);

        Reports(Ann, Fitness.StoresNothing);
        Reports(Bea, Fitness.StoresNothing);

        Assert.Null(Status().FailuresTolerated);
    }

    [Fact]
    public void A_follower_reports_its_full_disk()
    {
        FollowsAnn(term: 4, log: [4]);
        Disk.Says(new LogOutOfSpace("0 bytes are left"));
        ForgetAllThatWasSaid();

        Ann.Beats(term: 4, previous: Id(1, 4));

        Assert.Equal(Fitness.StoresNothing, Ann.Hears<AppendAccepted>().Fitness);
    }

    [Fact]
    public void A_change_that_needs_a_follower_which_stores_nothing_is_refused()
    {
        LeadsInHarmony(term: 5);
        Reports(Ann, Fitness.StoresNothing);

        AsksToRemove(Bea);

        Assert.Equal(MembershipRefusal.NoQuorumLeft, Clem.Hears<MembersNotChanged>().Reason);
    }

    [Fact]
    public void A_change_can_count_on_a_follower_whose_disk_is_nearly_full()
    {
        LeadsInHarmony(term: 5);
        Ann.Says(new AppendAccepted(Ann.Header(5), At(1), ReadRound.None) { Room = DiskRoom.Full });

        AsksToRemove(Bea);

        Clem.HearsNothing();
        Assert.Equal(At(2), Indexes().Last);
    }

    [Fact]
    public void A_change_can_count_on_a_follower_whose_disk_was_full_once_it_has_caught_up()
    {
        var snapshot = Snapshot(9, 4);
        LeadsFrom(snapshot, term: 5, @base: Id(8, 4), log: [4]);
        Bea.Accepts(term: 5, matched: 10);
        Ann.Rejects(term: 5, rejected: Id(9, 4), conflict: Id(3, 0));
        Reports(Ann, Fitness.StoresNothing);

        AsksToRemove(Bea);
        Assert.Equal(MembershipRefusal.NoQuorumLeft, Clem.Hears<MembersNotChanged>().Reason);

        Ann.Stored(term: 5, snapshot, next: 100);
        AsksToRemove(Bea);
        Assert.Equal(MembershipRefusal.NoQuorumLeft, Clem.Hears<MembersNotChanged>().Reason);

        Ann.Accepts(term: 5, matched: 10);
        AsksToRemove(Bea);
        Clem.HearsNothing();
        Assert.Equal(At(11), Indexes().Last);
    }

    private void AsksToRemove(Peer follower) =>
        Clem.Says(new ChangeMembership(Cluster, Group, 7, [new MemberChange.Remove(follower.Id)]));

    private static void Reports(Peer follower, Fitness fitness) =>
        follower.Says(new AppendAccepted(follower.Header(5), At(1), ReadRound.None) { Fitness = fitness });
}
