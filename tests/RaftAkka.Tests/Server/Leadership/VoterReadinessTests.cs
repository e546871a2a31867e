using RaftAkka.Log;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>Sam leads and Ann keeps up. Whether Bea counts, or can take over, is the question.</summary>
public sealed class VoterReadinessTests : ServerStory
{
    private int Last => (int)Indexes().Last.Value;

    [Fact]
    public void A_preferred_voter_leads_only_after_its_replay()
    {
        LeadsWithLongLog(preferred: Bea);

        Idles(beats: 40, beaApplied: 30);
        Assert.False(IsToldToCampaign(Bea));

        Idles(beats: 2, beaApplied: Last);
        Assert.True(IsToldToCampaign(Bea));
    }

    [Fact]
    public void A_preferred_voter_must_also_replay_what_was_committed_during_its_replay()
    {
        LeadsWithLongLog(preferred: Bea);

        Serves(beats: 120, () => Bea.Accepts(5, Last, applied: Last - 60));

        Assert.False(IsToldToCampaign(Bea));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Under_load_a_voter_takes_over_although_its_reports_always_trail(bool byPriority)
    {
        LeadsWithLongLog(preferred: byPriority ? Bea : null);
        Serves(beats: 3, BeaTrails);

        if (!byPriority) AsksForTransfer(Bea);
        Serves(beats: 15, BeaTrails);

        Assert.True(IsToldToCampaign(Bea));

        void BeaTrails() => Bea.Accepts(5, Last, applied: Last - 3);
    }

    [Fact]
    public void A_transfer_to_a_stalled_voter_blocks_no_command_and_is_refused_with_the_facts()
    {
        LeadsWithLongLog();

        AsksForTransfer(Bea);
        Serves(beats: 50, () => Bea.Accepts(5, Last, applied: 30));
        AsksForTransfer(Bea, id: 8);   // The client repeats it.
        Serves(beats: 51, () => Bea.Accepts(5, Last, applied: 30));

        var refused = Clem.Hears<LeadershipNotTransferred>();
        Assert.Contains("and applied 30 of", refused.Facts, StringComparison.Ordinal);
        Assert.Equal((8, At(201)), (refused.Id, Indexes().Commit));
        Assert.False(IsToldToCampaign(Bea));
    }

    [Fact]
    public void A_transfer_without_a_target_passes_over_a_preferred_voter_that_replays()
    {
        LeadsWithLongLog(preferred: Bea);

        AsksForTransfer(target: null);
        Idles(beats: 25, beaApplied: 30);   // A new leader needs two samples to tell a replay from a trail.

        Assert.True(IsToldToCampaign(Ann));
        Assert.False(IsToldToCampaign(Bea));
    }

    [Theory, InlineData(60, false), InlineData(20, true)]
    public void A_stopping_leader_takes_the_voter_with_the_shortest_replay(int annApplied, bool takesBea)
    {
        LeadsWithLongLog(preferred: Bea);
        Idles(beats: 25, beaApplied: 30);
        Ann.Accepts(5, Last, applied: annApplied);

        Clem.Says(PrepareToStop.Instance);

        Assert.True(IsToldToCampaign(takesBea ? Bea : Ann));
    }

    [Fact]
    public void A_leader_with_a_full_disk_does_not_wait_for_a_replay()
    {
        LeadsWithLongLog();
        Disk.Says(new LogOutOfSpace("0 bytes are left"));

        AsksForTransfer(Bea);

        Assert.True(IsToldToCampaign(Bea));
    }

    // Its disk may be full, or may fill before the snapshot ends. It sends no report that would say so.
    [Theory, InlineData(0), InlineData(100)]
    public void A_voter_that_still_needs_a_snapshot_does_not_count(int storedBytes)
    {
        var snapshot = Snapshot(9, 4);
        LeadsFrom(snapshot, term: 5, @base: Id(8, 4), log: [4]);
        BothAnswer();
        Bea.Stored(term: 5, snapshot, next: storedBytes);

        AsksToRemoveAnn();
        ForBeats(11, BothAnswer);

        Assert.Equal(MembershipRefusal.NoQuorumLeft, Clem.Hears<MembersNotChanged>().Reason);
        Assert.False(HasBegunChange());

        void BothAnswer()
        {
            Ann.Accepts(term: 5, matched: 10);
            Bea.Rejects(term: 5, rejected: Id(9, 4), conflict: Id(3, 0));
        }
    }

    // Clients before 0.5.0 do not repeat a refused change.
    [Fact]
    public void Under_load_a_change_waits_for_a_trailing_voter_without_a_refusal()
    {
        LeadsWithLongLog();
        Serves(beats: 5, () => Bea.Accepts(5, Last - 3));

        AsksToRemoveAnn();
        Assert.False(HasBegunChange());
        Serves(beats: 4, () => Bea.Accepts(5, Last - 3));

        Assert.True(HasBegunChange());
        Clem.HearsNothing();
    }

    [Fact]
    public void A_repeated_change_counts_on_a_slow_voter_that_has_reached_the_first_request()
    {
        LeadsWithLongLog();
        Serves(beats: 30, () => Bea.Accepts(5, Last - 30));
        AsksToRemoveAnn();
        Serves(beats: 31, () => Bea.Accepts(5, Last - 30));
        Assert.Equal(MembershipRefusal.NoQuorumLeft, Clem.Hears<MembersNotChanged>().Reason);

        AsksToRemoveAnn();

        Assert.True(HasBegunChange());
    }

    [Fact]
    public void A_deposed_leader_sends_waiting_requests_to_the_next_one()
    {
        LeadsWithLongLog();
        Serves(beats: 2, () => Bea.Accepts(5, 100));
        AsksToRemoveAnn();
        AsksForTransfer(Bea);

        Ann.Beats(term: 6, Id(Last, 5));

        Assert.Null(Clem.Hears<MembersNotChanged>().Reason);
        Assert.Empty(Clem.Hears<LeadershipNotTransferred>().Facts);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_transfer_waits_for_a_replay_that_advances_while_the_client_asks(bool asksAgain)
    {
        LeadsWithLongLog();

        AsksForTransfer(Bea);
        Idles(beats: 80, beaApplied: 40);
        if (asksAgain) AsksForTransfer(Bea, id: 8);
        Idles(beats: 80, beaApplied: 50);
        Idles(beats: 2, beaApplied: Last);

        Assert.Equal(asksAgain, IsToldToCampaign(Bea));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_new_address_excuses_only_a_silent_voter(bool isSilent)
    {
        LeadsWithLongLog();
        ForBeats(12, () => Ann.Accepts(5, Last));
        var report = new AppendAccepted(Bea.Header(5), At(Last), ReadRound.None);
        if (!isSilent) Bea.Says(report with { Fitness = Fitness.StoresNothing });

        Clem.Says(new ChangeMembership(
            Cluster, Group, 7,
            [new MemberChange.Remove(Ann.Id), new MemberChange.SetAddress(Bea.Id, "127.0.0.1:7009")]));

        Assert.Equal(isSilent, HasBegunChange());
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_trail_of_one_entry_only_decides_between_equal_priorities(bool prefersAnn)
    {
        LeadsWithLongLog(preferred: prefersAnn ? Ann : null);
        Serves(beats: 1, () => Bea.Accepts(5, Last, applied: Last));

        Clem.Says(PrepareToStop.Instance);

        Assert.True(IsToldToCampaign(prefersAnn ? Ann : Bea));
    }

    [Fact]
    public void A_leader_that_replays_its_log_hands_over_to_a_ready_voter()
    {
        Leads(term: 5, log: [.. Enumerable.Repeat(4, 99)]);

        Replays(beats: 30, beaApplied: 60);
        Assert.False(IsToldToCampaign(Bea));

        Replays(beats: 15, beaApplied: Last);
        Assert.True(IsToldToCampaign(Bea));
        Assert.False(IsToldToCampaign(Ann));
    }

    [Fact]
    public void A_leader_stays_if_a_voter_ends_its_replay_only_a_little_earlier()
    {
        Leads(term: 5, log: [.. Enumerable.Repeat(4, 99)]);
        Replays(beats: 30, beaApplied: 60);
        Replays(beats: 3, beaApplied: Last);

        Machine.Says(new RaftAkka.Machine.Applied(At(Last)));
        Idles(beats: 30, beaApplied: Last);

        Assert.False(IsToldToCampaign(Bea));
    }

    private static bool IsToldToCampaign(Peer voter) => voter.HearsAll().OfType<TimeoutNow>().Any();

    // Bea has stored all 100 entries, and applied 30.
    private void LeadsWithLongLog(Peer? preferred = null)
    {
        Preferred = preferred?.Id;
        LeadsInHarmony(term: 5, log: [.. Enumerable.Repeat(4, 99)]);
        Bea.Accepts(5, Last, applied: 30);
    }

    private void Idles(int beats, int beaApplied) => ForBeats(beats, () =>
    {
        Ann.Accepts(5, Last, applied: Last);
        Bea.Accepts(5, Last, applied: beaApplied);
    });

    // Sam applies an entry with each heartbeat, so his machine does not count as hanging.
    private void Replays(int beats, int beaApplied) => ForBeats(beats, () =>
    {
        Ann.Accepts(5, Last, applied: 30);
        Bea.Accepts(5, Last, applied: beaApplied);
        Machine.Says(new RaftAkka.Machine.Applied(Status().AppliedIndex.Next));
    });

    // A command commits with each heartbeat.
    private void Serves(int beats, Action beaAnswers) => ForBeats(beats, () =>
    {
        Cora.Proposes(Last);
        Disk.CatchesUp();
        Ann.Accepts(5, Last, applied: Last - 1);
        foreach (var apply in Machine.HearsAll().OfType<RaftAkka.Machine.ApplyEntries>())
            Machine.Says(new RaftAkka.Machine.Applied(apply.Entries.Last.Index));
        beaAnswers();
    });

    private void AsksForTransfer(Peer? target, int id = 7) =>
        Clem.Says(new TransferLeadership(Cluster, Group, id, target?.Id));

    private void AsksToRemoveAnn() =>
        Clem.Says(new ChangeMembership(Cluster, Group, 7, [new MemberChange.Remove(Ann.Id)]));

    private bool HasBegunChange()
    {
        Cora.Says(new AskMembers(Cluster, Group));
        return Cora.HearsAll().OfType<MembersReport>().Single().Members.IsJoint;
    }
}
