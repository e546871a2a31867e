using RaftAkka.Backups;
using RaftAkka.TestKit.Engine;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Scenarios;

public sealed class ScheduledBackups
{
    [Fact]
    public void By_default_the_loss_of_all_volumes_costs_less_than_ten_seconds_also_with_a_new_leader()
    {
        var cluster = new BackupStory(settings: node => node with { BackupLossMax = 10 * Story.Second });
        cluster.Started().IsBackedUp().Story.Puts("ann", "a");
        var written = cluster.World.Protocol.CommittedIndex;

        cluster.RunFor(seconds: 4);
        cluster.Story.Leader.Kill("before its next piece");
        cluster.RunFor(seconds: 5);

        Assert.True(cluster.Catalogue.PlansForLatest()[0].Pieces[^1].Last.Index >= written);
    }

    [Fact]
    public void A_new_leader_continues_the_history_and_the_schedule()
    {
        var cluster = new BackupStory(settings: node => node with { BackupInterval = 20 * Story.Second });
        cluster.Started().IsBackedUp().Story.Leader.Kill("for good");

        cluster.Story.Puts("ann", "a", times: 15, pause: Story.Second);
        Assert.Single(Assert.Single(cluster.IsBackedUp().Catalogue.Histories).FullBackups);

        cluster.RunFor(seconds: 12);
        Assert.Equal(2, Assert.Single(cluster.IsBackedUp().Catalogue.Histories).FullBackups.Count);
    }

    [Fact]
    public void A_full_backup_that_only_seemed_to_fail_leaves_no_problem()
    {
        var cluster = new BackupStory();
        var lost = 0;
        cluster.Target.Fails = (step, name) =>
            step == TargetStep.Acknowledge && BackupName.Parse(name) is VerifiedName && ++lost == 1;

        cluster.Started().RunFor(seconds: 10);

        Assert.Equal(1, lost);
        Assert.Empty(cluster.LeadersProblems);
    }

    [Fact]
    public void Hundreds_of_pieces_become_a_few_objects_and_an_idle_cluster_adds_none()
    {
        // A full backup, three levels of pieces, and the covered pieces of two listings.
        const int ObjectsMax = 2 + (3 * 15) + (2 * 12);
        var cluster = new BackupStory().Started().IsBackedUp();

        cluster.Story.Puts("ann", "a", times: 270, pause: Story.Second / 2);
        Assert.InRange(cluster.IsBackedUp().Target.Names.Count, 4, ObjectsMax);

        cluster.RunFor(seconds: 40);
        Assert.InRange(cluster.IsBackedUp().Target.Names.Count, 4, ObjectsMax);
        var now = SimulatedClock.Epoch + cluster.World.Loop.Now;
        Assert.InRange(cluster.Catalogue.PlansForLatest()[0].Moment!.Value, now - Story.Second, now);
        Assert.InRange(cluster.StatusOf(cluster.Story.Leader).LastRestorable!.Value, now - Story.Second, now);
        Assert.All(cluster.World.Servers, server => Assert.Empty(cluster.ProblemsOf(server)));
    }

    [Fact]
    public void A_failing_target_delays_compaction_only_a_while_and_ends_in_a_new_full_backup()
    {
        var cluster = new BackupStory().Started().IsBackedUp();
        var shipped = cluster.Catalogue.Head!.LastPiece!.Last.Index;

        cluster.Target.Fails = (_, _) => Host.RunningOrNull is not null;
        cluster.Story.Puts("ann", "a", times: 200);
        cluster.RunFor(seconds: 5);

        Assert.True(cluster.StatusOf(cluster.Story.Leader).FirstIndex > shipped.Next);
        Assert.Contains("the backup of the log fails", cluster.LeadersProblems, StringComparison.Ordinal);
        Assert.Contains("would cost the writes", cluster.LeadersProblems, StringComparison.Ordinal);

        cluster.Target.Fails = (_, _) => false;
        Assert.Equal(2, cluster.IsBackedUp().Catalogue.Ranges.Count());
        cluster.RunFor(seconds: 7);
        Assert.All(cluster.World.Servers, server => Assert.Empty(cluster.ProblemsOf(server)));
    }

    [Fact]
    public void A_target_that_hangs_delays_no_write_and_shows_in_the_status()
    {
        var cluster = new BackupStory().Started().IsBackedUp();
        cluster.Target.Fails = (_, _) =>
        {
            Host.RunningOrNull?.Stall(TimeSpan.FromHours(1));
            return false;
        };

        cluster.Story.Puts("ann", "a", times: 6, pause: Story.Second);

        Assert.Contains("would cost the writes", cluster.LeadersProblems, StringComparison.Ordinal);
    }

    [Fact]
    public void A_full_backup_that_arrives_damaged_is_deleted_and_replaces_no_good_one()
    {
        var cluster = new BackupStory(
            settings: node => node with { BackupInterval = Story.Second, BackupRetention = Story.Second });
        var good = cluster.Started().IsBackedUp().Catalogue.Head!.FullBackups.Single();
        cluster.Target.Fails = (step, name) =>
        {
            if (step == TargetStep.Acknowledge && BackupName.Parse(name) is FullBackupName)
                cluster.Target[name][^9] ^= 1;
            return false;
        };

        cluster.Story.Puts("ann", "a", times: 10, pause: Story.Second);

        Assert.Equal([good], cluster.IsBackedUp().Catalogue.Head!.FullBackups);
        Assert.Contains("was read back damaged", cluster.LeadersProblems, StringComparison.Ordinal);
    }

    [Fact]
    public void A_target_that_forbids_deleting_still_gets_its_backups()
    {
        var cluster = new BackupStory(settings: node => node with { BackupInterval = 2 * Story.Second });
        cluster.Target.Fails = (step, _) => step == TargetStep.Delete;

        cluster.Started().RunFor(seconds: 10);

        Assert.True(cluster.IsBackedUp().Catalogue.Head!.FullBackups.Count >= 3);
        Assert.Contains("deleting old backups fails", cluster.LeadersProblems, StringComparison.Ordinal);
    }

    [Fact]
    public void A_full_target_is_pruned_by_a_leader_that_cannot_store_a_piece()
    {
        var cluster = new BackupStory(
            settings: node =>
                node with { BackupInterval = 2 * Story.Second, BackupRetention = 6 * Story.Second });
        cluster.Target.Fails = (step, _) => step == TargetStep.Delete;
        cluster.Started().RunFor(seconds: 12);
        var oldest = cluster.Catalogue.Head!.FullBackups[0];
        cluster.Target.Fails = (step, _) =>
            step == TargetStep.Begin && cluster.Target.Names.Contains(oldest.Path);

        cluster.Story.Leader.Kill("for good");
        cluster.Story.Puts("ann", "a");

        Assert.DoesNotContain(oldest.Path, cluster.IsBackedUp().Target.Names);
    }

    [Fact]
    public void A_slow_upload_is_finished_although_the_log_is_compacted_meanwhile()
    {
        var cluster = new BackupStory();
        var isUploading = false;
        cluster.Target.Fails = (step, name) =>
        {
            var isFull = BackupName.Parse(name) is FullBackupName;
            if (isFull && step == TargetStep.Write) Host.Running.Stall(10 * Story.Second);
            isUploading |= isFull;
            return isUploading && !isFull && step == TargetStep.Begin;
        };
        cluster.Started().Story.RunUntil(() => isUploading, "the upload begins");

        cluster.Story.Puts("ann", "a", times: 200);
        cluster.RunFor(seconds: 11);

        Assert.Single(cluster.Catalogue.Ranges);
    }

    [Fact]
    public void A_full_backup_that_cannot_be_read_back_is_followed_by_another()
    {
        var cluster = new BackupStory();
        string? unreadable = null;
        cluster.Target.Fails = (step, name) =>
            step == TargetStep.Open && BackupName.Parse(name) is FullBackupName
                && name == (unreadable ??= name);

        Assert.Equal(2, cluster.Started().IsBackedUp().Catalogue.Head!.FullBackups.Count);
    }

    [Fact]
    public void An_upload_that_hangs_shows_in_the_status_although_the_log_is_stored()
    {
        var cluster = new BackupStory(settings: node => node with { BackupInterval = Story.Second });
        cluster.Started().IsBackedUp().Target.Fails = (_, name) =>
        {
            if (BackupName.Parse(name) is FullBackupName) Host.RunningOrNull?.Stall(TimeSpan.FromHours(1));
            return false;
        };

        cluster.RunFor(seconds: 15);

        Assert.Contains("more than twice", cluster.LeadersProblems, StringComparison.Ordinal);
    }

    [Theory, InlineData(0), InlineData(3)]
    public void A_clock_that_was_days_ahead_costs_one_full_backup_and_no_old_one(int writes)
    {
        var cluster = new BackupStory().Started().IsBackedUp();
        var (first, host) = (cluster.Catalogue.Head!.FullBackups.Single(), cluster.Story.Leader.Host!);

        host.CalendarOffset = TimeSpan.FromDays(8);
        cluster.RunFor(seconds: 7);
        cluster.Story.Puts("ann", "a", writes, pause: Story.Second);
        host.CalendarOffset = TimeSpan.Zero;
        cluster.RunFor(seconds: 14);

        Assert.Equal(first, cluster.Catalogue.Head!.FullBackups[0]);
        Assert.Equal(2, cluster.Catalogue.Head!.FullBackups.Count);
        var present = new RestoreGoal.Time(SimulatedClock.Epoch + cluster.World.Loop.Now - Story.Second);
        var positions = new PositionSearch(cluster.Target, cluster.Catalogue, default).Near(present);
        Assert.Equal(cluster.World.Protocol.CommittedIndex, positions[^1].Index);
    }

    [Theory, InlineData("full-"), InlineData("log-"), InlineData("raft/")]
    public void Objects_that_were_lost_lead_to_a_new_full_backup(string lost)
    {
        var cluster = new BackupStory().Started().IsBackedUp();
        cluster.Story.Puts("ann", "a", times: 2, pause: Story.Second);

        foreach (var name in cluster.Target.Names)
            if (name.Contains(lost, StringComparison.Ordinal)) cluster.Target.Delete(name, default);

        cluster.IsBackedUp();
    }

    [Fact]
    public void A_folder_that_is_not_shared_is_noticed_and_gets_whole_backups()
    {
        var cluster = new BackupStory().Started().IsBackedUp();
        var (first, others) = (cluster.Story.Leader, cluster.Story.Followers);
        foreach (var server in others)
        {
            cluster.OwnTargets[server.Name] = new MemoryTarget();
            server.Kill("to get a folder of its own");
            server.Start();
            cluster.RunFor(seconds: 1);
        }

        cluster.RunFor(seconds: 10);
        Assert.All(others, server => Assert.Contains(
            "that all servers share a folder", cluster.ProblemsOf(server), StringComparison.Ordinal));

        first.Kill("for good");
        cluster.Story.Puts("ann", "a", times: 2, pause: 2 * Story.Second);
        var own =
            BackupCatalogue.Read(cluster.OwnTargets[cluster.Story.Leader.Name], cluster.World.Group, default);
        Assert.Equal(cluster.World.Protocol.CommittedIndex, own.PlansForLatest()[0].Pieces[^1].Last.Index);
    }
}
