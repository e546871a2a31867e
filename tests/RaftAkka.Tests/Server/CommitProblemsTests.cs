using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server;

/// <summary>The status of a leader whose followers answer. Twenty beats are a second.</summary>
public sealed class CommitProblemsTests : ServerStory
{
    private const string Stall = "committed nothing", Change = "change of members is pending";

    public CommitProblemsTests() => LeadsInHarmony(term: 5);

    private string Problems => string.Join('\n', Status().Problems);

    [Fact]
    public void A_write_after_a_long_idle_time_is_no_stall()
    {
        FollowersAnswer(beats: 120, ann: 1, bea: 1);

        Cora.Proposes(batch: 1);

        Assert.Empty(Problems);
    }

    [Fact]
    public void A_cluster_that_commits_nothing_is_named_until_it_commits()
    {
        Cora.Proposes(batch: 1);
        FollowersAnswer(beats: 120, ann: 1, bea: 1);
        Assert.Matches($@"{Stall} for 6 s.*entries: ann, bea\.", Problems);
        Assert.DoesNotMatch(Change, Problems);

        FollowersAnswer(beats: 1, ann: 2, bea: 1);

        Assert.DoesNotMatch(Stall, Problems);
    }

    [Fact]
    public void Slow_commits_are_no_stall_although_entries_always_wait()
    {
        Cora.ProposesBatches(3);

        FollowersAnswer(beats: 80, ann: 1, bea: 1);
        FollowersAnswer(beats: 80, ann: 2, bea: 1);

        Assert.DoesNotMatch(Stall, Problems);
    }

    [Fact]
    public void A_removal_that_needs_a_voter_who_stores_nothing_is_named_until_it_ends()
    {
        BeginsToRemoveAnn();
        Assert.Matches($@"{Change} .*\(bea sam\) from \(ann bea sam\)", Problems);

        FollowersAnswer(beats: 120, ann: 2, bea: 1);
        Assert.Matches($@"{Stall}.*entries: bea\..*\n.*{Change}", Problems);

        FollowersAnswer(beats: 1, ann: 2, bea: 2);
        FollowersAnswer(beats: 1, ann: 2, bea: 3);
        Assert.DoesNotMatch($"{Stall}|{Change}", Problems);
    }

    [Fact]
    public void A_pending_change_is_also_named_without_a_leader()
    {
        BeginsToRemoveAnn();

        WaitUntil(ServerRole.Follower);

        Assert.Matches(Change, Problems);
    }

    private void BeginsToRemoveAnn()
    {
        Cora.Says(new ChangeMembership(Cluster, Group, 1, [new MemberChange.Remove(Ann.Id)]));
        FollowersAnswer(beats: 2, ann: 1, bea: 1);
    }

    private void FollowersAnswer(int beats, int ann, int bea) => ForBeats(beats, () =>
    {
        Disk.CatchesUp();
        Ann.Accepts(term: 5, matched: ann);
        Bea.Accepts(term: 5, matched: bea);
    });
}
