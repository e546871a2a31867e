using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using RaftAkka.Client;
using RaftAkka.Settings;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Client;

/// <summary>The errors of a client whose actor system cannot work, and the text of its reports.</summary>
public sealed class StartingTests : ClientTest
{
    private static readonly RaftClientSettings OrdersSettings =
        new() { Cluster = new ClusterId("orders"), Seeds = ["127.0.0.1:1"] };

    // The client may start between the two steps of a submission.
    [Fact]
    public void A_request_is_in_the_queue_before_its_actor_is_looked_up()
    {
        var submissions = new SubmissionQueue();
        var call = new ClientCall(ClientCallKind.Command, default, TimeSpan.FromSeconds(10));
        IFacadeRequest? found = null;

        submissions.Submit(call, () =>
        {
            submissions.TryTake(out found);
            return ActorRefs.Nobody;
        });

        Assert.Same(call, found);
    }

    [Fact]
    public void Requests_from_the_pool_share_a_notification_until_the_actor_has_taken_it()
    {
        var (submissions, actor) = (new SubmissionQueue { IsCalledOnPool = true }, CreateTestProbe());
        for (var round = 0; round < 2; round++)
        {
            for (var call = 0; call < 3; call++)
                submissions.Submit(
                    new ClientCall(ClientCallKind.Query, default, TimeSpan.FromSeconds(10)), () => actor.Ref);

            actor.ExpectMsg<RequestsSubmitted>();
            submissions.OnNotified();
        }

        actor.Ref.Tell("end");
        actor.ExpectMsg("end");
    }

    [Fact]
    public void Without_remoting_and_serializer_the_error_names_both()
    {
        var refused = Assert.Throws<RaftConfigurationException>(() => RaftClient.Start(Sys, OrdersSettings));

        Assert.Equal(2, refused.Mistakes.Count);
        Assert.Contains("akka.actor.provider", refused.Mistakes[0], StringComparison.Ordinal);
        Assert.Contains("serialization-bindings", refused.Mistakes[1], StringComparison.Ordinal);
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task Without_the_serializer_the_error_names_it()
    {
        using var system = ActorSystem.Create("app", ConfigurationFactory.ParseString(
            """
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp.hostname = 127.0.0.1
            akka.remote.dot-netty.tcp.port = 0
            akka.loglevel = OFF
            """).WithFallback(Patience.Akka));

        var refused = Assert.Throws<RaftConfigurationException>(() => RaftClient.Start(system, OrdersSettings));

        Assert.Contains("serialization-bindings", Assert.Single(refused.Mistakes), StringComparison.Ordinal);
        await system.Terminate();
    }

    [Fact]
    public void The_error_names_a_server_that_accepts_connections_and_never_answers()
    {
        Settings = Settings with { ServerSystem = "orders-system" };
        StartClient();
        var call = Call("a", seconds: 2);
        Sys.EventStream.Publish(new AssociatedEvent(
            new Address("akka.tcp", "app", "me", 1), Address.Parse($"akka.tcp://orders-system@{N1.Address}"), inbound: false));
        Pass(Seconds(2.1));

        var failure = AssertFails<CommandNotAppliedException>(call);
        Assert.Contains($"{N1.Address} accepts connections", failure.Message, StringComparison.Ordinal);
        Assert.Contains("'orders-system'", failure.Message, StringComparison.Ordinal);
        Assert.Contains("server-system", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_error_names_the_unreachable_address_behind_an_alias()
    {
        StartClient();
        var call = Call("a", seconds: 2);
        Sys.EventStream.Publish(new AliasFound(N1.Address, "inside:4051"));
        Sys.EventStream.Publish(new AliasFound("another-cluster:4051", "elsewhere:4051"));
        Pass(Seconds(2.1));

        var failure = AssertFails<CommandNotAppliedException>(call);
        Assert.Contains($"{N1.Address} leads to a server with the address inside:4051", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_report_of_the_cluster_can_be_sent_as_json_and_printed()
    {
        var server = new ServerStatus(
            new ServerId("n1"), ServerRole.Leader, new ClusterView(new Term(3), new ServerId("n1"), [new(new ServerId("n1"), "h1:1")]),
            new LogIndex(12), new LogIndex(11), new LogIndex(10));
        var status = new ClusterStatus(
            new ServerId("n1"), new Term(3), HasQuorum: true,
            [new(new ServerId("n1"), "h1:1", server, null), new(null, "h2:1", null, "no answer")]);

        Assert.Contains("""{"Leader":"n1","Term":3,"HasQuorum":true,""", JsonSerializer.Serialize(status), StringComparison.Ordinal);
        Assert.Equal(
            "n1 leads in term 3, with a quorum: n1 (h1:1) Leader, log to 12, committed 11, applied 10; h2:1 unreachable: no answer",
            status.ToString());

        var members = new ClusterMembers(
            new ServerId("n1"), new LogIndex(7), IsSettled: true, [new(new ServerId("n1"), "h1:1", MemberRole.Voter, 0)])
        {
            Removed = [new ServerId("n0")],
        };
        Assert.Contains("""{"Leader":"n1","Index":7,""", JsonSerializer.Serialize(members), StringComparison.Ordinal);
        Assert.Equal("n1 leads; members of entry 7: n1 (h1:1) Voter, 0 behind; removed: n0", members.ToString());
    }

    [Fact]
    public void Ids_can_be_converted_to_json_and_back()
    {
        object[] ids = [new Term(3), new LogIndex(4), new SequenceNumber(5), new ServerId("n1"), new ClusterId("c"), new GroupName("g")];
        Assert.All(ids, id =>
            Assert.Equal(id, JsonSerializer.Deserialize(JsonSerializer.Serialize(id, id.GetType()), id.GetType())));

        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<ServerId>("\"a b\""));
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Term>("\"x\""));
    }
}
