using RaftAkka.Server.Archiving;
using RaftAkka.Testing;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

public sealed class LeaderTests : ServerStory
{
    [Fact]
    public void A_leader_starts_with_an_entry_of_its_term()
    {
        Campaigns(term: 5, log: [3, 4]);

        Ann.Votes(term: 5);

        var entry = Assert.Single(Disk.Takes().Entries);
        Assert.Equal((Id(3, 5), EntryKind.NoOp), (entry.Id, entry.Kind));   // §8
        var append = Ann.Hears<AppendEntries>();   // Before its own disk is done with it.
        Assert.Equal((Id(2, 4), new Term(5), At(0)), (append.Previous, append.Header.Term, append.LeaderCommit));
        Assert.Same(entry, Assert.Single(append.Entries));
        Assert.Same(entry, Assert.Single(Bea.Hears<AppendEntries>().Entries));
    }

    [Fact]
    public void A_leader_counts_itself_after_its_own_write_is_on_disk()
    {
        Campaigns(term: 5);
        Ann.Votes(term: 5);

        Ann.Accepts(term: 5, matched: 1);
        Assert.Equal(At(0), Status().CommitIndex);

        Disk.CatchesUp();
        Assert.Equal(At(1), Status().CommitIndex);
    }

    [Fact]
    public void A_majority_of_followers_commits_before_the_leaders_own_disk()
    {
        Campaigns(term: 5);
        Ann.Votes(term: 5);

        Ann.Accepts(term: 5, matched: 1);
        Bea.Accepts(term: 5, matched: 1);

        Assert.Equal(At(1), Status().CommitIndex);
    }

    [Fact]
    public void A_duplicate_acceptance_counts_once()
    {
        Leads(term: 5, servers: 5);

        Ann.Accepts(term: 5, matched: 1);
        Ann.Accepts(term: 5, matched: 1);
        Assert.Equal(At(0), Status().CommitIndex);

        Bea.Accepts(term: 5, matched: 1);
        Assert.Equal(At(1), Status().CommitIndex);
    }

    [Fact]
    public void An_acceptance_of_an_earlier_term_does_not_count()
    {
        Leads(term: 5);

        Ann.Accepts(term: 4, matched: 1);

        Assert.Equal(At(0), Status().CommitIndex);
    }

    [Fact]
    public void An_acceptance_beyond_the_leaders_log_is_ignored()
    {
        Leads(term: 5);

        Ann.Accepts(term: 5, matched: 9);

        Assert.Equal((At(1), At(0), At(0)), Indexes());
        Assert.Equal(ServerRole.Leader, Role().Role);
    }

    [Fact]
    public void Figure_8_an_older_entry_is_committed_only_with_one_of_the_own_term()
    {
        // (c): Sam leads term 4 and has brought entry 2@2 to a majority of five; the next leader may replace it.
        Leads(term: 4, log: [1, 2], servers: 5);
        Ann.Accepts(term: 4, matched: 2);
        Bea.Accepts(term: 4, matched: 2);
        Assert.Equal(At(0), Status().CommitIndex);
        Machine.HearsNothing();

        // (e): an entry of term 4 on a majority commits it and all before it.
        Ann.Accepts(term: 4, matched: 3);
        Bea.Accepts(term: 4, matched: 3);
        Assert.Equal(At(3), Status().CommitIndex);
        Assert.Equal([Id(1, 1), Id(2, 2), Id(3, 4)], MachineApplies().Entries.Ids());
    }

    [Fact]
    public void Without_new_entries_followers_learn_the_commit_index_within_a_heartbeat()
    {
        LeadsInHarmony(term: 5);
        Wait(20);
        Cora.Proposes(batch: 1);
        Disk.CatchesUp();
        ForgetAllThatWasSaid();

        Ann.Accepts(term: 5, matched: 2);
        Assert.Equal(At(2), Status().CommitIndex);
        Ann.HearsNothing();   // A message per commit would be a fifth of all messages, and only followers that serve reads need it.

        Wait(30);
        var announcement = Ann.Hears<AppendEntries>();
        Assert.Equal((Id(2, 5), At(2), 0), (announcement.Previous, announcement.LeaderCommit, announcement.Entries.Count));
        Assert.True(announcement.IsAnnouncement);   // There is nothing to answer.
        Bea.HearsNothing();   // It has not said that it has the entry: there is nothing that it could commit.
    }

    [Fact]
    public void A_follower_with_waiting_clients_gets_the_commit_index_before_its_own_answer_counts()
    {
        LeadsInHarmony(term: 5);
        Bea.Says(new AppendAccepted(Bea.Header(term: 5), At(1), ReadRound.None) { WantsCommits = true });
        Cora.Proposes(batch: 1);
        Disk.CatchesUp();
        ForgetAllThatWasSaid();

        Ann.Accepts(term: 5, matched: 2);

        Assert.Equal(At(2), Bea.Hears<AppendEntries>().LeaderCommit);
        Ann.HearsNothing();
    }

    [Fact]
    public void A_commit_index_is_announced_once()
    {
        LeadsInHarmony(term: 5);
        Wait(20);
        Cora.Proposes(batch: 1);
        Disk.CatchesUp();
        Ann.Accepts(term: 5, matched: 2);
        Wait(30);
        ForgetAllThatWasSaid();

        Cora.Proposes(batch: 2);
        Assert.Equal(At(2), Ann.Hears<AppendEntries>().LeaderCommit);
        Wait(50);

        Assert.False(Ann.Hears<AppendEntries>().IsAnnouncement);   // The heartbeat that is due.
        Ann.HearsNothing();
    }

    [Fact]
    public void New_entries_carry_the_commit_index()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(batch: 1);
        Disk.CatchesUp();
        ForgetAllThatWasSaid();

        AllAtOnce(() =>
        {
            Cora.Proposes(batch: 2);
            Ann.Accepts(term: 5, matched: 2);
        });

        var append = Ann.Hears<AppendEntries>();
        Assert.Equal((At(2), 1), (append.LeaderCommit, append.Entries.Count));
        Ann.HearsNothing();
    }

    [Fact]
    public void Idle_followers_get_a_heartbeat_every_50_ms()
    {
        LeadsInHarmony(term: 5);

        Wait(50);
        var beat = Ann.Hears<AppendEntries>();
        Assert.Equal((Id(1, 5), At(1), 0), (beat.Previous, beat.LeaderCommit, beat.Entries.Count));
        Bea.Hears<AppendEntries>();

        Wait(50);
        Ann.Hears<AppendEntries>();
        Ann.HearsNothing();
    }

    [Fact]
    public void Followers_that_just_got_a_message_get_no_heartbeat()
    {
        LeadsInHarmony(term: 5);
        Wait(49);
        Cora.Proposes(batch: 1);
        Assert.Single(Ann.Hears<AppendEntries>().Entries);

        Wait(1);
        Ann.HearsNothing();

        Wait(50);
        Assert.Empty(Ann.Hears<AppendEntries>().Entries);
    }

    [Fact]
    public void A_leader_without_answers_of_a_majority_steps_down_within_its_term()
    {
        LeadsInHarmony(term: 5, servers: 5);

        Wait(400);
        Ann.Accepts(term: 5, matched: 1);   // One of four: two are needed besides the leader.
        Assert.Equal((ServerRole.Leader, 5), Role());

        Wait(100);
        Assert.Equal((ServerRole.Follower, 5), Role());
        Assert.Null(Status().View.Leader);
    }

    [Fact]
    public void A_leader_with_answers_of_a_majority_keeps_leading()
    {
        LeadsInHarmony(term: 5, servers: 5);

        Wait(400);
        Ann.Accepts(term: 5, matched: 1);
        Bea.Rejects(term: 5, rejected: Id(1, 5), conflict: Id(1, 0));   // A rejection also shows that the follower is alive.
        Wait(400);

        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void Answers_of_an_earlier_term_do_not_count_as_contact()
    {
        LeadsInHarmony(term: 5);

        Wait(400);
        Ann.Accepts(term: 4, matched: 1);
        Wait(100);

        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void A_single_server_keeps_leading()
    {
        Follows(term: 4, servers: 1);
        Disk.CatchesUp();
        Disk.CatchesUp();
        MachineApplies();

        Wait(5_000);
        Cora.Proposes(batch: 1);
        Disk.CatchesUp();

        Assert.Equal((ServerRole.Leader, 5), Role());
        Assert.Equal(1, Assert.Single(MachineApplies().Waiters).Batch);
    }

    [Fact]
    public void A_newer_term_ends_leadership()
    {
        LeadsInHarmony(term: 5);

        Ann.Rejects(term: 7, rejected: Id(1, 5), conflict: EntryId.Zero);

        Assert.Equal((ServerRole.Follower, 7), Role());
        Assert.Equal(new HardState(new Term(7), null), Disk.Takes().HardState);
    }

    [Fact]
    public void A_newer_leader_is_followed_and_its_entries_are_appended()
    {
        LeadsInHarmony(term: 5);

        Ann.Appends(term: 6, previous: Id(1, 5), Entries(2, 6));
        Disk.CatchesUp();

        Assert.Equal(At(2), Ann.Hears<AppendAccepted>().Matched);
        Assert.Equal(Ann.Id, Status().View.Leader);
    }

    [Fact]
    public void A_leader_ignores_candidates()
    {
        LeadsInHarmony(term: 5);

        Ann.AsksForVote(term: 9, last: Id(9, 8));
        Ann.AsksForPreVote(proposed: 9, last: Id(9, 8));

        Assert.False(Ann.Hears<PreVoteReply>().Granted);
        Ann.HearsNothing();
        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void A_leader_of_an_older_term_learns_of_the_newer_one()
    {
        LeadsInHarmony(term: 5);

        Ann.Appends(term: 4, previous: EntryId.Zero, Entries(1, 4));

        Assert.Equal(new Term(5), Ann.Hears<AppendRejected>().Header.Term);
        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void Another_leader_of_its_own_term_is_ignored()
    {
        LeadsInHarmony(term: 5);

        DropsWithOneWarning("only the leader of term 5 sends it, which is sam", () => Ann.Beats(term: 5, previous: Id(1, 5)));

        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void A_retiring_leader_names_its_last_commit_for_the_backups()
    {
        LeadsInHarmony(term: 5, log: [4]);

        Clem.Says(new Retire());

        Assert.Equal(At(2), Clem.Hears<Retired>().CommittedAsLeader);
    }

    [Fact]
    public void The_answer_of_a_server_that_an_uncommitted_entry_removes_does_not_count()
    {
        FollowsAnn(term: 4, servers: 4);
        var without = Configuration.Of(Members("ann bea sam").Members, [Cid.Id]);
        Ann.Appends(term: 4, EntryId.Zero, LogSlice.Of(
            OfMembers(1, 4, Members("ann bea cid~ sam")), OfMembers(2, 4, without)));
        Disk.CatchesUp();
        WinsTerm(5);

        Cid.Accepts(term: 5, matched: 3);

        NothingFailed();
        Assert.Equal(At(0), Indexes().Commit);
    }
}
