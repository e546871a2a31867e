using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Startup;

/// <summary><c>raftakka init</c> on a server that discovers Ann and Bea.</summary>
public sealed class FoundingTests : ServerStory
{
    public FoundingTests()
    {
        Settings = Settings with { Servers = [Ann.Address, Bea.Address, "sam:4053"] };
        NextStart = new ServerStart { Discover = () => Task.FromResult(Settings.Servers) };
    }

    [Fact]
    public void A_cluster_is_founded_when_all_have_answered_as_empty_and_the_server_has_listened()
    {
        StartsEmpty();
        Ann.Says(IsEmpty(Ann));
        AssertInit(InitOutcome.Waiting, "no answer from bea:4053");

        Bea.Says(IsEmpty(Bea));
        AssertInit(InitOutcome.Waiting, "listens for an existing cluster");

        Wait(1000);
        AssertInit(InitOutcome.Founding, "(ann bea sam)");
        Assert.Equal(Standing.Founds, OwnAnswer().Standing);
    }

    [Fact]
    public void The_founder_invites_the_others_and_then_campaigns_at_once()
    {
        HasListened(ofBea: IsEmpty(Bea));

        AssertInit(InitOutcome.Founding, "(ann bea sam)");

        Assert.All([Ann, Bea], peer => Assert.Collection(
            peer.HearsAll().Where(message => message is not AskToJoin),
            first => Assert.True(FoundingRule.Invites((JoinAnswer)first, peer.Id, peer.Address)),
            second => Assert.IsType<RequestPreVote>(second)));
    }

    [Fact]
    public void A_repeated_init_does_not_disturb_the_first_election()
    {
        HasListened(ofBea: IsEmpty(Bea));
        AssertInit(InitOutcome.Founding, "(ann bea sam)");
        Ann.HearsAll();

        AssertInit(InitOutcome.Founding, "(ann bea sam)");

        Assert.Empty(Ann.HearsAll());
    }

    [Fact]
    public void An_init_that_has_to_wait_invites_nobody()
    {
        StartsEmpty();
        Ann.Says(IsEmpty(Ann));
        Bea.Says(IsEmpty(Bea));

        AssertInit(InitOutcome.Waiting, "listens for an existing cluster");

        Assert.All(Ann.HearsAll(), message => Assert.IsType<AskToJoin>(message));
    }

    [Fact]
    public void A_spare_is_no_founder()
    {
        HasListened(ofBea: IsEmpty(Bea) with { IsSpare = true });

        AssertInit(InitOutcome.Founding, "(ann sam)");
    }

    [Fact]
    public void Two_servers_with_one_id_found_nothing()
    {
        HasListened(ofBea: IsEmpty(Ann));

        AssertInit(InitOutcome.Refused, "ann:4053 and bea:4053 have the same id ann");
    }

    [Fact]
    public void A_cluster_that_another_server_knows_is_not_founded_again()
    {
        HasListened(ofBea: new JoinAnswer(Bea.Header(5), Standing.KnowsCluster, At(4), Members("bea cid")));

        AssertInit(InitOutcome.Exists, "(bea cid)");
    }

    [Fact]
    public void A_server_that_waits_for_a_restored_one_does_not_advise_init()
    {
        HasListened(ofBea: IsEmpty(Bea));
        Assert.Contains(Status().Problems, problem => problem.Contains(" init ", StringComparison.Ordinal));

        Bea.Says(IsEmpty(Bea) with { IsRestored = true });

        var problems = string.Join('\n', Status().Problems);
        Assert.DoesNotContain(" init ", problems, StringComparison.Ordinal);
        Assert.Contains("Another server has restored a backup", problems, StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_log_counts_as_data_of_an_earlier_cluster()
    {
        NextStart = NextStart with { Damage = new(DamageKind.InvalidBytes, "byte 7 is damaged.") };

        Starts(servers: 1);

        AssertInit(InitOutcome.Refused, "data of an earlier cluster");
        Assert.Equal(Standing.KnowsCluster, OwnAnswer().Standing);
    }

    [Fact]
    public void The_list_of_a_founder_is_taken_and_lapses_after_thirty_seconds()
    {
        StartsEmpty();
        Ann.Says(IsEmpty(Ann) with { Standing = Standing.Founds, Members = Members("ann bea sam") });

        Wait(29_000);
        Assert.Equal("(ann bea sam)", $"{OwnAnswer().Members}");

        Wait(1000);
        Assert.True(OwnAnswer().Members.IsEmpty);
    }

    [Fact]
    public void A_message_of_an_existing_cluster_forbids_init_although_all_answer_as_empty()
    {
        StartsEmpty();
        TimWritesFor(Cluster, Group);
        AssertInit(InitOutcome.Waiting, "has heard from an existing cluster, and asks the others");

        Ann.Says(IsEmpty(Ann));
        Bea.Says(IsEmpty(Bea));
        Wait(1000);

        AssertInit(InitOutcome.Refused, "A new cluster would lack all its data");
        Assert.Equal(Standing.KnowsCluster, OwnAnswer().Standing);
    }

    [Theory, InlineData("other", "raft"), InlineData("story", "other")]
    public void A_message_of_another_cluster_or_group_forbids_nothing(string cluster, string group)
    {
        HasListened(ofBea: IsEmpty(Bea));

        TimWritesFor(new ClusterId(cluster), new GroupName(group));

        AssertInit(InitOutcome.Founding, "(ann bea sam)");
    }

    [Fact]
    public void A_server_that_knows_of_a_cluster_but_not_its_members_forbids_init()
    {
        HasListened(ofBea: IsEmpty(Bea) with { Standing = Standing.KnowsCluster });

        AssertInit(InitOutcome.Refused, "data of an earlier cluster");
    }

    [Fact]
    public void A_server_that_is_meant_to_join_founds_nothing_and_takes_no_list()
    {
        Settings = Settings with { Joins = true };
        HasListened(
            ofBea: IsEmpty(Bea) with { Standing = Standing.Founds, Members = Members("ann bea sam") });

        AssertInit(InitOutcome.Refused, "raft.join");
        Assert.True(OwnAnswer().Members.IsEmpty);
    }

    [Fact]
    public void A_repaired_server_founds_nothing()
    {
        Settings = Settings with { Server = new ServerId("sam.gen2") };
        NextStart = new ServerStart();
        StartsEmpty();

        AssertInit(InitOutcome.Refused, "data of an earlier cluster");
    }

    [Fact]
    public void A_member_answers_init_with_its_members_and_tells_others_of_its_cluster()
    {
        var members = OfMembers(1, 5, Members("ann bea sam"));
        Starts(servers: 1);
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term: 5, vote: null, LogSlice.Of(members), cached: 1) with
        {
            Configurations = [(members.Index, members.Payload)],
        });
        OpensSnapshots(newest: null);

        AssertInit(InitOutcome.Exists, "(ann bea sam)");
        Assert.Equal(Standing.KnowsCluster, OwnAnswer().Standing);
    }

    [Fact]
    public void Init_waits_for_discovery()
    {
        NextStart = new() { Discover = () => new TaskCompletionSource<IReadOnlyList<string>>().Task };
        HasListened(ofBea: IsEmpty(Bea));

        AssertInit(InitOutcome.Waiting, "it has no addresses yet");
    }

    [Theory, InlineData(false, "(ann bea)"), InlineData(true, "all servers are spares")]
    public void A_spare_founds_a_cluster_of_the_others(bool areAllSpares, string facts)
    {
        Settings = Settings with { Spares = ["sam:4053"] };
        StartsEmpty();
        foreach (var peer in new[] { Ann, Bea }) peer.Says(IsEmpty(peer) with { IsSpare = areAllSpares });
        Wait(1000);

        AssertInit(areAllSpares ? InitOutcome.Refused : InitOutcome.Founding, facts);
    }

    [Fact]
    public void A_list_that_lacks_this_server_is_not_taken()
    {
        StartsEmpty();

        Ann.Says(IsEmpty(Ann) with { Standing = Standing.Founds, Members = Members("ann bea") });

        Assert.True(OwnAnswer().Members.IsEmpty);
    }

    [Fact]
    public void A_server_with_a_list_in_its_settings_takes_no_other_and_drops_it_when_it_sees_a_cluster()
    {
        Settings = Settings with { Servers = [] };
        Follows(term: 0);
        Wait(31_000);
        Ann.Says(IsEmpty(Ann) with { Standing = Standing.Founds, Members = Members("ann sam") });
        Assert.Equal("(ann bea sam)", $"{OwnAnswer().Members}");

        Bea.Says(new JoinAnswer(Bea.Header(5), Standing.KnowsCluster, At(4), Members("bea cid")));
        Wait(250);

        Assert.True(OwnAnswer().Members.IsEmpty);
    }

    [Fact]
    public void The_only_server_of_its_list_does_not_lead_if_a_cluster_writes_to_it_first()
    {
        Settings = Settings with { Servers = [] };
        NextStart = new() { Discover = () => Task.FromResult<IReadOnlyList<string>>([]) };
        StartsEmpty();

        TimWritesFor(Cluster, Group);
        Wait(5000);

        Assert.Equal((ServerRole.Follower, 0), Role());
        Assert.Matches("It will rejoin the existing cluster", string.Join('\n', Status().Problems));
        AssertInit(InitOutcome.Refused, "a server of an existing cluster");
    }

    [Fact]
    public void A_list_in_the_settings_is_founded_as_it_is_whatever_the_servers_answer()
    {
        Settings = Settings with { Servers = [] };
        Follows(term: 0);
        Wait(2000);
        Ann.Says(IsEmpty(Ann));
        Bea.Says(IsEmpty(Bea) with { IsSpare = true });

        AssertInit(InitOutcome.Founding, "bea");
    }

    [Fact]
    public void A_message_of_a_cluster_that_comes_before_discovery_lets_init_wait()
    {
        NextStart = new() { Discover = () => new TaskCompletionSource<IReadOnlyList<string>>().Task };
        StartsEmpty();

        TimWritesFor(Cluster, Group);

        AssertInit(InitOutcome.Waiting, "has heard from an existing cluster");
    }

    [Fact]
    public void An_empty_server_that_knows_nobody_asks_the_server_that_has_written_to_it()
    {
        Settings = Settings with { Servers = [] };
        NextStart = new() { Discover = () => Task.FromResult<IReadOnlyList<string>>([]) };
        Tim.Address = "far:4053";
        StartsEmpty();
        var header = Tim.Header(5) with { Founding = new FoundingId(77) };

        Server.Tell(new RequestPreVote(header, new Term(6), Id(4, 5)), new RemoteSender("far", 4053));
        Wait(5000);

        Assert.Contains(Tim.HearsAll(), message => message is AskToJoin { IsPrompted: true });
        AssertInit(InitOutcome.Refused, "heard from far:4053");
    }

    private void TimWritesFor(ClusterId cluster, GroupName group) => Tim.Says(new RequestPreVote(
        Tim.Header(5) with { Cluster = cluster, Group = group, Founding = new FoundingId(77) },
        new Term(6), Id(4, 5)));

    private static JoinAnswer IsEmpty(Peer peer) =>
        new(peer.Header(0), Standing.Unfounded, LogIndex.Zero, Configuration.Empty);

    private void StartsEmpty() => Follows(term: 0, servers: 1);

    private void HasListened(JoinAnswer ofBea)
    {
        StartsEmpty();
        Ann.Says(IsEmpty(Ann));
        Bea.Says(ofBea);
        Wait(1000);
    }

    private JoinAnswer OwnAnswer()
    {
        Ann.HearsAll();
        Ann.Says(new AskToJoin(Ann.Header(0), Ann.Address, Request: null));
        return Assert.Single(Ann.HearsAll().OfType<JoinAnswer>());
    }

    private void AssertInit(InitOutcome outcome, string facts)
    {
        Cora.Says(new InitCluster(Cluster, Group));

        var answer = Cora.Hears<InitAnswer>();
        Assert.Contains(facts, answer.Facts, StringComparison.Ordinal);
        Assert.Equal(outcome, answer.Outcome);
    }

    private sealed class RemoteSender(string host, int port) : MinimalActorRef
    {
        public override ActorPath Path { get; } =
            new RootActorPath(new Address("akka.tcp", "raftakka", host, port)) / "server";

        public override IActorRefProvider Provider =>
            throw new NotSupportedException("it is in no actor system");
    }
}
