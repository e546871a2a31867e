using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>A follower's disk was rolled back, or two processes run on copies of it.</summary>
public sealed class RollbackTests : ServerStory
{
    private static readonly DiskId AnnsDisk = new(21);
    private static readonly DiskId BeasDisk = new(31);

    [Fact]
    public void A_follower_that_rejects_acknowledged_entries_no_longer_counts()
    {
        LeadsWithAnnUpTo(4);

        var round = AnnRejects(index: 4);
        Ann.Rejects(6, Id(4, 6), Id(2, 0), round);

        Assert.Equal(DiskId.RolledBack, Members().Find(Ann.Id)!.Disk);
        Assert.Contains(Status().Problems, problem => problem.Contains("ann", StringComparison.Ordinal));

        // Ann's acknowledgements no longer count, so Bea and Ann do not form a majority.
        Cora.Proposes(9);
        Disk.CatchesUp();
        var before = Indexes().Commit;
        Ann.Accepts(6, (int)Indexes().Last.Value);
        Assert.Equal(before, Indexes().Commit);
    }

    [Fact]
    public void It_learns_this_after_the_commit_together_with_the_members()
    {
        LeadsWithAnnUpTo(4);
        Ann.Rejects(6, Id(4, 6), Id(2, 0), AnnRejects(index: 4));
        Disk.CatchesUp();
        Bea.Accepts(6, (int)Indexes().Last.Value);
        Ann.HearsAll();

        Ann.Accepts(6, 1);

        var refused = Ann.Hears<DiskRefused>();
        Assert.Equal((AnnsDisk, true), (refused.Disk, refused.IsRolledBack));
        Assert.Contains(refused.View!.Members, member => member.Server == Bea.Id);
    }

    // The follower also rejects the entries that the leader has sent since. The length of its log is proof enough.
    [Fact]
    public void A_follower_whose_log_ends_before_its_acknowledgement_no_longer_counts()
    {
        LeadsWithAnnUpTo(4);
        Cora.Proposes(3);

        Ann.Rejects(6, Id(5, 6), Id(2, 0), round: 0);
        Wait(60);
        var round = (int)Ann.HearsAll().OfType<AppendEntries>().Last().Round.Value;
        Ann.Rejects(6, Id(5, 6), Id(2, 0), round);

        Assert.Equal(DiskId.RolledBack, Members().Find(Ann.Id)!.Disk);
    }

    // The network delays, reorders and duplicates messages: the rejection is older than the acknowledgement.
    [Fact]
    public void Repeated_old_rejections_prove_nothing()
    {
        LeadsWithAnnUpTo(4);

        AnnRejects(index: 4);
        Times(20, () => Ann.Rejects(6, Id(4, 6), Id(2, 0), round: 0));

        Assert.Equal(AnnsDisk, Members().Find(Ann.Id)!.Disk);
        Assert.Empty(Status().Problems);
    }

    // §8: until an entry of its term is committed, the leader's commit index may be outdated.
    [Fact]
    public void A_check_for_a_rolled_back_disk_answers_no_read_before_the_terms_first_commit()
    {
        WinsTermSix();
        Ann.Accepts(6, matched: 1);
        Cora.Reads(batch: 7);

        Ann.Rejects(6, Id(1, 5), Id(1, 0));
        Wait(60);
        Bea.Accepts(6, matched: 1, LastRound());
        Assert.Empty(Machine.HearsAll().OfType<AnswerQueries>());

        Bea.Accepts(6, matched: 2);
        Wait(60);
        Bea.Accepts(6, matched: 2, LastRound());
        Assert.Equal(7, Assert.Single(Machine.HearsAll().OfType<AnswerQueries>()).Reads[0].Batch);

        int LastRound() => (int)Bea.HearsAll().OfType<AppendEntries>().Last().Round.Value;
    }

    [Fact]
    public void A_later_acceptance_clears_the_suspicion()
    {
        LeadsWithAnnUpTo(4);
        var round = AnnRejects(index: 4);

        Ann.Accepts(6, 4, round);

        // Another old rejection begins another question, and proves nothing either.
        Ann.Rejects(6, Id(4, 6), Id(2, 0), round);
        Assert.Equal(AnnsDisk, Members().Find(Ann.Id)!.Disk);
    }

    [Fact]
    public void A_rejection_of_unacknowledged_entries_only_moves_the_next_index()
    {
        LeadsWithAnnUpTo(2);

        Ann.Rejects(6, Id(4, 6), Id(3, 0), round: 0);

        Assert.Equal(Id(2, 6), Ann.HearsAll().OfType<AppendEntries>().Last().Previous);
        Assert.Equal(AnnsDisk, Members().Find(Ann.Id)!.Disk);
    }

    [Fact]
    public void A_server_with_a_rolled_back_disk_stops_taking_part_and_logs_the_reason()
    {
        FollowsAnn(term: 5, log: [5]);

        Ann.Says(new DiskRefused(new MessageHeader(Cluster, Group, Ann.Id, new Term(5)), DiskId.Unknown) { IsRolledBack = true });

        Assert.Contains("has lost acknowledged entries", Assert.Single(Status().Problems), StringComparison.Ordinal);
        Cora.Proposes(1);
        Assert.Contains("is no longer part of the cluster", Cora.Hears<ProposalRefused>().Facts, StringComparison.Ordinal);
        Wait(10_000);
        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    // The server was wiped or down for a long time, so all members that it knows may have been removed.
    [Fact]
    public void A_server_that_does_not_count_sends_clients_to_the_members()
    {
        FollowsAnn(term: 5, log: [5]);
        var now = new ClusterView(new Term(7), Tim.Id, [new MemberAddress(Tim.Id, "tim:4053"), new MemberAddress(Cid.Id, "cid:4053")])
        {
            MembersIndex = new LogIndex(90),
        };

        Ann.Says(new DiskRefused(new MessageHeader(Cluster, Group, Ann.Id, new Term(5)), DiskId.Unknown) { View = now });

        Assert.Null(Status().View.Leader);   // It hears none, so it cannot know when that one leads no more.
        Assert.Equal([Tim.Id, Cid.Id], Status().View.Members.Select(member => member.Server));
    }

    [Fact]
    public void A_late_acceptance_does_not_hide_a_rollback()
    {
        LeadsWithAnnUpTo(4);
        var round = AnnRejects(index: 4);

        Ann.Accepts(6, matched: 4, round: 0);
        Ann.Rejects(6, Id(4, 6), Id(2, 0), round);

        Assert.Equal(DiskId.RolledBack, Members().Find(Ann.Id)!.Disk);
    }

    /// <summary>Leads term 6 among Ann and Bea, whose disks are known; Ann has acknowledged the log up to an index.</summary>
    [Fact]
    public void A_rollback_is_found_before_the_terms_first_commit_if_no_read_waits()
    {
        WinsTermSix();
        Ann.Accepts(6, matched: 1);
        Ann.Rejects(6, Id(1, 5), Id(1, 0));
        Wait(60);
        var round = (int)Ann.HearsAll().OfType<AppendEntries>().Last().Round.Value;

        Ann.Rejects(6, Id(1, 5), Id(1, 0), round);

        Assert.Equal(LogIndex.Zero, Status().Progress.Single(one => one.Server == Ann.Id).Match);
    }

    [Fact]
    public void A_rollback_is_found_while_reads_wait()
    {
        LeadsWithAnnUpTo(4);
        Cora.Reads(batch: 7);
        Cora.Reads(batch: 8);

        Ann.Rejects(6, Id(4, 6), Id(2, 0), AnnRejects(index: 4));

        Assert.Equal(DiskId.RolledBack, Members().Find(Ann.Id)!.Disk);
    }

    [Fact]
    public void A_rolled_back_follower_holds_no_entry_for_the_majority()
    {
        LeadsWithAnnUpTo(4);

        Ann.Rejects(6, Id(4, 6), Id(2, 0), AnnRejects(index: 4));

        Assert.Equal(LogIndex.Zero, Status().Progress.Single(one => one.Server == Ann.Id).Match);
    }

    [Fact]
    public void A_follower_without_a_disk_id_cannot_be_marked_and_gets_its_lost_entries_again()
    {
        LeadsInHarmony(term: 6, log: [5, 5, 5]);
        var round = AnnRejects(index: 4);

        LogsOnce(
            "ann had acknowledged all entries up to 4, but now lacks entry 2",
            () => Ann.Rejects(6, Id(4, 6), Id(2, 0), round));

        Disk.HearsNothing();
        Ann.Rejects(6, Id(4, 6), Id(2, 0), round);
        Assert.Contains(Ann.HearsAll(), message => message is AppendEntries { Previous.Index.Value: 1 });
    }

    private void LeadsWithAnnUpTo(int index)
    {
        WinsTermSix();
        Cora.Proposes(1);
        Cora.Proposes(2);
        Disk.CatchesUp();
        Ann.Accepts(6, index);
        Bea.Accepts(6, 4);
        ForgetAllThatWasSaid();
        Assert.Equal((ServerRole.Leader, 6), Role());
        Assert.Equal(At(4), Indexes().Commit);
    }

    private void WinsTermSix()
    {
        (Ann.Disk, Bea.Disk) = (AnnsDisk, BeasDisk);
        Starts();
        Disk.Hears<RaftAkka.Log.OpenLog>();
        var members = Configuration.Of(
        [
            new Member(Ann.Id, "ann:4053", Disk: AnnsDisk), new Member(Bea.Id, "bea:4053", Disk: BeasDisk),
            new Member(Sam, "sam:4053", Disk: SamsDisk),
        ]);
        var entry = LogEntry.Create(Id(1, 5), EntryKind.Configuration, ConfigurationCodec.Encode(members));
        Disk.Says(Disk.Opened(5, vote: null, LogSlice.Of(entry), int.MaxValue) with
        {
            Disk = SamsDisk, Configurations = [(At(1), entry.Payload)],
        });
        OpensSnapshots(newest: null);
        WaitUntil(ServerRole.PreCandidate);
        Bea.PreVotes(6, term: 5);
        Disk.CatchesUp();
        Bea.Votes(6);
        Disk.CatchesUp();
    }

    /// <summary>Ann rejects an entry; the next heartbeat asks in a new round.</summary>
    private int AnnRejects(int index)
    {
        Ann.Rejects(6, Id(index, 6), Id(2, 0), round: 0);
        Wait(60);
        return (int)Ann.HearsAll().OfType<AppendEntries>().Last().Round.Value;
    }

    private Configuration Members()
    {
        Clem.HearsAll();
        Clem.Says(new AskMembers(Cluster, Group));
        return Clem.Hears<MembersReport>().Members;
    }
}
