using RaftAkka.Backups;
using RaftAkka.TestKit.Engine;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>The work that backups take from a cluster.</summary>
public sealed class BackupCosts
{
    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(10);

    [Theory, InlineData(true, 19, 25), InlineData(false, 1, 2)]
    public void A_full_backup_works_a_twentieth_of_the_time_unless_the_cluster_is_idle(
        bool isBusy, int slowdownMin, int slowdownMax)
    {
        var cluster = new BackupStory(settings: node => node with { BackupInterval = Story.Second });
        TimeSpan? began = null, ended = null;
        cluster.Started().IsBackedUp().Target.Fails = (step, name) =>
        {
            if (BackupName.Parse(name) is not FullBackupName) return false;
            if (step == TargetStep.Open && began is not null) ended ??= Host.Running.Clock;
            if (step != TargetStep.Write) return false;

            began ??= Host.Running.Clock;
            Host.Running.Stall(Work);
            return false;
        };

        if (isBusy) cluster.Story.Puts("ann", "a", times: 800, pause: Work / 2);
        cluster.Story.RunUntil(() => ended is not null, "the backup is read back");

        Assert.InRange((ended - began)!.Value / Work, slowdownMin, slowdownMax);
    }

    [Fact]
    public void A_large_target_is_rarely_listed_and_all_servers_still_know_its_last_moment()
    {
        var cluster = new BackupStory().Started().IsBackedUp();
        for (var i = 0; i < 20_000; i++) cluster.Target[$"raft/more/{i}"] = [];
        cluster.RunFor(seconds: 7);
        var listings = 0;
        cluster.Target.Fails = (step, _) => step == TargetStep.List && ++listings < 0;

        cluster.Story.Puts("ann", "a", times: 30, pause: Story.Second);

        Assert.Equal(0, listings);
        var now = SimulatedClock.Epoch + cluster.World.Loop.Now;
        Assert.All(cluster.World.Servers, server => Assert.InRange(
            cluster.StatusOf(server).LastRestorable!.Value, now - (7 * Story.Second), now));
    }

    [Fact]
    public void A_large_target_gets_its_full_backups_in_time()
    {
        var cluster = new BackupStory(settings: node => node with { BackupInterval = 20 * Story.Second });
        for (var i = 0; i < 20_000; i++) cluster.Target[$"raft/more/{i}"] = [];

        cluster.Started().RunFor(seconds: 30);

        Assert.Equal(2, cluster.Catalogue.Head!.FullBackups.Count);
        Assert.All(cluster.World.Servers, server => Assert.Empty(cluster.ProblemsOf(server)));
    }

    [Fact]
    public void Followers_list_a_large_target_that_refuses_the_leaders_note()
    {
        var cluster = new BackupStory();
        for (var i = 0; i < 20_000; i++) cluster.Target[$"raft/more/{i}"] = [];
        cluster.Target.Fails = (step, name) => step == TargetStep.Begin && name == "raft/latest";

        cluster.Started().RunFor(seconds: 20);

        Assert.All(cluster.World.Servers, server => Assert.Empty(cluster.ProblemsOf(server)));
    }

    [Fact]
    public void A_failed_delete_in_a_large_target_is_soon_retried()
    {
        var cluster = new BackupStory();
        for (var i = 0; i < 20_000; i++) cluster.Target[$"raft/more/{i}"] = [];
        cluster.Target.Fails = (step, _) => step == TargetStep.Delete;
        cluster.Started().RunFor(seconds: 4);
        Assert.Contains("deleting old backups fails", cluster.LeadersProblems, StringComparison.Ordinal);

        cluster.Target.Fails = (_, _) => false;
        cluster.RunFor(seconds: 7);

        Assert.Empty(cluster.LeadersProblems);
    }

    [Fact]
    public void Followers_repeat_a_failed_listing_of_a_new_history_in_a_large_target()
    {
        var cluster = new BackupStory();
        for (var i = 0; i < 20_000; i++) cluster.Target[$"raft/more/{i}"] = [];
        cluster.Started().IsBackedUp().RunFor(seconds: 7);
        cluster.Target.Fails = (step, _) => step == TargetStep.Begin;
        cluster.Story.Puts("ann", "a", times: 200);
        cluster.RunFor(seconds: 10);

        HashSet<Host?> haveListed = [null];
        cluster.Target.Fails = (step, _) => step == TargetStep.List && haveListed.Add(Host.RunningOrNull);
        cluster.RunFor(seconds: 20);

        Assert.Equal(2, cluster.Catalogue.Ranges.Count());
        Assert.All(cluster.World.Servers, server => Assert.Empty(cluster.ProblemsOf(server)));
    }
}
