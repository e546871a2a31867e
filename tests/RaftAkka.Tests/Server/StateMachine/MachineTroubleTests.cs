using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.StateMachine;

/// <summary>
/// A server whose state machine hangs, restores its state, or does not know a command: it still replicates, and lets a server
/// lead whose state machine works.
/// </summary>
public sealed class MachineTroubleTests : ServerStory
{
    private const int BeatsUntilItHangs = 41;   // Four election timeouts.

    [Fact]
    public void A_leader_whose_machine_hangs_transfers_leadership_to_a_voter_that_has_applied_more()
    {
        LeadsWithUnappliedEntry();

        ForBeats(BeatsUntilItHangs, () =>
        {
            Ann.Accepts(5, 2, applied: 1);
            Bea.Accepts(5, 2, applied: 2);
        });

        Assert.Contains(Bea.HearsAll(), message => message is TimeoutNow);
        Assert.DoesNotContain(Ann.HearsAll(), message => message is TimeoutNow);
        Assert.Contains("applied nothing for 2 s", Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    // As when all servers apply the same slow command: another leader would be no help.
    [Fact]
    public void A_leader_keeps_leading_if_all_machines_are_slow()
    {
        LeadsWithUnappliedEntry();

        ForBeats(200, () => Ann.Accepts(5, 2, applied: 1));

        Assert.DoesNotContain(Ann.HearsAll(), message => message is TimeoutNow);
        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void A_machine_that_is_slow_but_continues_does_not_hang()
    {
        LeadsInHarmony(term: 5);
        Cora.ProposesBatches(4);
        Disk.CatchesUp();
        AllAccept(5, 5);
        AppliesJustInTime(from: 2, through: 5);

        ForBeats(200, () => Ann.Accepts(5, 5, applied: 5));
        Bea.Accepts(5, 5, applied: 5);   // Her silence would be a problem of its own.
        ForBeats(1, () => Ann.Accepts(5, 5, applied: 5));   // The leader revises its list of silent voters.

        Assert.DoesNotContain(Ann.HearsAll(), message => message is TimeoutNow);
        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void A_leader_that_still_restores_its_state_transfers_leadership_to_a_voter_that_has_it()
    {
        Starts();
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(4, vote: null, LogSlice.Empty, cached: 0, @base: Id(9, 4)));
        OpensSnapshots(Snapshot(9, 4));
        WinsTerm(5);

        ForBeats(2, () => Ann.Accepts(5, 10, applied: 8));
        Assert.DoesNotContain(Ann.HearsAll(), message => message is TimeoutNow);
        ForBeats(2, () => Ann.Accepts(5, 10, applied: 10));

        Assert.Contains(Ann.HearsAll(), message => message is TimeoutNow);
        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void A_server_whose_machine_hangs_is_not_the_target_of_a_transfer()
    {
        FollowsAnn(term: 5, log: [5], commit: 1);
        ForBeats(BeatsUntilItHangs, () => Ann.Beats(5, Id(1, 5), commit: 1));

        Ann.TellsToCampaign(5);

        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void A_suspended_machine_answers_no_client_and_lets_others_lead()
    {
        LeadsWithUnappliedEntry();
        Machine.Says(new MachineSuspended("It is from version 2."));
        Machine.Says(new ClientsNotServed([new Waiter(At(2), Cora.Ref, Batch: 1)], []));
        Assert.Equal((1, RefusalReason.LeadershipLost), Refusal(Cora.Hears<ProposalRefused>()));

        Cora.Proposes(2);
        Cora.Reads(3);
        Cora.Reads(4, ReadConsistency.Stale);

        Assert.All(Cora.HearsAll(), message =>
        {
            var refused = Assert.IsType<ProposalRefused>(message);
            Assert.Equal(RefusalReason.Busy, refused.Reason);
            Assert.Contains("It is from version 2.", refused.Facts, StringComparison.Ordinal);
        });
        Assert.Contains("It is from version 2.", Assert.Single(Status().Problems), StringComparison.Ordinal);
        ForBeats(2, () => Ann.Accepts(5, 2, applied: 2));
        Assert.Contains(Ann.HearsAll(), message => message is TimeoutNow);
    }

    [Fact]
    public void Reads_that_wait_for_a_suspended_machine_are_refused()
    {
        FollowsAnn(term: 5, log: [5], commit: 1);
        Cora.Reads(1);
        Ann.AnswersReadIndex(5, Ann.Hears<AskReadIndex>().Id, index: 9);   // The follower does not have this entry yet.

        Machine.Says(new MachineSuspended("It is from version 2."));

        Assert.Equal((1, RefusalReason.Busy), Refusal(Cora.Hears<ProposalRefused>()));
    }

    private void AppliesJustInTime(int from, int through)
    {
        for (var applied = from; applied <= through; applied++)
        {
            ForBeats(BeatsUntilItHangs - 5, () => Ann.Accepts(5, through, applied: through));
            Machine.Says(new Applied(At(applied)));
        }
    }

    /// <summary>A committed command that the machine gets, and does not finish.</summary>
    private void LeadsWithUnappliedEntry()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(1);
        Disk.CatchesUp();
        AllAccept(5, 2);
        Assert.Equal((At(2), At(2), At(1)), Indexes());
        ForgetAllThatWasSaid();
    }
}
