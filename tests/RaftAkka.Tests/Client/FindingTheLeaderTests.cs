using Akka.Actor;
using Akka.Remote;

namespace RaftAkka.Tests.Client;

public sealed class FindingTheLeaderTests : ClientTest
{
    [Fact]
    public void A_client_asks_all_seeds_and_follows_the_answer_to_the_leader()
    {
        StartClient();
        N1.ExpectConnect();
        N1.Takes(View(term: 3, leader: N2));

        N2.ExpectConnect();   // The client learned this address from n1: it is not a seed.
        N2.Takes(View(term: 3, leader: N2));

        Call("a");
        N2.ExpectRegister();
        N3.ExpectNothing();
    }

    [Fact]
    public void Servers_that_do_not_answer_are_asked_again_with_backoff()
    {
        StartClient();
        N1.ExpectConnect();
        Call("a");

        Pass(Milliseconds(40));
        N1.ExpectConnect();
        N1.IgnoresQuestions();

        Pass(Seconds(1));
        Pass(Milliseconds(200));   // The longest pause while a call waits.
        N1.ExpectConnect();
    }

    [Fact]
    public void Without_a_leader_every_member_is_asked()
    {
        StartClient();
        Call("a");
        N1.ExpectConnect();
        N1.Takes(View(term: 3, leader: null));

        Pass(Milliseconds(80));
        N2.ExpectConnect();
        N3.ExpectConnect();
    }

    [Fact]
    public void A_server_that_has_answered_is_not_asked_again_for_a_while()
    {
        StartClient();
        Call("a");
        N1.Takes(View(term: 3, leader: null));
        AllIgnoreQuestions();

        Pass(Milliseconds(950));
        Assert.False(N1.Sessions.HasMessages);   // The server announces a new leader, so clients need not poll it.
        N2.ExpectConnect();

        Pass(Milliseconds(300));
        N1.ExpectConnect();                  // The server's announcement may have been lost.
    }

    [Fact]
    public void A_server_that_disconnected_after_its_answer_is_asked_again()
    {
        StartClient();
        Call("a");
        N1.Takes(View(term: 3, leader: null));
        N1.IgnoresQuestions();

        Sys.EventStream.Publish(Disassociated("h1", 1));
        Pass(Milliseconds(200));

        N1.ExpectConnect();
    }

    // The only server that answers was wiped, and names removed members or a leader without an address. The client knew
    // other servers before.
    [Fact]
    public void If_no_known_address_answers_a_client_asks_former_addresses()
    {
        StartClient();
        Call("a", seconds: 60);
        N1.Takes(View(term: 3, leader: null));
        N2.IgnoresQuestions();
        N3.IgnoresQuestions();
        Pass(Seconds(2));
        N2.IgnoresQuestions();
        N3.IgnoresQuestions();

        // Now n1 knows only itself, a removed member, and a leader without an address.
        var term = 20;
        Times(5, () =>
        {
            N1.Takes(new ClusterView(
                new Term(term++), N3.Id, [new MemberAddress(N1.Id, N1.Address), new MemberAddress(new ServerId("gone"), "gone:9")]));
            N2.IgnoresQuestions();
            N3.IgnoresQuestions();
            Pass(Seconds(1));
        });

        N2.ExpectConnect();
        N3.ExpectConnect();
        N3.Takes(View(term: 30, leader: N3));
        N3.ExpectRegister();
    }

    [Fact]
    public void The_leader_of_the_latest_term_is_followed()
    {
        StartClient();
        N1.Takes(View(term: 5, leader: N3));   // n3 does not answer.
        N3.ExpectConnect();
        N2.Takes(View(term: 4, leader: N2));   // Deposed: it does not know yet.

        var call = Call("a");
        N2.Session.ReceiveOne(TimeSpan.Zero);
        Assert.False(N2.Session.HasMessages);

        N3.Takes(View(term: 5, leader: N3));
        N3.ExpectRegister();
        AssertWaits(call);
    }

    [Fact]
    public void A_server_announces_a_new_leader_to_its_clients()
    {
        StartClient();
        Call("a");
        N1.Takes(View(term: 5, leader: null));
        N2.IgnoresQuestions();
        N2.ExpectNothing();

        N1.Says(new KeepAliveReply(View(term: 6, leader: N2)));
        N2.ExpectConnect();   // At once, not at the next round.
    }

    [Fact]
    public void A_leader_that_has_answered_before_is_used_at_once()
    {
        StartClient();
        Call("a");
        N1.Takes(View(term: 5, leader: null));
        N2.Takes(View(term: 5, leader: null));

        N2.Says(new KeepAliveReply(View(term: 6, leader: N2)));
        N2.ExpectRegister();
    }

    [Fact]
    public void A_serving_client_moves_when_a_later_leader_is_named()
    {
        StartClientWithSession();
        N1.Says(new KeepAliveReply(View(term: 2, leader: N3)));
        N3.ExpectConnect();
    }

    [Fact]
    public void A_serving_client_stays_when_an_older_leader_is_named()
    {
        StartClient();
        N1.Takes(View(term: 5, leader: N1));
        N2.Takes(View(term: 4, leader: N2));   // Late, from the search.

        Call("a");
        N1.ExpectRegister();
        N2.ExpectNothing();
    }

    [Fact]
    public void A_broken_connection_to_the_leader_starts_a_search_at_once()
    {
        StartClientWithSession();
        AllIgnoreQuestions();

        Sys.EventStream.Publish(Disassociated("h1", 1));
        N1.ExpectConnect();
        N2.ExpectConnect();
        N3.ExpectConnect();
    }

    [Fact]
    public void A_broken_connection_to_another_server_changes_nothing()
    {
        StartClientWithSession();
        AllIgnoreQuestions();

        Sys.EventStream.Publish(Disassociated("h2", 2));
        AllHearNothing();
    }

    [Fact]
    public void A_leader_that_just_failed_is_trusted_only_after_the_others_answered()
    {
        StartClientWithSession();
        Sys.EventStream.Publish(Disassociated("h1", 1));
        Call("a");

        N2.Takes(View(term: 1, leader: N1));   // It has not noticed yet.
        N1.Takes(View(term: 1, leader: N1));
        Assert.False(N1.Session.HasMessages);

        N3.Takes(View(term: 2, leader: N3));
        N3.ExpectCommands();
    }

    [Fact]
    public void A_leader_that_just_failed_is_used_again_if_no_other_leads()
    {
        StartClientWithSession();
        Sys.EventStream.Publish(Disassociated("h1", 1));
        Call("a");
        N1.Takes(View(term: 1, leader: N1));
        Assert.False(N1.Session.HasMessages);

        Pass(Milliseconds(200));
        N1.ExpectCommands();
    }

    [Fact]
    public void A_cluster_with_a_new_bootstrap_is_found_although_its_terms_are_lower()
    {
        StartClient();
        N1.Takes(View(term: 50, leader: N1));
        Sys.EventStream.Publish(Disassociated("h1", 1));
        Call("a");
        Pass(Seconds(2));

        N2.Takes(View(term: 1, leader: N2));
        N2.ExpectRegister();
    }

    [Fact]
    public void An_idle_clients_search_is_slow_until_a_call_arrives()
    {
        StartClient();
        Pass(Seconds(60));
        N1.IgnoresQuestions();
        Pass(Milliseconds(300));
        Assert.False(N1.Sessions.HasMessages);

        Call("a");
        N1.ExpectConnect();
    }

    [Fact]
    public void If_every_server_belongs_to_another_cluster_the_calls_fail_with_the_reason()
    {
        StartClient();
        var call = Call("a");
        N1.RefusesForGood("n1 serves cluster 'billing'.");

        var failure = AssertFails<RaftAkka.Client.CommandNotAppliedException>(call);
        Assert.Contains("n1 serves cluster 'billing'.", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void One_server_that_refuses_the_client_does_not_end_the_search()
    {
        StartClient();
        N1.Takes(View(term: 1, leader: null));
        var call = Call("a");
        N2.RefusesForGood("n2 serves cluster 'billing'.");
        AssertWaits(call);

        N1.Says(new KeepAliveReply(View(term: 2, leader: N1)));
        N1.ExpectRegister();
    }

    [Fact]
    public void A_server_without_room_is_asked_again()
    {
        StartClient();
        var call = Call("a");
        N1.IgnoresQuestions();
        Client.Tell(new ClientRefused(N1.Id, "n1 is full", IsFinal: false), N1.Sessions.Ref);
        AssertWaits(call);

        Pass(Milliseconds(200));
        N1.ExpectConnect();
    }

    internal static DisassociatedEvent Disassociated(string host, int port) => new(
        new Address("akka.tcp", "clients", "here", 9),
        new Address("akka.tcp", "raftakka", host, port),
        inbound: false);
}
