using System.Globalization;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Startup;

/// <summary>An empty server in production, whose settings list Ann and Bea on other machines.</summary>
public sealed class DeployedFoundingTests : ServerStory
{
    public DeployedFoundingTests() => NextStart = new ServerStart
    {
        IsDeployed = true,
        Discover = () => Task.FromResult<IReadOnlyList<string>>([Ann.Address, Bea.Address]),
    };

    [Fact]
    public void It_waits_and_says_what_to_do()
    {
        Follows(term: 0);

        Wait(60_000);

        Assert.Empty(Ann.HearsAll().OfType<RequestPreVote>());
        var problem = Assert.Single(Status().Problems);
        Assert.Contains("'raftakka init --cluster story --seed sam:4053'", problem, StringComparison.Ordinal);
        Assert.Contains("InitializeUntil", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void It_campaigns_after_init_once_all_have_answered_and_not_for_ever()
    {
        Follows(term: 0);
        Wait(3000);
        Ann.Says(IsEmpty(Ann));
        Assert.Equal(InitOutcome.Waiting, Init());

        Bea.Says(IsEmpty(Bea));
        Assert.Equal(InitOutcome.Founding, Init());
        WaitUntil(ServerRole.PreCandidate);

        Wait(31_000);
        Assert.Equal((ServerRole.Follower, 0), Role());
    }

    [Fact]
    public void It_votes_for_a_server_that_was_told()
    {
        Follows(term: 0);

        Ann.AsksForVote(term: 1, Id(0, 0));
        Disk.CatchesUp();

        Assert.True(Ann.Hears<VoteReply>().Granted);
    }

    [Fact]
    public void It_campaigns_until_its_permit_expires()
    {
        PermitsFor(TimeSpan.FromSeconds(10));
        Follows(term: 0);
        WaitUntil(ServerRole.PreCandidate);

        Wait(11_000);

        Assert.Equal((ServerRole.Follower, 0), Role());
        Assert.Contains("has expired", Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void Restored_entries_need_no_permit()
    {
        Follows(term: 1, log: [1]);

        WaitUntil(ServerRole.PreCandidate);

        Assert.NotEmpty(Ann.HearsAll().OfType<RequestPreVote>());
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Servers_that_find_each_other_make_their_list_only_with_a_permit(bool hasPermit)
    {
        Settings = Settings with { Servers = [Ann.Address, Bea.Address, "sam:4053"] };
        if (hasPermit) PermitsFor(TimeSpan.FromDays(1));
        Follows(term: 0, servers: 1);
        Ann.Says(IsEmpty(Ann));
        Bea.Says(IsEmpty(Bea));

        Wait(2000);

        Assert.Equal(hasPermit, Ann.HearsAll().OfType<RequestPreVote>().Any());
    }

    [Fact]
    public void The_servers_of_an_application_leave_its_permit_to_the_application()
    {
        Settings = Settings with
        {
            Servers = [Ann.Address, Bea.Address, "sam:4053"],
            Founder = FounderKind.Application,
        };
        PermitsFor(TimeSpan.FromDays(1));
        Follows(term: 0, servers: 1);
        Ann.Says(IsEmpty(Ann));
        Bea.Says(IsEmpty(Bea));

        Wait(2000);

        Assert.Empty(Ann.HearsAll().OfType<RequestPreVote>());
        Assert.Matches("start all of its servers, which then", Assert.Single(Status().Problems));
    }

    [Fact]
    public void An_invited_founder_campaigns_without_a_permit()
    {
        Settings = Settings with { Servers = [Ann.Address, Bea.Address, "sam:4053"] };
        Follows(term: 0, servers: 1);

        Ann.Says(IsEmpty(Ann) with { Standing = Standing.Founds, Members = Members("ann bea sam") });
        Wait(2000);

        Assert.NotEmpty(Ann.HearsAll().OfType<RequestPreVote>());
    }

    [Fact]
    public void A_single_server_without_discovery_campaigns_at_once()
    {
        NextStart = new ServerStart();

        Follows(term: 0, servers: 1);

        Assert.Equal((ServerRole.Candidate, 1), Role());
    }

    private static JoinAnswer IsEmpty(Peer peer) =>
        new(peer.Header(0), Standing.Unfounded, LogIndex.Zero, Configuration.Empty);

    private void PermitsFor(TimeSpan time) => Settings = Settings with
    {
        InitializeUntil = (Sys.Scheduler.Now + time).ToString("O", CultureInfo.InvariantCulture),
    };

    private InitOutcome Init()
    {
        Cora.Says(new InitCluster(Cluster, Group));
        return Cora.Hears<InitAnswer>().Outcome;
    }
}
