using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.State;

/// <summary>A server whose own disk is full, slow or hangs: its memory stays bounded, and it lets others lead.</summary>
public sealed class DiskTroubleTests : ServerStory
{
    private const int Large = 64 * 1024;
    private const int BeatsOfAHang = 143;   // More than 7 s.

    [Fact]
    public void A_leader_with_a_hung_disk_becomes_busy_at_the_limit_of_unsynced_bytes()
    {
        Settings = Settings with { UnsyncedBytesMax = 256 * 1024 };
        LeadsInHarmony(term: 5);
        CommitsWithoutItsDisk(batches: 10, new string('x', Large));

        Assert.True(Disk.HearsAll().OfType<WriteLog>().Sum(write => write.Entries.RecordBytes) <= 256 * 1024 + 2 * Large);
        var refused = Cora.HearsAll().OfType<ProposalRefused>().First();
        Assert.Equal(RefusalReason.Busy, refused.Reason);
        Assert.Contains("unsynced-bytes-max", refused.Facts, StringComparison.Ordinal);
    }

    [Fact]
    public void The_sessions_learn_when_the_disk_is_full_and_when_it_has_space()
    {
        LeadsInHarmony(term: 5);

        Disk.Says(new LogOutOfSpace("0 bytes are left"));
        Assert.EndsWith("cannot write: 0 bytes are left", Observer.Hears<ViewChanged>().Obstacle, StringComparison.Ordinal);

        Disk.Says(new LogHasSpace());
        Assert.Empty(Observer.Hears<ViewChanged>().Obstacle);
    }

    [Fact]
    public void Written_entries_make_room_again()
    {
        Settings = Settings with { UnsyncedBytesMax = 64 * 1024 };
        LeadsInHarmony(term: 5);
        Cora.Proposes(1, new string('x', Large));
        Cora.Proposes(2);
        Assert.Equal((2, RefusalReason.Busy), Refusal(Cora.Hears<ProposalRefused>()));

        Disk.CatchesUp();
        Cora.Proposes(3);

        Cora.HearsNothing();
    }

    [Fact]
    public void A_follower_with_a_hung_disk_accepts_a_limited_number_of_bytes()
    {
        Settings = Settings with { UnsyncedBytesMax = 64 * 1024 };
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(5, Id(1, 5), LogSlice.Of(Entry(2, 5, new string('x', Large))));
        Disk.Takes();

        Ann.Appends(5, Id(2, 5), LogSlice.Of(Entry(3, 5, "more")));
        Disk.HearsNothing();
        // The answer shows that the server is alive, and acknowledges nothing new.
        Assert.Equal(At(0), Ann.Hears<AppendAccepted>().Matched);

        // The dropped entries leave a gap. Reporting it would make the leader send them all again.
        Ann.Beats(5, Id(3, 5));
        Assert.DoesNotContain(Ann.HearsAll(), message => message is AppendRejected);

        Disk.CatchesUp();
        Ann.HearsAll();
        Ann.Beats(5, Id(3, 5));
        Assert.Equal(At(3), Ann.Hears<AppendRejected>().Conflict.Index);
    }

    [Fact]
    public void After_a_stall_of_the_disk_a_follower_answers_once_per_write()
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(5, Id(1, 5), Entries(2, 5));
        AnnBeats(times: 5000);

        Disk.CatchesUp();

        var accepted = Assert.IsType<AppendAccepted>(Assert.Single(Ann.HearsAll()));
        Assert.Equal((At(2), new ReadRound(5000)), (accepted.Matched, accepted.Round));
    }

    [Fact]
    public void A_leader_with_a_full_disk_transfers_leadership_to_a_voter_with_its_entries()
    {
        LeadsInHarmony(term: 5);
        FillsUp();
        Bea.Accepts(5, 2);   // Ann's disk did not take the entry either, as far as the leader knows.

        Wait(60);

        Assert.Contains(Bea.HearsAll(), message => message is TimeoutNow);
        Assert.DoesNotContain(Ann.HearsAll(), message => message is TimeoutNow);
    }

    [Fact]
    public void A_leader_whose_write_hangs_for_seven_seconds_transfers_leadership()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(1);
        ForBeats(BeatsOfAHang, () => Ann.Accepts(5, 2));

        Assert.Contains(Ann.HearsAll(), message => message is TimeoutNow);
        Assert.Equal(DiskState.Slow, Status().Disk);
    }

    [Fact]
    public void A_slow_write_within_the_timeout_has_no_effect()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(1);
        ForBeats(8, () => Ann.Accepts(5, 2));

        Disk.CatchesUp();
        Ann.Accepts(5, 2);
        Wait(200);

        Assert.DoesNotContain(Ann.HearsAll(), message => message is TimeoutNow);
        Assert.Equal(DiskState.Healthy, Status().Disk);
    }

    // As if all disks were full: no server has the entry, and the term does not grow.
    [Fact]
    public void Without_a_possible_successor_the_leader_keeps_leading()
    {
        LeadsInHarmony(term: 5);
        FillsUp();

        ForBeats(200, () => AllAccept(5, 1));

        Assert.DoesNotContain(Ann.HearsAll().Concat(Bea.HearsAll()), message => message is TimeoutNow);
        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    // Seed 710169: what the followers lacked had left the leader's cache, and its disk did not return it.
    [Fact]
    public void A_leader_with_a_hung_disk_steps_down_if_a_voter_needs_entries_from_it()
    {
        Settings = Settings with { CacheBytesMax = 1, WindowEntriesMax = 1 };
        LeadsInHarmony(term: 5);
        Cora.ProposesBatches(3);
        Disk.CatchesUp();

        Cora.Proposes(4);   // The disk does not take this one.
        ForBeats(BeatsOfAHang, () => Ann.Accepts(5, 2));

        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    // Its log's entries are durable on another server, but none of its own term is committed (seed 710850).
    [Fact]
    public void A_leader_whose_first_write_hangs_transfers_leadership()
    {
        Campaigns(term: 5);
        Ann.Votes(5);
        ForBeats(BeatsOfAHang, () => Ann.Accepts(5, 1));

        Assert.Contains(Ann.HearsAll(), message => message is TimeoutNow);
    }

    [Fact]
    public void A_failed_transfer_is_retried_with_backoff()
    {
        LeadsInHarmony(term: 5);
        FillsUp();

        ForBeats(400, () => Ann.Accepts(5, 2));

        Assert.InRange(Ann.HearsAll().Count(message => message is TimeoutNow), 2, 6);
        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void A_server_with_a_full_disk_grants_no_pre_vote_and_does_not_campaign()
    {
        Follows(term: 5, log: [5]);
        Disk.Says(new LogOutOfSpace("0 bytes are left"));

        Ann.AsksForPreVote(6, Id(9, 5));
        Assert.False(Ann.Hears<PreVoteReply>().Granted);
        Wait(10_000);

        Assert.Equal((ServerRole.Follower, 5), Role());
        Ann.HearsNothing();
    }

    [Fact]
    public void It_campaigns_again_when_its_disk_has_space()
    {
        Follows(term: 5, log: [5]);
        Disk.Says(new LogOutOfSpace("0 bytes are left"));
        Wait(2_000);

        Disk.Says(new LogHasSpace());

        WaitUntil(ServerRole.PreCandidate);
    }

    [Fact]
    public void A_candidate_whose_own_vote_is_not_stored_in_time_gives_up()
    {
        AsksForPreVotes(term: 5);
        Ann.PreVotes(6);
        Assert.Equal((ServerRole.Candidate, 6), Role());

        Wait(10_000);

        Assert.Equal((ServerRole.Follower, 6), Role());
    }

    [Fact]
    public void A_server_with_a_full_disk_is_not_the_target_of_a_transfer()
    {
        FollowsAnn(term: 5, log: [5]);
        Disk.Says(new LogOutOfSpace("0 bytes are left"));

        Ann.TellsToCampaign(5);

        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void A_candidate_that_gives_up_names_its_disk_as_the_reason()
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5));
        WaitUntil(ServerRole.PreCandidate);
        Bea.PreVotes(6);
        Assert.Equal((ServerRole.Candidate, 6), Role());

        DropsWithOneWarning("the disk is slow or hangs", () => Wait(7500));
        Assert.Equal((ServerRole.Follower, 6), Role());
    }

    [Fact]
    public void The_only_voter_leads_when_its_disk_has_recovered()
    {
        Follows(term: 5, log: [5], servers: 1);
        Wait(10_000);
        Assert.Equal(ServerRole.Follower, Role().Role);

        ForBeats(20, Disk.CatchesUp);

        Assert.Equal(ServerRole.Leader, Role().Role);
    }

    [Fact]
    public void The_status_reports_the_problem()
    {
        LeadsInHarmony(term: 5);
        Assert.Equal(DiskState.Healthy, Status().Disk);
        Assert.Empty(Status().Problems);

        Disk.Says(new LogOutOfSpace("0 bytes are left"));

        Assert.Equal(DiskState.Full, Status().Disk);
        Assert.Contains("0 bytes are left", Assert.Single(Status().Problems), StringComparison.Ordinal);
        Disk.Says(new LogHasSpace());
        Assert.Empty(Status().Problems);
    }

    /// <summary>Batches are committed with Ann's help, and applied.</summary>
    private void CommitsWithoutItsDisk(int batches, string payload)
    {
        for (var batch = 1; batch <= batches; batch++)
        {
            Cora.Proposes(batch, payload);
            Ann.Accepts(5, batch + 1);
            foreach (var apply in Machine.HearsAll().OfType<RaftAkka.Machine.ApplyEntries>())
                Machine.Says(new Applied(apply.Entries.Last.Index));
        }
    }

    /// <summary>Ann asks in every round whether she still leads.</summary>
    private void AnnBeats(int times)
    {
        for (var round = 1; round <= times; round++)
        {
            Ann.Beats(5, Id(2, 5));
            Ann.Appends(5, Id(2, 5), LogSlice.Empty, round: round);
            Ann.HearsAll();   // The durable entries are acknowledged at once.
        }
    }

    private void FillsUp()
    {
        Cora.Proposes(1);
        Disk.Says(new LogOutOfSpace("0 bytes are left"));
        ForgetAllThatWasSaid();
    }
}
