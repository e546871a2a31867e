using RaftAkka.Server.Messages;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;
using RaftAkka.Tests.Server.Cast;

using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>Sam has committed three entries of term 4. Bea leads without the last two.</summary>
public sealed class ContradictedLogTests : ServerStory
{
    public ContradictedLogTests() => FollowsAnn(term: 4, log: [4, 4, 4], commit: 3);

    [Fact]
    public void Status_and_health_name_the_leader_and_say_to_keep_the_disk()
    {
        Bea.Appends(term: 5, previous: Id(1, 4), Entries(2, [5]));

        var problem = Assert.Single(Status().Problems);
        Assert.StartsWith("It holds committed writes that the leader bea", problem, StringComparison.Ordinal);
        Assert.Contains("Keep its disk", problem, StringComparison.Ordinal);
        Assert.True(Status().IsContradicted);
        Clem.Says(new AskProblems());
        Assert.Equal([ProblemCode.Membership.Degraded(problem)], Clem.Hears<Problem[]>());
    }

    [Fact]
    public void A_second_leader_of_the_term_of_the_committed_entries_contradicts_them()
    {
        Bea.Beats(term: 4, previous: Id(1, 4));

        Assert.True(Status().IsContradicted);
    }

    [Fact]
    public void A_removal_does_not_bring_the_advice_to_delete_the_data()
    {
        Bea.Beats(term: 5, previous: Id(2, 5));

        Ann.Says(new RemovalNotice(Ann.Header(5)));
        Bea.Says(new RemovalNotice(Bea.Header(5)));

        Assert.Contains("Keep its disk", Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void The_problem_ends_when_a_leader_with_the_entries_commits_more()
    {
        Bea.Beats(term: 5, previous: Id(2, 5));

        Ann.Appends(term: 6, previous: Id(3, 4), Entries(4, [6]), commit: 4);

        Assert.Empty(Status().Problems);
    }

    [Theory]
    [InlineData(1, 4)]    // The leader is idle, and probes with an entry that both have.
    [InlineData(20, 5)]   // Its snapshot has replaced the entries that differ.
    public void The_outline_shows_a_contradiction_that_the_heartbeat_hides(int index, int term)
    {
        Bea.Probes(term: 5, previous: Id(index, term), outline: [Id(1, 4), Id(2, 5)]);
        Bea.Sends(term: 5, Snapshot(20, 5));

        Assert.True(Status().IsContradicted);
        Bea.HearsNothing();
        Streams.HearsNothing();
    }

    [Theory]
    [InlineData(4)]    // Its term begins right after the committed entries.
    [InlineData(20)]
    public void A_leader_whose_outline_has_the_committed_entries_sends_its_snapshot(int termBegins)
    {
        Bea.Probes(term: 5, previous: Id(20, 5), outline: [Id(1, 4), Id(termBegins, 5)]);
        Bea.Sends(term: 5, Snapshot(20, 5));

        Assert.Empty(Status().Problems);
        Streams.Hears<ReceiveChunk>();
    }

    [Fact]
    public void The_problem_ends_when_the_rollback_is_undone_and_an_earlier_term_returns()
    {
        Bea.Beats(term: 9, previous: Id(2, 9));

        Ann.Probes(term: 6, previous: Id(20, 4), outline: [Id(1, 4), Id(21, 6)]);

        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void A_contradicted_server_takes_a_snapshot_only_from_a_leader_that_shows_the_entries()
    {
        Bea.Beats(term: 5, previous: Id(2, 5));

        Bea.Probes(term: 6, previous: Id(20, 5), outline: [Id(20, 5), Id(21, 6)]);   // It has restarted.
        Bea.Sends(term: 6, Snapshot(20, 5));

        Streams.HearsNothing();
        Assert.True(Status().IsContradicted);

        Ann.Probes(term: 7, previous: Id(20, 4), outline: [Id(1, 4), Id(21, 7)]);
        Ann.Sends(term: 7, Snapshot(20, 4));

        Streams.Hears<ReceiveChunk>();
        Assert.Empty(Status().Problems);
    }
}
