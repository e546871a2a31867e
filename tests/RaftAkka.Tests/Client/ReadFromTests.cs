using Akka.Remote;
using RaftAkka.Client;
using RaftAkka.Settings;

namespace RaftAkka.Tests.Client;

/// <summary>Which servers get the queries.</summary>
public sealed class ReadFromTests : ClientTest
{
    [Fact]
    public void By_default_the_leader_gets_all_queries()
    {
        StartClientWithLeader();
        var query = Query("q");
        var stale = Stale("s");

        Assert.Equal((ReadConsistency.Linearizable, "q"), Answer(N1));
        Assert.Equal((ReadConsistency.Stale, "s"), Answer(N1));
        AssertResult("q!", query);
        AssertResult("s!", stale);
        N2.ExpectNothing();
    }

    [Fact]
    public void Without_a_leader_any_server_answers_stale_queries_and_others_wait()
    {
        StartClient();
        N1.Takes(View(term: 1, leader: null));
        var query = Query("q");
        var stale = Stale("s");

        Assert.Equal((ReadConsistency.Stale, "s"), Answer(N1));
        AssertResult("s!", stale);
        AssertWaits(query);
    }

    [Fact]
    public void With_any_every_server_gets_its_share()
    {
        StartReader();

        var calls = new[] { Query("a"), Query("b"), Query("c"), Stale("d"), Query("e"), Query("f") };

        Assert.All(Servers, server =>
        {
            Answer(server);
            Answer(server);
            server.ExpectNothing();
        });
        Assert.All(calls, call => Assert.True(call.Outcome.IsCompletedSuccessfully));
    }

    [Fact]
    public void A_slower_server_gets_fewer_queries()
    {
        StartReader();
        Times(3, () => Query("slow"));
        Answer(N1);
        Answer(N2);

        Query("x");
        Query("y");

        Answer(N1);
        Answer(N2);
        Assert.Equal(["slow"], N3.ExpectQueries().Texts);
        N3.ExpectNothing();
    }

    [Fact]
    public void With_any_queries_are_answered_during_a_search_for_the_leader()
    {
        Settings = Settings with { ReadFrom = ReadFrom.Any };
        StartClient();
        N2.Takes(View(term: 1, leader: null));

        var query = Query("q");
        var command = Call("c");

        Assert.Equal((ReadConsistency.Linearizable, "q"), Answer(N2));
        AssertResult("q!", query);
        AssertWaits(command);
    }

    [Fact]
    public void A_refused_query_is_sent_to_another_server_after_a_delay()
    {
        StartReader();
        var query = Query("q");
        var first = Single(out var sent);
        first.Refuses(sent, RefusalReason.NotLeader);
        AllHearNothing();

        Pass(Milliseconds(40));
        var second = Single(out sent);
        Assert.NotEqual(first.Id, second.Id);
        second.AnswersDone(sent);
        AssertResult("q!", query);
    }

    [Fact]
    public void A_silent_server_gets_no_queries_until_it_answers_again()
    {
        StartReader();
        var calls = new[] { Query("a"), Query("b"), Query("c") };
        Answer(N1);
        Answer(N2);
        N3.ExpectQueries();
        AllIgnoreQuestions();

        Pass(Milliseconds(1040));
        var second = Single(out var sent);
        Assert.NotEqual(N3.Id, second.Id);
        second.AnswersDone(sent);
        AssertResult("c!", calls[2]);
        Assert.False(N1.Sessions.HasMessages, "the leader is not looked for: it has answered");

        Pass(Milliseconds(1000));
        Query("another read");
        Single(out sent).AnswersDone(sent);
        Pass(Milliseconds(40));
        N3.ExpectConnect();
        N3.Takes(View(term: 1, leader: N1));
        Times(3, () => Query("again"));
        Assert.All(Servers, server => Answer(server));
    }

    [Fact]
    public void A_late_answer_counts()
    {
        StartReader();
        var calls = new[] { Query("a"), Query("b"), Query("c") };
        Answer(N1);
        Answer(N2);
        var late = N3.ExpectQueries();
        Pass(Milliseconds(1040));

        N3.AnswersDone(late);

        AssertResult("c!", calls[2]);
    }

    [Fact]
    public void Queries_in_flight_on_a_broken_connection_are_sent_to_another_server()
    {
        StartReader();
        var calls = new[] { Query("a"), Query("b"), Query("c") };
        Answer(N1);
        Answer(N2);
        N3.ExpectQueries();

        Sys.EventStream.Publish(new DisassociatedEvent(
            new Akka.Actor.Address("akka.tcp", "clients", "here", 7),
            new Akka.Actor.Address("akka.tcp", "raftakka", "h3", 3), inbound: true));
        Pass(Milliseconds(20));

        var second = Single(out var sent);
        second.AnswersDone(sent);
        AssertResult("c!", calls[2]);
    }

    [Fact]
    public void Queries_continue_when_the_leader_changes()
    {
        StartReader();

        N2.Says(new KeepAliveReply(View(term: 2, leader: N2)));
        var query = Query("q");

        var server = Single(out var sent);
        server.AnswersDone(sent);
        AssertResult("q!", query);
    }

    [Fact]
    public void Every_server_gets_keep_alives_and_a_silent_one_a_new_connection()
    {
        StartReader();
        AllIgnoreQuestions();

        Pass(Seconds(11));
        Assert.All(Servers, server => Assert.IsType<KeepAlive>(server.Session.ReceiveOne(TimeSpan.Zero)));
        N2.ExpectConnect();
        N3.ExpectConnect();
    }

    [Fact]
    public void Stale_and_linearizable_queries_do_not_share_a_batch()
    {
        StartClientWithLeader();
        Together(
            new ClientCall(ClientCallKind.Query, Bytes("q"), Seconds(9)),
            new ClientCall(ClientCallKind.Query, Bytes("s"), Seconds(9)) { Consistency = ReadConsistency.Stale },
            new ClientCall(ClientCallKind.Query, Bytes("r"), Seconds(9)));

        Assert.Equal(["q", "r"], N1.ExpectQueries().Texts);
        Assert.Equal(["s"], N1.ExpectQueries().Texts);
    }

    [Fact]
    public void A_stale_query_is_sent_to_another_server_if_the_leader_is_silent()
    {
        StartClientWithLeader();
        var stale = Stale("s");
        N1.ExpectQueries();

        Pass(Milliseconds(1040));
        N2.ExpectConnect();
        N2.Takes(View(term: 1, leader: null));

        Pass(Milliseconds(40));
        Answer(N2);
        AssertResult("s!", stale);
    }

    [Fact]
    public void A_stale_query_that_a_server_without_data_refuses_goes_to_the_leader()
    {
        StartClient();
        N1.Takes(View(term: 0, leader: null));
        var stale = Stale("s");
        N1.Refuses(N1.ExpectQueries(), RefusalReason.Busy);

        N2.Takes(View(term: 1, leader: N2));
        Pass(Milliseconds(40));

        Answer(N2);
        AssertResult("s!", stale);
    }

    private void StartReader()
    {
        Settings = Settings with { ReadFrom = ReadFrom.Any, Seeds = ["h1:1", "h2:2", "h3:3"] };
        StartClient();
        foreach (var server in Servers)
        {
            server.ExpectConnect();
            server.Takes(View(term: 1, leader: N1));
        }
    }

    private ClientCall Stale(string body)
    {
        var call = new ClientCall(ClientCallKind.Query, Bytes(body), Seconds(10))
        {
            Consistency = ReadConsistency.Stale,
        };
        Client.Tell(call, Akka.Actor.ActorRefs.NoSender);
        return call;
    }

    // The only server that has got queries.
    private PlayedServer Single(out Sent sent)
    {
        var server = Assert.Single(Servers, server => server.Session.HasMessages);
        sent = server.ExpectQueries();
        return server;
    }

    private static (ReadConsistency Consistency, string Text) Answer(PlayedServer server)
    {
        var queries = server.Session.ExpectMsg<SendQueries>(TimeSpan.Zero);
        var sent = new Sent(queries.Batch, queries.Payload);
        server.AnswersDone(sent);
        return (queries.Consistency, string.Join(' ', sent.Texts));
    }
}
