using RaftAkka.Log;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

public sealed class VotesBesideBackupsTests : ServerStory
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void A_server_that_sees_backups_elects_no_empty_candidate(int last, bool isGranted)
    {
        Rules = new BesideBackups();
        Follows(term: 1);

        Ann.AsksForVote(term: 2, Id(last, last));
        Disk.CatchesUp();

        Assert.Equal(isGranted, Ann.Hears<VoteReply>().Granted);
    }

    [Fact]
    public void A_single_server_that_sees_backups_does_not_elect_itself()
    {
        Rules = new BesideBackups();

        Follows(term: 0, servers: 1);

        Assert.Equal((ServerRole.Follower, 0), Role());
    }

    [Fact]
    public void A_restored_server_votes_for_a_candidate_that_is_past_the_bootstrap()
    {
        Starts();
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(4, vote: null, LogSlice.Empty, cached: 0, Id(9, 4)) with { Disk = SamsDisk });
        OpensSnapshots(Snapshot(9, 4));

        Ann.AsksForVote(term: 6, Id(10, 5));
        Disk.CatchesUp();

        Assert.True(Ann.Hears<VoteReply>().Granted);
    }

    [Fact]
    public void The_snapshot_of_a_running_cluster_is_not_taken_for_a_backup()
    {
        FollowsFrom(Snapshot(9, 4), term: 4, Id(9, 4), log: []);

        Ann.Says(new RequestVote(Ann.Header(5), Id(9, 4)) { RestoredFrom = 77 });
        Disk.CatchesUp();

        Assert.True(Ann.Hears<VoteReply>().Granted);
    }

    private sealed record BesideBackups : ServerRules
    {
        public override StartDecision Start(StartFacts facts) =>
            base.Start(facts) with { MayCampaign = false, MayElectEmpty = false };
    }
}
