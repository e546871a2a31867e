using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Snapshots;
using RaftAkka.Testing;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

/// <summary>The follower's part of an installation.</summary>
public sealed class SnapshotInstallationTests : ServerStory
{
    [Fact]
    public void A_chunk_is_stored_and_acknowledged_to_the_leader()
    {
        FollowsAnn(term: 5, log: [1, 1]);

        Ann.Sends(term: 5, Snapshot(9, 5));
        Assert.Equal(Id(9, 5), Streams.Hears<ReceiveChunk>().Chunk.Last);
        Ann.HearsNothing();

        Streams.Says(new ChunkReceived(new Term(5), Id(9, 5), NextOffset: 3));
        var stored = Ann.Hears<SnapshotChunkStored>();
        Assert.Equal((Id(9, 5), 3), (stored.Last, stored.NextOffset));
        Assert.Equal((At(2), At(0), At(0)), Indexes());
    }

    [Fact]
    public void A_snapshot_that_replaces_the_log_is_acknowledged_when_durable()
    {
        Installs(Snapshot(9, 5));

        var compact = Disk.Compacts();
        Assert.Equal(Id(9, 5), compact.Base);
        Assert.Equal(Id(9, 5), Machine.Hears<RestoreSnapshot>().Snapshot.Last);
        Assert.Equal((At(9), At(9), At(0)), Indexes());
        Ann.HearsNothing();

        Disk.Finishes(compact);
        var stored = Ann.Hears<SnapshotChunkStored>();
        Assert.Equal((Id(9, 5), 1000), (stored.Last, stored.NextOffset));
    }

    [Fact]
    public void The_applied_index_changes_after_the_machine_is_restored()
    {
        Installs(Snapshot(9, 5));
        Assert.Equal(At(0), Status().AppliedIndex);

        Machine.Hears<RestoreSnapshot>();
        Machine.Says(new SnapshotRestored(At(9)));
        Assert.Equal(At(9), Status().AppliedIndex);

        Ann.Appends(term: 5, previous: Id(9, 5), Entries(10, 5), commit: 10);
        Assert.Equal([Id(10, 5)], MachineApplies().Entries.Ids());
    }

    [Fact]
    public void Entries_after_the_snapshot_are_kept_if_the_log_has_its_last_entry()
    {
        FollowsAnn(term: 5, log: [1, 1, 5, 5], commit: 1);

        Streams.Says(new SnapshotReceived(Snapshot(3, 5), new Term(5)));

        Assert.Equal(Id(3, 5), Disk.Compacts().Base);
        Assert.Equal((At(4), At(3), At(0)), Indexes());
    }

    [Fact]
    public void Entries_that_conflict_with_the_snapshot_are_dropped()
    {
        FollowsAnn(term: 5, log: [1, 1, 2, 2, 2, 2], commit: 1);

        Streams.Says(new SnapshotReceived(Snapshot(3, 5), new Term(5)));

        Assert.Equal((At(3), At(3), At(0)), Indexes());
    }

    [Fact]
    public void A_snapshot_of_committed_entries_is_not_installed()
    {
        FollowsAnn(term: 5, log: [1, 1, 5, 5], commit: 3);

        Ann.Sends(term: 5, Snapshot(3, 5));

        Streams.HearsNothing();
        Assert.Equal(At(3), Ann.Hears<AppendAccepted>().Matched);
        Assert.Equal((At(4), At(3), At(0)), Indexes());
    }

    [Fact]
    public void A_snapshot_that_entries_overtook_changes_nothing()
    {
        FollowsAnn(term: 5, log: [1, 1], commit: 1);
        Ann.Sends(term: 5, Snapshot(3, 5));
        Streams.Hears<ReceiveChunk>();
        Ann.Appends(term: 5, previous: Id(2, 1), Entries(3, 5, 5), commit: 4);
        Disk.CatchesUp();
        Machine.HearsAll();

        Streams.Says(new SnapshotReceived(Snapshot(3, 5), new Term(5)));

        Disk.HearsNothing();
        Machine.HearsNothing();
        Assert.Equal(At(4), Status().CommitIndex);
    }

    [Fact]
    public void A_snapshot_that_arrives_twice_is_installed_once()
    {
        Installs(Snapshot(9, 5));
        Disk.CatchesUp();
        Machine.Hears<RestoreSnapshot>();
        Ann.HearsAll();

        ForBeats(30, () =>   // Three times the longest election timeout.
        {
            Ann.Sends(term: 5, Snapshot(9, 5), offset: 997);
            Streams.Says(new SnapshotReceived(Snapshot(9, 5), new Term(5)));
        });

        Streams.HearsNothing();
        Machine.HearsNothing();
        Disk.HearsNothing();
        Assert.All(Ann.HearsAll(), message => Assert.Equal(At(9), Assert.IsType<AppendAccepted>(message).Matched));
        Assert.Equal(ServerRole.Follower, Role().Role);
    }

    [Fact]
    public void Chunks_count_as_contact_with_the_leader()
    {
        FollowsAnn(term: 5, log: [1, 1]);

        var offset = 0;
        ForBeats(30, () => Ann.Sends(term: 5, Snapshot(9, 5), offset += 3));

        Assert.Equal((ServerRole.Follower, 5), Role());
        Assert.Equal(Ann.Id, Status().View.Leader);
    }

    [Fact]
    public void A_chunk_of_an_older_term_is_rejected_with_the_newer_term()
    {
        FollowsAnn(term: 5, log: [1, 1]);

        Bea.Sends(term: 4, Snapshot(9, 4));

        Streams.HearsNothing();
        Assert.Equal(new Term(5), Bea.Hears<SnapshotChunkStored>().Header.Term);
    }

    [Theory]
    [InlineData(ServerRole.Follower)]
    [InlineData(ServerRole.PreCandidate)]
    [InlineData(ServerRole.Candidate)]
    [InlineData(ServerRole.Leader)]
    public void A_chunk_is_not_stored_before_its_leader_is_followed(ServerRole role)
    {
        if (role == ServerRole.Follower) Follows(term: 5);
        else if (role == ServerRole.PreCandidate) AsksForPreVotes(term: 5);
        else if (role == ServerRole.Candidate) Campaigns(term: 5);
        else Leads(term: 5);

        Bea.Sends(term: 6, Snapshot(9, 6));
        Assert.Equal((ServerRole.Follower, 6), Role());   // The term is newer (§5.1).
        Assert.Null(Status().View.Leader);
        Streams.HearsNothing();

        Bea.Beats(term: 6, Id(9, 6));
        Bea.Sends(term: 6, Snapshot(9, 6));
        Streams.Hears<ReceiveChunk>();
    }

    [Fact]
    public void An_acknowledgement_for_an_older_leader_is_not_sent()
    {
        FollowsAnn(term: 5, log: [1, 1]);
        Ann.Sends(term: 5, Snapshot(9, 5));
        Bea.Beats(term: 6, Id(2, 1));
        Disk.CatchesUp();
        ForgetAllThatWasSaid();

        Streams.Says(new ChunkReceived(new Term(5), Id(9, 5), NextOffset: 3));

        Ann.HearsNothing();
        Bea.HearsNothing();
    }

    // Its own snapshot of that entry may be shorter, and it would call the answer impossible.
    [Fact]
    public void A_new_leader_is_not_told_the_length_of_the_last_leaders_snapshot()
    {
        FollowsAnn(term: 5, log: [1, 1]);
        Bea.Beats(term: 6, Id(9, 5));

        Streams.Says(new SnapshotReceived(Snapshot(9, 5), new Term(5)));
        Disk.CatchesUp();

        Assert.Equal(At(9), Status().CommitIndex);
        Assert.Empty(Bea.HearsAll().OfType<SnapshotChunkStored>());
    }

    [Fact]
    public void A_snapshot_of_a_deposed_leader_is_still_installed()
    {
        FollowsAnn(term: 5, log: [1, 1]);
        Ann.Sends(term: 5, Snapshot(9, 5));
        WaitUntil(ServerRole.PreCandidate);

        Streams.Says(new SnapshotReceived(Snapshot(9, 5), new Term(5)));

        Assert.Equal(Id(9, 5), Machine.Hears<RestoreSnapshot>().Snapshot.Last);
        Assert.Equal((At(9), At(9), At(0)), Indexes());
    }

    [Fact]
    public void An_installation_replaces_entries_that_are_being_read_for_the_machine()
    {
        FollowsAnn(term: 5, log: [1, 1, 5], commit: 2, cached: 0);
        var read = Disk.Hears<ReadLog>();

        Streams.Says(new SnapshotReceived(Snapshot(9, 5), new Term(5)));
        Disk.Says(new LogRead(read.From, Entries(1, 1, 1), read.Token));

        Assert.IsType<RestoreSnapshot>(Assert.Single(Machine.HearsAll()));
        Machine.Says(new SnapshotRestored(At(9)));
        Ann.Appends(term: 5, previous: Id(9, 5), Entries(10, 5), commit: 10);
        Assert.Equal([Id(10, 5)], MachineApplies().Entries.Ids());
    }

    [Fact]
    public void An_installation_does_not_wait_for_the_machine()
    {
        FollowsAnn(term: 5, log: [1, 1, 5], commit: 2);
        Machine.Hears<ApplyEntries>();

        Streams.Says(new SnapshotReceived(Snapshot(9, 5), new Term(5)));
        Machine.Hears<RestoreSnapshot>();
        Machine.Says(new Applied(At(2)));
        Assert.Equal(At(2), Status().AppliedIndex);
        Machine.Says(new SnapshotRestored(At(9)));
        Assert.Equal(At(9), Status().AppliedIndex);
    }

    [Fact]
    public void Snapshots_are_pruned_after_the_machine_has_read_them()
    {
        Installs(Snapshot(9, 5));
        Streams.Says(new SnapshotReceived(Snapshot(20, 5), new Term(5)));
        Snapshots.HearsNothing();

        Machine.Says(new SnapshotRestored(At(9)));
        Snapshots.HearsNothing();
        Machine.Says(new SnapshotRestored(At(20)));
        Snapshots.Hears<PruneSnapshots>();
        Assert.Equal((At(20), At(20), At(20)), Indexes());
    }

    [Fact]
    public void An_installation_that_replaces_the_log_drops_its_uncommitted_configuration()
    {
        FollowsAnn(term: 5, log: [5, 5]);
        Ann.Appends(5, Id(2, 5), LogSlice.Of(OfMembers(3, 5, Logs.Members("ann bea cid sam"))));
        Disk.CatchesUp();
        Bea.Beats(6, Id(2, 6));
        ForgetAllThatWasSaid();

        Bea.Sends(6, Snapshot(2, 6));
        Streams.Says(new SnapshotReceived(Snapshot(2, 6), new Term(6)));
        Cora.Says(new AskMembers(Cluster, Group));

        Assert.Equal("(ann bea sam)", $"{Cora.Hears<MembersReport>().Members}");
    }

    [Fact]
    public void Earlier_writes_do_not_acknowledge_entries_that_a_snapshot_replaced()
    {
        FollowsAnn(term: 5, log: [1]);
        Ann.Appends(term: 5, previous: Id(1, 1), Entries(2, 5, 5));
        var older = Disk.Takes();
        Bea.Beats(term: 6, EntryId.Zero);
        Streams.Says(new SnapshotReceived(Snapshot(9, 6), new Term(6)));
        ForgetAllThatWasSaid();

        Disk.Finishes(older);
        Bea.Beats(term: 6, Id(9, 6));

        Assert.DoesNotContain(Bea.HearsAll(), message => message is AppendAccepted accepted && accepted.Matched > At(0));
    }

    [Fact]
    public void A_candidate_does_not_tell_the_winner_of_its_term_to_start_the_snapshot_over()
    {
        Campaigns(term: 5);

        Ann.Sends(term: 5, Snapshot(9, 5));

        Ann.HearsNothing();
    }

    [Fact]
    public void A_server_that_knows_no_leader_acknowledges_a_snapshot_to_nobody()
    {
        Follows(term: 5);

        Streams.Says(new SnapshotReceived(Snapshot(9, 5), new Term(5)));
        Disk.CatchesUp();

        NothingFailed();
        Assert.All(Peers, peer => peer.HearsNothing());
    }

    private void Installs(StoredSnapshot snapshot)
    {
        FollowsAnn(term: 5, log: [1, 1]);
        Ann.Sends(term: 5, snapshot);
        Streams.Hears<ReceiveChunk>();
        Streams.Says(new SnapshotReceived(snapshot, new Term(5)));
    }
}
