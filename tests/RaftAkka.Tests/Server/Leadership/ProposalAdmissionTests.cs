using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>A leader whose own storage, or that of its followers, is behind.</summary>
public sealed class ProposalAdmissionTests : ServerStory
{
    // At this backlog, the rate pays for one large batch in two seconds.
    private const int Severe = 150;
    private const int LargeBytes = 512 * 1024;

    private (int Sam, int? Ann, int? Bea) _backlogs;

    [Fact]
    public void Commands_wait_for_the_rate_and_enter_the_log_at_once_when_the_backlog_ends()
    {
        LeadsWith(sam: Severe, ann: Severe, bea: Severe);

        ProposesLarge(3);
        Assert.Equal(1, Admitted());
        Beats(40);
        Assert.Equal(2, Admitted());

        _backlogs = (0, 0, 0);
        Beats(2);
        Assert.Equal(3, Admitted());
        Cora.HearsNothing();
    }

    [Theory]
    [InlineData(0, 0, 300, 3), InlineData(0, Severe, 300, 1), InlineData(0, null, Severe, 1)]
    [InlineData(Severe, 0, 0, 1)]
    public void A_followers_backlog_only_counts_if_the_majority_needs_it(
        int sam, int? ann, int bea, int admitted)
    {
        LeadsWith(sam, ann, bea);
        Beats(12);

        ProposesLarge(3);

        Assert.Equal(admitted, Admitted());
    }

    [Fact]
    public void Renewals_sessions_small_commands_and_reads_pass_the_waiting_commands()
    {
        LeadsWith(sam: Severe, ann: Severe, bea: Severe);
        ProposesLarge(3);

        Clem.Says(new Propose(1, EntryKind.Commands, new byte[LargeBytes]) { IsUrgent = true });
        Clem.Proposes(2, kind: EntryKind.OpenSession);
        Clem.Proposes(3, "claim");
        Clem.Reads(4, ReadConsistency.Stale);

        Assert.Equal(1 + 3, Admitted());
        Machine.Hears<AnswerQueries>();
    }

    [Fact]
    public void A_command_beyond_the_waiting_ones_is_refused_as_busy_with_the_reason()
    {
        LeadsWith(sam: 0, ann: Severe, bea: 300);

        ProposesLarge(4);

        var refused = Cora.Hears<ProposalRefused>();
        Assert.Equal((4, RefusalReason.Busy), Refusal(refused));
        Assert.Contains("the storage of ann has a backlog of 150 %", refused.Facts, StringComparison.Ordinal);
    }

    [Fact]
    public void Waiting_commands_are_not_in_the_log_when_the_leadership_ends()
    {
        LeadsWith(sam: Severe, ann: Severe, bea: Severe);
        ProposesLarge(2);

        Ann.Beats(term: 6, Id(1, 5));

        Assert.Equal(
            [(2, RefusalReason.NotLeader), (1, RefusalReason.LeadershipLost)],
            Cora.HearsAll().Cast<ProposalRefused>().Select(Refusal));
    }

    [Fact]
    public void Slowed_writes_are_reported_once_they_last_and_until_they_end()
    {
        LeadsWith(sam: 0, ann: 125, bea: 300);
        Assert.Empty(Status().Problems);

        DropsWithOneWarning("slows writes to 4096 KiB a second, because the storage of ann", () => Beats(60));
        Assert.StartsWith("It slows writes", Assert.Single(Status().Problems), StringComparison.Ordinal);

        _backlogs.Ann = 0;
        Beats(2);
        Assert.Empty(Status().Problems);
    }

    [Theory]
    [InlineData(Severe, 0, true), InlineData(Severe, 100, false), InlineData(Severe - 1, 0, false)]
    public void A_leader_with_a_severe_backlog_transfers_to_a_voter_without_one(
        int sam, int bea, bool transfers)
    {
        LeadsWith(sam, ann: 120, bea);

        Beats(90);
        Assert.DoesNotContain(Bea.HearsAll(), message => message is TimeoutNow);
        Beats(15);

        Assert.Equal(transfers, Bea.HearsAll().Any(message => message is TimeoutNow));
        Assert.DoesNotContain(Ann.HearsAll(), message => message is TimeoutNow);
    }

    [Theory, InlineData(0, true), InlineData(120, false)]
    public void A_preferred_voter_only_takes_over_without_a_backlog(int bea, bool transfers)
    {
        Preferred = Bea.Id;
        LeadsWith(sam: 0, ann: 0, bea);

        Beats(15);

        Assert.Equal(transfers, Bea.HearsAll().Any(message => message is TimeoutNow));
    }

    // A paused follower has stored every entry, but does not campaign.
    [Theory, InlineData(200, 0, false), InlineData(0, 200, true)]
    [InlineData(200, 120, false), InlineData(120, 200, true)]
    public void A_transfer_without_a_target_goes_to_the_smallest_backlog(int ann, int bea, bool goesToAnn)
    {
        LeadsWith(sam: 0, ann, bea);

        Clem.Says(new TransferLeadership(Cluster, Group, 7, null));

        Assert.Contains((goesToAnn ? Ann : Bea).HearsAll(), message => message is TimeoutNow);
    }

    [Fact]
    public void A_leader_applies_whatever_its_tables_are_so_that_reads_continue()
    {
        LeadsWith(sam: 900, ann: 900, bea: 900);

        CommitsBatches(1, with: Ann);

        Assert.Equal([Id(2, 5)], Machine.Hears<ApplyEntries>().Entries.Ids());
    }

    // A follower without a backlog is silent.
    private void LeadsWith(int sam, int? ann, int? bea)
    {
        LeadsInHarmony(term: 5);
        _backlogs = (sam, ann, bea);
        Beats(2);
    }

    private void Beats(int count) => ForBeats(count, () =>
    {
        Disk.CatchesUp();
        Machine.Says(new BacklogMeasured(new(_backlogs.Sam, "tables wait"), WantsSnapshot: false));
        Reports(Ann, _backlogs.Ann);
        Reports(Bea, _backlogs.Bea);
    });

    private static void Reports(Peer follower, int? backlog)
    {
        if (backlog is not { } percent) return;

        var accepted = new AppendAccepted(follower.Header(term: 5), At(1), ReadRound.None);
        follower.Says(accepted with { Applied = At(1), Backlog = percent });
    }

    private void ProposesLarge(int count) => Cora.ProposesBatches(count, new string('x', LargeBytes));

    // The first entry is the leader's own.
    private long Admitted() => Indexes().Last.Value - 1;
}
