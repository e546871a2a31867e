using RaftAkka.Backups;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.TestKit.Engine;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>The status tells what a restore would reach.</summary>
public sealed class BackupStatus
{
    private readonly BackupStory _cluster = new BackupStory().Started().IsBackedUp();

    private Story Story => _cluster.Story;

    [Fact]
    public void A_gap_ends_the_restorable_time_although_later_pieces_are_stored()
    {
        Story.Puts("ann", "a", times: 4, pause: Story.Second);
        var lost = _cluster.Catalogue.LatestRun!.Pieces.Where(piece => piece.HasEntries).SkipLast(1).Last();
        _cluster.Target.Fails = (step, name) =>
            step == TargetStep.Begin && BackupName.Parse(name) is FullBackupName;

        _cluster.Target.Delete(lost.Path, default);
        Story.Puts("ann", "a", times: 10, pause: Story.Second);

        var until = _cluster.Catalogue.Ranges.Last().Until;
        Assert.True(until < lost.Time);
        Assert.All(_cluster.World.Servers, one => Assert.Equal(until, _cluster.StatusOf(one).LastRestorable));
        Assert.Contains("latest from memory is refused", _cluster.LeadersProblems, StringComparison.Ordinal);
        Assert.Contains("would cost the writes", _cluster.LeadersProblems, StringComparison.Ordinal);
    }

    [Fact]
    public void A_full_backup_counts_only_when_it_is_verified()
    {
        var cluster = new BackupStory();
        cluster.Target.Fails = (step, name) =>
            step == TargetStep.Open && BackupName.Parse(name) is FullBackupName;
        cluster.Started().RunFor(seconds: 3);
        Assert.NotEmpty(cluster.Catalogue.Head!.FullBackups);
        Assert.Null(cluster.StatusOf(cluster.Story.Leader).LastRestorable);
        Assert.Null(cluster.StatusOf(cluster.Story.Leader).LastFullBackup);

        cluster.Target.Fails = (_, _) => false;

        var full = cluster.IsBackedUp().Catalogue.Head!.FullBackups[^1];
        Assert.Equal(full.Time, cluster.StatusOf(cluster.Story.Leader).LastFullBackup);
    }

    [Fact]
    public void A_history_that_a_deposed_leader_begins_late_is_taken_over_and_blames_no_clock()
    {
        var (deposed, end) = (Story.Leader, _cluster.Catalogue.Head!.LastPiece!);
        var stored = LogPiece.Decode(end, _cluster.Target[end.Path]);
        var history = end.History with { Number = 2, Term = end.Last.Term };
        var late = new PieceName(end.Group, history, end.Last.Index, end.Last, end.Time);
        var first = new LogPiece(late, stored.End, stored.Addresses, LogSlice.Empty);
        deposed.Kill("during the upload");
        Story.Puts("ann", "a", times: 30, pause: Story.Second);
        var meanwhile = SimulatedClock.Epoch + _cluster.World.Loop.Now - (15 * Story.Second);

        _cluster.Target[late.Path] = first.Encode();
        deposed.Start();
        Story.Puts("ann", "a", times: 15, pause: Story.Second);

        Assert.Empty(_cluster.IsBackedUp().LeadersProblems);
        Assert.Empty(_cluster.Catalogue.Timeline.Steps);
        _cluster.Checks.RestoreMoment(meanwhile);
        Story.EndsWell();
    }

    [Fact]
    public void A_leaders_clock_that_goes_back_shows_with_its_next_piece_and_after_it_is_set_right()
    {
        var host = Story.Leader.Host!;
        var sound = SimulatedClock.Epoch + _cluster.World.Loop.Now;

        host.CalendarOffset = TimeSpan.FromMinutes(-1);
        Story.Puts("ann", "a", times: 1, pause: Story.Second);
        Assert.Contains("clock went back", _cluster.LeadersProblems, StringComparison.Ordinal);
        Assert.Equal(
            _cluster.Catalogue.Ranges.LastOrDefault()?.Until, _cluster.StatusOf(Story.Leader).LastRestorable);

        host.CalendarOffset = TimeSpan.Zero;
        Story.Puts("ann", "a", times: 8, pause: Story.Second);
        Assert.Contains("clock went back", _cluster.LeadersProblems, StringComparison.Ordinal);
        Assert.True(_cluster.StatusOf(Story.Leader).LastRestorable > sound + Story.Second);
    }

    [Fact]
    public void A_clock_that_goes_back_in_an_idle_cluster_shows_and_makes_no_earlier_time_restorable()
    {
        var first = _cluster.Catalogue.Ranges.First().From;

        Story.Leader.Host!.CalendarOffset = TimeSpan.FromHours(-1);
        Assert.Equal(FullBackupStage.Verified, Order(id: 1).Stage);

        Assert.Contains("clock went back", _cluster.LeadersProblems, StringComparison.Ordinal);
        var earlier = _cluster.Catalogue.Ranges.Last();
        Assert.True(earlier.From < first);
        Assert.Throws<UnusableBackupException>(() => _cluster.Catalogue.PlansFor(earlier.From));
    }

    [Fact]
    public void A_clock_that_goes_back_in_an_idle_cluster_costs_one_entry()
    {
        var before = _cluster.World.Protocol.CommittedIndex;

        Story.Leader.Host!.CalendarOffset = TimeSpan.FromHours(-1);
        _cluster.RunFor(seconds: 10);

        Assert.Equal(before.Next, _cluster.World.Protocol.CommittedIndex);
    }

    [Theory, InlineData(-3600), InlineData(-20), InlineData(20), InlineData(3600)]
    public void A_clock_that_dates_entries_but_no_piece_leaves_a_note(int seconds)
    {
        var (host, target) = (Story.Leader.Host!, _cluster.Target);
        target.Fails = (step, _) => step == TargetStep.Begin;
        host.CalendarOffset = TimeSpan.FromSeconds(seconds);
        Story.Puts("ann", "a", times: 2);
        host.CalendarOffset = TimeSpan.Zero;
        Story.Puts("ann", "a", times: 2);

        target.Fails = (_, _) => false;
        _cluster.RunFor(seconds: 2);

        var step = Assert.Single(_cluster.Catalogue.Timeline.Steps);
        Assert.Equal(Math.Abs(seconds), step.Size.TotalSeconds, tolerance: 1);
    }

    [Fact]
    public void Backups_from_a_clock_that_is_ahead_are_named_and_do_not_hide_that_they_have_stopped()
    {
        Story.Leader.Host!.CalendarOffset = TimeSpan.FromHours(1);
        Story.Puts("ann", "a", times: 7, pause: Story.Second);
        _cluster.Target.Fails = (step, _) => step == TargetStep.Begin;

        _cluster.RunFor(seconds: 17);

        var problems = _cluster.ProblemsOf(Story.Followers[0]);
        Assert.Contains("after this server's clock", problems, StringComparison.Ordinal);
        Assert.Contains("would cost the writes", problems, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_order_gets_one_new_full_backup_although_the_cluster_is_idle()
    {
        var (first, second) = (Order(id: 1), Order(id: 2));

        Assert.Equal(first, Order(id: 1));
        Assert.Equal(FullBackupStage.Verified, second.Stage);
        Assert.Equal(
            [first.Facts, second.Facts],
            _cluster.Catalogue.Head!.FullBackups.Skip(1).Select(full => full.Path));
    }

    [Theory, InlineData("full-", "the full backup fails"), InlineData("log-", "the backup of the log")]
    public void An_order_learns_why_it_has_failed(string failing, string why)
    {
        _cluster.Target.Fails = (step, name) =>
            step == TargetStep.Begin && name.Contains(failing, StringComparison.Ordinal);
        _cluster.RunFor(seconds: 1);

        var progress = Order(id: 1);

        Assert.Equal(FullBackupStage.Failed, progress.Stage);
        Assert.Contains(why, progress.Facts, StringComparison.Ordinal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_unreadable_last_piece_blocks_no_order(bool hasNewLeader)
    {
        Story.Puts("ann", "a", times: 3, pause: Story.Second / 2);
        var last = _cluster.Catalogue.Head!.LastPiece!.Path;
        _cluster.Target.Fails = (step, name) => step == TargetStep.Open && name == last;
        if (hasNewLeader) Story.Leader.Kill("for good");
        Story.Puts("ann", "a", times: 2, pause: Story.Second);

        Assert.Equal(FullBackupStage.Verified, Order(id: 1).Stage);
        _cluster.IsBackedUp();
    }

    [Fact]
    public void A_read_of_the_last_piece_that_fails_once_begins_no_history()
    {
        Story.Puts("ann", "a", times: 3, pause: Story.Second / 2);
        var (last, reads) = (_cluster.Catalogue.Head!.LastPiece!.Path, 0);
        _cluster.Target.Fails = (step, name) => step == TargetStep.Open && name == last && reads++ == 0;

        Story.Leader.Kill("for good");
        Story.Puts("ann", "a");

        Assert.Single(_cluster.IsBackedUp().Catalogue.Histories);
    }

    private FullBackupProgress Order(long id)
    {
        FullBackupProgress? last = null;
        for (var i = 0; i < 8 && last?.Stage is not (FullBackupStage.Verified or FullBackupStage.Failed); i++)
        {
            var order = new OrderFullBackup(_cluster.World.Cluster, _cluster.World.Group, id);
            Story.Leader.Ask(order, answer => last = (FullBackupProgress)answer);
            _cluster.RunFor(seconds: 0.25);
        }

        return last!;
    }
}
