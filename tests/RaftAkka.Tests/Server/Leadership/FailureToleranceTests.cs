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

    private static void Reports(Peer follower, Fitness fitness) =>
        follower.Says(new AppendAccepted(follower.Header(5), At(1), ReadRound.None) { Fitness = fitness });
}
