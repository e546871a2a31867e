using RaftAkka.Backups;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Archiving;
using RaftAkka.Simulation.Workloads;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>Purges, snapshots and orderly stops leave no gap in a sound target.</summary>
public sealed class GaplessBackups
{
    private readonly BackupStory _cluster =
        new(settings: node => node with { BackupLossMax = 10 * Story.Second });

    private Story Story => _cluster.Story;

    private World World => _cluster.World;

    [Fact]
    public void Snapshots_between_two_pieces_wait_with_their_compaction()
    {
        var shipped = _cluster.Started().IsBackedUp().Catalogue.Head!.LastPiece!.Last.Index;

        Story.Puts("ann", "a", times: 200);
        _cluster.RunFor(seconds: 11);

        Assert.Single(_cluster.IsBackedUp().Catalogue.Histories);
        Assert.True(_cluster.StatusOf(Story.Leader).FirstIndex > shipped.Next);
    }

    [Fact]
    public void A_follower_that_has_taken_snapshots_continues_the_history_as_the_next_leader()
    {
        _cluster.Started().IsBackedUp();
        Story.Puts("ann", "a", times: 200);

        Story.Leader.Kill("before its next piece");

        Assert.Single(_cluster.IsBackedUp().Catalogue.Histories);
    }

    [Fact]
    public void A_follower_that_has_received_a_snapshot_continues_the_history_as_the_next_leader()
    {
        _cluster.Started().IsBackedUp();
        var (late, other) = (Story.Followers[0], Story.Followers[1]);
        late.Kill("for a while");
        Story.Puts("ann", "a", times: 200);
        _cluster.RunFor(seconds: 10);
        Story.Puts("ann", "a", times: 100);

        late.Start();
        Story.RunUntil(() => World.Protocol.Installations > 0, "it gets a snapshot");
        other.Kill("and misses the last write");
        Story.Puts("ann", "a");
        Story.Leader.Kill("before its next piece");
        other.Start();

        Assert.Same(late, Story.Leader);
        Assert.Single(_cluster.IsBackedUp().Catalogue.Histories);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_purge_waits_until_the_target_has_the_log(bool isOfLeader)
    {
        _cluster.Started().IsBackedUp();
        Story.Puts("ann", "a");
        var written = World.Protocol.CommittedIndex;

        var answer = Purge(isOfLeader ? Story.Leader : Story.Followers[0], within: 7 * Story.Second);

        Assert.True(answer.IsPurged);
        Assert.True(Assert.Single(_cluster.Catalogue.Ranges).Run.Last.Index >= written);
    }

    [Fact]
    public void A_dead_target_delays_a_purge_only_for_a_while()
    {
        _cluster.Started().IsBackedUp().Target.Fails = (_, _) => true;
        Story.Puts("ann", "a");

        Assert.True(Purge(Story.Leader, within: 40 * Story.Second).IsPurged);
    }

    [Fact]
    public void A_purge_ends_a_full_backup_that_keeps_an_old_snapshot_too_long_and_another_follows()
    {
        var cluster = new BackupStory();
        var (began, isSlow) = (0, true);
        cluster.Target.Fails = (step, name) =>
        {
            if (BackupName.Parse(name) is not FullBackupName) return false;
            if (step == TargetStep.Begin) began++;
            if (step == TargetStep.Write && isSlow) Host.Running.Stall(5 * Story.Second);
            return false;
        };
        cluster.Started().Story.RunUntil(() => began == 1, "the upload begins");
        cluster.Story.Puts("ann", "a", times: 60);

        SnapshotTaken? answer = null;
        cluster.Story.Leader.Purges(
            cluster.World.Protocol.CommittedIndex, last => answer = last, () => PurgeStage.OlderIsRead);
        cluster.RunFor(seconds: 3.5);
        Assert.Null(answer);

        isSlow = false;
        Assert.Single(cluster.IsBackedUp().Catalogue.Head!.FullBackups);
        Assert.Equal(2, began);
    }

    [Fact]
    public void Servers_that_stop_together_leave_every_write_in_the_target()
    {
        _cluster.Started().IsBackedUp();
        Story.Puts("ann", "a", times: 3);

        Stop(World.Servers, within: Story.Second);

        HasEveryWrite();
    }

    [Fact]
    public void The_last_server_stores_its_writes_without_a_majority()
    {
        _cluster.Started().IsBackedUp();
        var (leader, followers) = (Story.Leader, Story.Followers);
        Stop([followers[0]], within: Story.Second);
        Story.Puts("ann", "a", times: 3);

        Stop([followers[1]], within: Story.Second);
        Stop([leader], within: Story.Second);

        HasEveryWrite();
    }

    [Fact]
    public void Servers_that_stop_soon_after_their_start_wait_for_the_end_of_the_watch()
    {
        _cluster.Started().IsBackedUp();
        Stop(World.Servers, within: Story.Second);
        World.StartServers();
        Story.Puts("ann", "a", times: 3);

        Stop(World.Servers, within: BackupStop.Limit);

        HasEveryWrite();
    }

    [Fact]
    public void A_new_cluster_takes_its_first_full_backup_before_it_stops()
    {
        var opens = Story.Second;
        _cluster.Target.Fails = (_, _) => World.Loop.Now < opens;
        _cluster.Started();

        Stop(World.Servers, within: BackupStop.Limit);

        HasEveryWrite();
    }

    [Fact]
    public void A_target_that_hangs_is_soon_named_and_costs_a_stop_only_its_limit()
    {
        _cluster.Started().IsBackedUp().Target.Fails = (_, _) =>
        {
            Host.RunningOrNull?.Stall(TimeSpan.FromHours(1));
            return false;
        };

        Story.Puts("ann", "a", times: 15, pause: Story.Second);

        Assert.Contains("s for the target", _cluster.LeadersProblems, StringComparison.Ordinal);
        Stop(World.Servers, within: BackupStop.Limit + Story.Second);
    }

    // The tool writes between its requests.
    private SnapshotTaken Purge(SimulatedServer server, TimeSpan within)
    {
        SnapshotTaken? answer = null;
        server.Purges(World.Protocol.CommittedIndex, last => answer = last);
        for (var end = World.Loop.Now + within; answer is null && World.Loop.Now < end;)
            Story.Puts("tool", "b", times: 1, pause: Story.Second / 2);
        return answer ?? throw new TimeoutException("The purge has not ended.");
    }

    private void Stop(IReadOnlyCollection<SimulatedServer> servers, TimeSpan within)
    {
        foreach (var server in servers) server.StopsInOrder();
        Story.RunUntil(() => !servers.Any(server => server.IsUp), "the servers stop", within);
    }

    private void HasEveryWrite() => Assert.True(
        _cluster.Catalogue.PlansForLatest()[0].Pieces[^1].Last.Index >= World.Protocol.CommittedIndex);
}
