using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>Reads without a leader: linearizable ones are refused, stale ones are answered.</summary>
public sealed class ReadsWithoutLeaderTests : ServerStory
{
    [Fact]
    public void A_server_with_a_log_refuses_stale_reads_until_it_applies_an_entry()
    {
        Starts();
        Cora.Reads(batch: 1, ReadConsistency.Stale);
        Assert.Equal((1, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term: 4, vote: null, Entries(1, 4), cached: 1));
        OpensSnapshots(newest: null);

        ServerRole[] roles = [ServerRole.Follower, ServerRole.PreCandidate, ServerRole.Candidate, ServerRole.Leader];
        Assert.All(roles, role =>
        {
            Goes(role);
            Cora.Reads(batch: 2, ReadConsistency.Stale);
            Assert.Contains("has not loaded", Cora.Hears<ProposalRefused>().Facts, StringComparison.Ordinal);
        });

        Disk.CatchesUp();
        Ann.Accepts(term: 5, matched: 2);
        MachineApplies();
        Cora.Reads(batch: 3, ReadConsistency.Stale);
        Assert.Equal(3, Assert.Single(Answers()).Batch);
    }

    [Fact]
    public void A_server_with_a_snapshot_answers_stale_reads_in_every_role()
    {
        FollowsFrom(Snapshot(9, 4), term: 4, @base: Id(9, 4), log: [4]);

        ServerRole[] roles = [ServerRole.Follower, ServerRole.PreCandidate, ServerRole.Candidate, ServerRole.Leader];
        Assert.All(roles, role =>
        {
            Goes(role);
            Cora.Reads(batch: 2, ReadConsistency.Stale);
            Assert.Equal(2, Assert.Single(Answers()).Batch);
        });
    }

    [Theory, InlineData("joins"), InlineData("has a leader"), InlineData("has heard a member")]
    [InlineData("must restore"), InlineData("is refused"), InlineData("has found no cluster")]
    public void A_server_without_entries_refuses_stale_reads(string proof)
    {
        Settings = Settings with { Joins = proof == "joins" };
        if (proof == "must restore") Settings = Settings with { BackupRestore = "2026-03-01T12:00:00Z" };
        Follows(term: 0);
        Wait(1000);
        if (proof == "has a leader") Ann.Beats(term: 4, Id(9, 4), commit: 9);
        if (proof == "is refused") Assert.All(Peers, peer => peer.Refuses(term: 0, DiskId.Unknown));
        var header = new MessageHeader(Cluster, Group, Ann.Id, new(4)) { Founding = new(7) };
        if (proof == "has heard a member") Ann.Says(new RequestPreVote(header, new(5), Id(9, 4)));

        Cora.Reads(batch: 1, ReadConsistency.Stale);

        Assert.Equal((1, RefusalReason.Busy), Refusal(Cora.Hears<ProposalRefused>()));
        Machine.HearsNothing();
    }

    [Theory]
    [InlineData(ServerRole.Follower), InlineData(ServerRole.PreCandidate), InlineData(ServerRole.Candidate)]
    public void Without_a_known_leader_a_linearizable_read_is_refused(ServerRole role)
    {
        Follows(term: 4, log: [4]);
        Goes(role);

        Cora.Reads(batch: 1);

        var refused = Cora.Hears<ProposalRefused>();
        Assert.Equal((1, RefusalReason.NotLeader), Refusal(refused));
        Assert.Null(refused.View.Leader);
        Machine.HearsNothing();
    }

    [Theory]
    [InlineData(ServerRole.Follower), InlineData(ServerRole.PreCandidate), InlineData(ServerRole.Candidate)]
    [InlineData(ServerRole.Leader)]
    public void Stale_reads_count_towards_the_limit_of_waiting_reads(ServerRole role)
    {
        Settings = Settings with { ReadsWaitingBytesMax = 100 };
        FollowsFrom(Snapshot(9, 4), term: 4, @base: Id(9, 4), log: [4]);
        if (role == ServerRole.Leader) Goes(ServerRole.Candidate);
        Goes(role);
        Cora.Reads(batch: 1, ReadConsistency.Stale, bytes: 100);
        var answer = Machine.Hears<AnswerQueries>();

        Clem.Reads(batch: 1, ReadConsistency.Stale);
        Assert.Equal((1, RefusalReason.Busy), Refusal(Clem.Hears<ProposalRefused>()));

        answer.Quota.Return(100);
        Clem.Reads(batch: 2, ReadConsistency.Stale);
        Assert.Equal(2, Assert.Single(Answers()).Batch);
    }

    private void Goes(ServerRole role)
    {
        if (Status().Role == role) return;
        if (role == ServerRole.PreCandidate) WaitUntil(role);
        if (role == ServerRole.Candidate)
        {
            if (Status().Role == ServerRole.Follower) WaitUntil(ServerRole.PreCandidate);
            Ann.PreVotes(proposed: 5);
        }

        if (role == ServerRole.Leader)
        {
            Disk.CatchesUp();
            Ann.Votes(term: 5);
        }

        Assert.Equal(role, Status().Role);
    }

    private IReadOnlyList<QueuedRead> Answers()
    {
        var answer = Machine.Hears<AnswerQueries>();
        Assert.Equal(LogIndex.Zero, answer.At);
        return answer.Reads;
    }
}
