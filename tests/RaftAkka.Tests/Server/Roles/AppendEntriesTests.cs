using RaftAkka.Testing;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

public sealed class AppendEntriesTests : ServerStory
{
    [Fact]
    public void Entries_are_acknowledged_after_they_are_on_disk()
    {
        FollowsAnn(term: 5, log: [5]);

        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5, 5));
        var write = Disk.Takes();
        Assert.Equal([Id(2, 5), Id(3, 5)], write.Entries.Ids());
        Ann.HearsNothing();

        Disk.Finishes(write);
        Assert.Equal(At(3), Ann.Hears<AppendAccepted>().Matched);
    }

    [Fact]
    public void Each_append_is_acknowledged_by_its_own_write()
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5));
        Ann.Appends(term: 5, previous: Id(2, 5), Entries(3, 5));
        var (first, second) = (Disk.Takes(), Disk.Takes());

        Disk.Finishes(first);
        Assert.Equal(At(2), Ann.Hears<AppendAccepted>().Matched);
        Ann.HearsNothing();

        Disk.Finishes(second);
        Assert.Equal(At(3), Ann.Hears<AppendAccepted>().Matched);
    }

    [Fact]
    public void A_heartbeat_is_answered_at_once_with_the_durable_index()
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5, 5));

        Ann.Beats(term: 5, previous: Id(3, 5));
        Assert.Equal(At(1), Ann.Hears<AppendAccepted>().Matched);   // This server lives, however slow its disk is.
        Ann.HearsNothing();

        Disk.CatchesUp();
        Assert.Equal(At(3), Assert.IsType<AppendAccepted>(Assert.Single(Ann.HearsAll())).Matched);   // Once for both.
    }

    [Fact]
    public void A_heartbeat_acknowledges_only_the_entries_that_it_proves()
    {
        FollowsAnn(term: 5, log: [3, 4, 4]);

        Ann.Beats(term: 5, previous: Id(1, 3));

        Assert.Equal(At(1), Ann.Hears<AppendAccepted>().Matched);   // The later entries may differ from Ann's log.
    }

    [Fact]
    public void A_duplicate_append_is_written_once_and_acknowledged_twice()
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5));
        Disk.CatchesUp();
        Assert.Equal(At(2), Ann.Hears<AppendAccepted>().Matched);

        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5));

        Assert.Equal(At(2), Ann.Hears<AppendAccepted>().Matched);
        Disk.HearsNothing();
    }

    [Fact]
    public void A_late_append_does_not_truncate_newer_entries()
    {
        FollowsAnn(term: 5, log: [5, 5, 5, 5]);

        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5));

        Assert.Equal(At(4), Status().LastIndex);
        Disk.HearsNothing();
    }

    [Fact]
    public void A_follower_with_a_short_log_reports_its_end()
    {
        FollowsAnn(term: 5, log: [3, 3]);

        Ann.Appends(term: 5, previous: Id(6, 5), Entries(7, 5));

        var rejected = Ann.Hears<AppendRejected>();
        Assert.Equal((Id(6, 5), Id(3, 0)), (rejected.Rejected, rejected.Conflict));
        Disk.HearsNothing();
    }

    [Fact]
    public void A_diverged_follower_reports_the_start_of_the_conflicting_term()
    {
        FollowsAnn(term: 5, log: [1, 2, 2, 2]);

        Ann.Appends(term: 5, previous: Id(4, 4), Entries(5, 5));

        var rejected = Ann.Hears<AppendRejected>();
        Assert.Equal((Id(4, 4), Id(2, 2)), (rejected.Rejected, rejected.Conflict));
        Assert.Equal(At(4), Status().LastIndex);
    }

    [Fact]
    public void The_leaders_entries_replace_conflicting_ones_and_all_after_them()
    {
        FollowsAnn(term: 3, log: [1, 1, 2, 2]);

        Ann.Appends(term: 3, previous: Id(1, 1), Entries(2, 1, 3));

        Assert.Equal([Id(3, 3)], Disk.Takes().Entries.Ids());   // Entry 2 is there already.
        Assert.Equal(At(3), Status().LastIndex);
        Disk.CatchesUp();
        Assert.Equal(At(3), Ann.Hears<AppendAccepted>().Matched);
    }

    [Fact]
    public void A_late_acknowledgement_does_not_count_for_a_replacing_entry()
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5));
        var old = Disk.Takes();
        Bea.Appends(term: 6, previous: Id(1, 5), Entries(2, 6));   // Another entry at the same index.

        var term = Disk.Takes();

        Disk.Finishes(old);
        Disk.Finishes(term);
        Bea.Beats(term: 6, previous: Id(2, 6));
        Assert.Equal(At(1), Bea.Hears<AppendAccepted>().Matched);

        Disk.CatchesUp();
        Assert.Equal(At(2), Bea.Hears<AppendAccepted>().Matched);
    }

    [Fact]
    public void Entries_are_not_acknowledged_before_the_new_term_is_on_disk()
    {
        // If the server forgot term 6, Ann could replace entries in term 5 that Bea considers matched.
        FollowsAnn(term: 5, log: [4]);
        Bea.Beats(term: 6, previous: Id(1, 4));
        Bea.HearsNothing();

        Disk.CatchesUp();
        Assert.Equal((At(1), new Term(6)), (Bea.Hears<AppendAccepted>() is var reply ? reply.Matched : default, reply.Header.Term));
    }

    [Fact]
    public void An_unsent_acknowledgement_to_an_older_leader_is_dropped()
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5));
        Bea.Beats(term: 6, previous: Id(1, 5));

        Disk.CatchesUp();

        Ann.HearsNothing();
    }

    [Fact]
    public void The_leaders_commit_index_is_followed()
    {
        FollowsAnn(term: 5, log: [5, 5]);

        Ann.Appends(term: 5, previous: Id(2, 5), Entries(3, 5), commit: 3);
        Assert.Equal([Id(1, 5), Id(2, 5), Id(3, 5)], MachineApplies().Entries.Ids());
        Assert.Equal((At(3), At(3), At(3)), Indexes());

        Ann.Beats(term: 5, previous: Id(3, 5), commit: 1);   // A late message reverts nothing.
        Assert.Equal(At(3), Status().CommitIndex);
    }

    [Fact]
    public void An_announcement_of_the_commit_index_is_followed_and_not_answered()
    {
        FollowsAnn(term: 5, log: [5, 5]);

        Ann.Announces(term: 5, previous: Id(2, 5), commit: 2);

        Assert.Equal(At(2), Status().CommitIndex);
        Ann.HearsNothing();
    }

    [Fact]
    public void An_announcement_is_rejected_if_the_follower_lacks_entries()
    {
        FollowsAnn(term: 5, log: [5, 5]);

        Ann.Announces(term: 5, previous: Id(3, 5), commit: 3);

        Assert.Equal(Id(3, 5), Ann.Hears<AppendRejected>().Rejected);
    }

    [Fact]
    public void A_stale_follower_commits_only_entries_that_the_message_proves()
    {
        // It has entries of term 2 from index 3 on that Ann has not; Ann has committed others there.
        FollowsAnn(term: 3, log: [1, 1, 2, 2, 2]);

        Ann.Beats(term: 3, previous: Id(2, 1), commit: 5);

        Assert.Equal(At(2), Status().CommitIndex);
        Assert.Equal([Id(1, 1), Id(2, 1)], Machine.Hears<RaftAkka.Machine.ApplyEntries>().Entries.Ids());
    }

    [Fact]
    public void A_rejected_append_commits_nothing()
    {
        FollowsAnn(term: 3, log: [1, 1, 2]);

        Ann.Appends(term: 3, previous: Id(3, 3), Entries(4, 3), commit: 4);

        Assert.Equal(At(0), Status().CommitIndex);
        Machine.HearsNothing();
    }

    [Fact]
    public void An_append_that_would_replace_a_committed_entry_is_dropped_with_its_term()
    {
        FollowsAnn(term: 5, log: [5, 5], commit: 2);

        DropsWithOneWarning(
            "entry 2@5, which is committed here", () => Bea.Appends(term: 6, previous: Id(1, 5), Entries(2, 6)));

        Disk.HearsNothing();
        Assert.Equal((ServerRole.Follower, 5), Role());
    }
}
