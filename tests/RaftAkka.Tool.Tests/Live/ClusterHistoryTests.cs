using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Tool.Live;

namespace RaftAkka.Tool.Tests.Live;

public sealed class ClusterHistoryTests
{
    private readonly ClusterHistory _history = new(new("orders"), new("n2"));
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

    [Fact]
    public void A_silent_server_stays_in_the_picture_with_its_last_known_state()
    {
        See(Observed.Cluster(commit: 100, term: 3, "n1", "n2", "n3"));

        var alone = Observed.Of(
            leader: null, 3, Observed.Silent("n1"), Observed.Silent("n2"), Observed.Server("n3", "n1", ["n1", "n2", "n3"], 100));
        Assert.Empty(See(alone).Changes);   // One missing answer is no news.
        var picture = See(alone);

        Assert.Equal((null, false), (picture.Leader, picture.HasQuorum));
        Assert.Equal(("n1", 2, ServerRole.Leader, 100), Facts(picture.Servers[0]));
        Assert.Equal(("n3", null, ServerRole.Follower, 100), Facts(picture.Servers[2]));
        Assert.Equal(
            [
                "No server that answers knows a leader; it was n1", "This server reaches no quorum",
                "n1 does not answer", "n2 does not answer",
            ],
            picture.Changes.Select(change => change.Text));
        Assert.All(picture.Changes, change => Assert.True(change.IsProblem));
    }

    [Fact]
    public void A_leader_that_only_the_observer_cannot_reach_is_not_lost()
    {
        var all = Observed.Cluster(commit: 100, term: 3, "n1", "n2", "n3");
        var hidden = Observed.Of(leader: null, 3, [Observed.Silent("n1"), .. all.Servers.Skip(1)]) with
        {
            UnreachableLeader = new ServerId("n1"),
            IsServing = true,
        };
        See(all);
        See(hidden);

        var picture = See(hidden);

        Assert.Equal(("n1", true), (picture.Leader, picture.HasQuorum));
        Assert.Equal(["n1 does not answer"], picture.Changes.Select(change => change.Text));
        Assert.Equal(["The server did not answer."], picture.Servers[0].Problems);
    }

    [Fact]
    public void A_deposed_leader_is_not_shown_as_the_leader_of_the_next_term()
    {
        var election = Observed.Cluster(commit: 100, term: 3, "n1", "n2", "n3")
            .With("n2", n2 => n2 with { Role = ServerRole.Candidate, View = n2.View with { Term = new(4), Leader = null } });

        Assert.Null(See(election with { Term = new(4) }).Leader);
    }

    [Fact]
    public void The_first_picture_tells_who_leads_and_looks_like_no_election() => Assert.Equal(
        ["First look: n1 leads in term 3"], Changes(Observed.Cluster(commit: 100, term: 3, "n1", "n2")));

    [Fact]
    public void Elections_and_changes_of_members_snapshots_and_disks_are_told()
    {
        var before = Observed.Cluster(commit: 100, term: 3, "n1", "n2");
        See(before);

        Assert.Equal(["n1 leads in term 4"], Changes(Observed.Cluster(commit: 100, term: 4, "n1", "n2")));
        Assert.Equal(["n3 joined the cluster as a learner"], Changes(WithThird(MemberRole.Learner)));
        Assert.Equal(["n3 is now a voter"], Changes(WithThird(MemberRole.Voter)));
        Assert.Equal(
            ["n2 has a snapshot up to entry 1,000", "The disk of n2 is full"],
            Changes(WithThird(MemberRole.Voter).With("n2", n2 => n2 with { SnapshotIndex = new(1000), Disk = DiskState.Full })));
        Assert.Equal(
            ["The disk of n2 is healthy"], Changes(WithThird(MemberRole.Voter).With("n2", n2 => n2 with { SnapshotIndex = new(1000) })));
        Assert.Equal(["n3 was removed from the cluster"], Changes(Observed.Cluster(commit: 100, term: 4, "n1", "n2")
            .With("n2", n2 => n2 with { SnapshotIndex = new(1000) })));

        static ClusterStatus WithThird(MemberRole role) => Observed.Cluster(commit: 100, term: 4, "n1", "n2", "n3").With("n1", n1 => n1 with
        {
            View = n1.View with
            {
                Members = [.. n1.View.Members.Select(member => member.Server.Value == "n3" ? member with { Role = role } : member)],
            },
        });
    }

    [Fact]
    public void The_load_is_that_of_the_last_second()
    {
        Assert.Null(See(Observed.Cluster(commit: 100, term: 3, "n1", "n2", "n3")).Load);

        var busy = Observed.Cluster(commit: 350, term: 3, "n1", "n2", "n3")
            .With("n1", n1 => n1 with { Clients = 4, CommitDuration = TimeSpan.FromMicroseconds(1500) })
            .With("n2", n2 => n2 with { Clients = 1, Disk = DiskState.Healthy });
        Assert.Equal(new LoadSample(_now.AddSeconds(1), Commits: 250, CommitMilliseconds: 1.5, Clients: 5), See(busy).Load);

        // Only a server is left that has not heard of the last commits.
        var late = Observed.Of(null, 3, Observed.Silent("n1"), Observed.Silent("n2"), Observed.Server("n3", "n1", ["n3"], commit: 340));
        See(late);
        Assert.Equal(new LoadSample(_now.AddSeconds(1), Commits: 0, CommitMilliseconds: null, Clients: 0), See(late).Load);
    }

    [Fact]
    public void The_lag_is_relative_to_the_leader()
    {
        var picture = See(Observed.Cluster(commit: 100, term: 3, "n1", "n2").With("n2", n2 => n2 with { LastIndex = new(60) }));

        Assert.Equal([0L, 40L], picture.Servers.Select(server => server.Lag!.Value));
    }

    [Fact]
    public void A_server_that_stores_entries_without_applying_them_lags()
    {
        var cluster = Observed.Cluster(commit: 100, term: 3, "n1", "n2");

        var picture = See(cluster.With("n2", n2 => n2 with { AppliedIndex = new(70) }));

        Assert.Equal([0L, 30L], picture.Servers.Select(server => server.Lag!.Value));
    }

    [Fact]
    public void Only_the_last_ten_minutes_and_fifty_changes_are_kept()
    {
        SeeTerms(through: 1000);

        Assert.Equal((ClusterHistory.SamplesMax, 50), (_history.Load.Count, _history.Changes.Count));
        Assert.Equal("n1 leads in term 1000", _history.Changes.Last().Text);
    }

    private static (string, long?, ServerRole?, long?) Facts(ServerPicture server) =>
        (server.Id, server.SilentSeconds, server.Role, server.CommitIndex);

    private IEnumerable<string> Changes(ClusterStatus status) => See(status).Changes.Select(change => change.Text);

    private void SeeTerms(int through)
    {
        for (var term = 1; term <= through; term++) See(Observed.Cluster(commit: term, term, "n1"));
    }

    private ClusterPicture See(ClusterStatus status) => _history.Add(status, _now = _now.AddSeconds(1));
}
