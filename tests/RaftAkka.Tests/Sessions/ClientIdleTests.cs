using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Sessions;

namespace RaftAkka.Tests.Sessions;

/// <summary>Keep-alives, and how long a client may be silent.</summary>
public sealed class ClientIdleTests : SessionTest
{
    [Fact]
    public void A_keep_alive_is_answered_with_the_current_view()
    {
        var session = StartSession();
        Sessions.Tell(new ViewChanged(new ClusterView(new Term(9), null, Settings.Members)));
        session.Tell(new KeepAlive(), Ann.Ref);
        Assert.Equal(new Term(9), Ann.ExpectMsg<KeepAliveReply>().View.Term);
    }

    [Fact]
    public void A_keep_alive_with_a_session_renews_it()
    {
        var session = StartSession();
        session.Tell(new KeepAlive(), Ann.Ref);
        AssertNothingFor(Server);

        session.Tell(new KeepAlive(new SessionId(7)), Ann.Ref);

        Assert.Equal(new SessionAlive(new SessionId(7)), Server.ExpectMsg<SessionAlive>());
    }

    [Fact]
    public void Frequent_keep_alives_renew_a_session_once_a_second()
    {
        var session = StartSession();
        Times(100, () => session.Tell(new KeepAlive(new SessionId(7)), Ann.Ref));
        Server.ExpectMsg<SessionAlive>();
        AssertNothingFor(Server);

        session.Tell(new KeepAlive(new SessionId(8)), Ann.Ref);   // The client has left the first one.
        Assert.Equal(new SessionAlive(new SessionId(8)), Server.ExpectMsg<SessionAlive>());
        Pass(TimeSpan.FromSeconds(1));
        session.Tell(new KeepAlive(new SessionId(8)), Ann.Ref);
        Server.ExpectMsg<SessionAlive>();
    }

    [Fact]
    public void A_new_leader_is_announced_to_the_client_once()
    {
        StartSession();
        Sessions.Tell(new ViewChanged(new ClusterView(new Term(9), null, Settings.Members)));
        AssertNothingFor(Ann);

        Sessions.Tell(new ViewChanged(LedBy("n2", term: 10)));
        Assert.Equal(new ServerId("n2"), Ann.ExpectMsg<KeepAliveReply>().View.Leader);

        Sessions.Tell(new ViewChanged(LedBy("n2", term: 10)));
        AssertNothingFor(Ann);

        Sessions.Tell(new ViewChanged(LedBy("n2", term: 11)));   // Elected again.
        Ann.ExpectMsg<KeepAliveReply>();
    }

    [Fact]
    public void New_members_are_announced_to_the_client()
    {
        StartSession();
        Sessions.Tell(new ViewChanged(LedBy("n1", term: 10)));
        Ann.ExpectMsg<KeepAliveReply>();

        Sessions.Tell(new ViewChanged(LedBy("n1", term: 10) with { MembersIndex = new LogIndex(7) }));

        Assert.Equal(new LogIndex(7), Ann.ExpectMsg<KeepAliveReply>().View.MembersIndex);
    }

    [Fact]
    public void A_silent_client_is_removed()
    {
        var session = StartSession();
        Watch(session);
        Pass(Seconds(29.9));
        AssertAlive(session);

        Pass(Seconds(0.1));
        ExpectTerminated(session);
        Assert.NotEqual(session, Connect(Ann));
    }

    public static TheoryData<object> Requests =>
    [
        new KeepAlive(), new SendCommands(1, Payload()), new SendQueries(2, Payload()), new RegisterSession(3, Token),
        new SendCommands(4, default),
    ];

    [Theory, MemberData(nameof(Requests), DisableDiscoveryEnumeration = true)]
    public void Every_message_of_the_client_restarts_the_idle_timeout(object request)
    {
        var session = StartSession();
        Watch(session);
        Pass(Seconds(29));
        session.Tell(request, Ann.Ref);

        Pass(Seconds(29));
        Sessions.Tell(new ConnectClient(Cluster, Group, "ann"), Ann.Ref);
        Pass(Seconds(29));
        AssertAlive(session);

        Pass(Seconds(1));
        ExpectTerminated(session);
    }

    [Fact]
    public void Answers_of_the_server_do_not_restart_the_idle_timeout()
    {
        var session = StartSession();
        session.Tell(new SendCommands(1, Payload()), Ann.Ref);
        Watch(session);
        Pass(Seconds(20));
        Server.ExpectMsg<Propose>();
        Server.Reply(new ProposalApplied(1, new LogIndex(42), []));
        Pass(Seconds(10));
        ExpectTerminated(session);
    }

    [Fact]
    public void A_broken_connection_reduces_the_idle_timeout_to_a_quarter()
    {
        var session = StartSession();
        Watch(session);
        Sys.EventStream.Publish(Disassociated(Ann.Ref.Path.Address));
        Pass(Seconds(7.4));
        AssertAlive(session);

        Pass(Seconds(0.1));
        ExpectTerminated(session);
    }

    [Fact]
    public void Failed_connections_to_a_client_that_has_left_do_not_keep_its_session_actor()
    {
        var session = StartSession();
        Watch(session);
        Sys.EventStream.Publish(Disassociated(Ann.Ref.Path.Address));
        Pass(Seconds(7));

        Sys.EventStream.Publish(Disassociated(Ann.Ref.Path.Address));
        Pass(Seconds(0.5));

        ExpectTerminated(session);
    }

    [Fact]
    public void A_new_leader_is_not_announced_to_a_client_until_it_reconnects()
    {
        StartSession();
        Sys.EventStream.Publish(Disassociated(Ann.Ref.Path.Address));
        Sessions.Tell(new ViewChanged(LedBy("n2", term: 10)));
        AssertNothingFor(Ann);

        Connect(Ann);
        Sessions.Tell(new ViewChanged(LedBy("n3", term: 11)));
        Ann.ExpectMsg<KeepAliveReply>();
    }

    [Fact]
    public void A_client_that_has_left_is_replaced_without_a_notice()
    {
        var session = StartSession();
        Watch(session);
        Sys.EventStream.Publish(Disassociated(Ann.Ref.Path.Address));

        session.Tell(Evict.Instance);

        ExpectTerminated(session);
        AssertNothingFor(Ann);
    }

    [Fact]
    public void A_client_that_reconnects_gets_the_answers_to_its_requests()
    {
        var session = StartSession();
        session.Tell(new SendCommands(1, Payload()), Ann.Ref);
        Sys.EventStream.Publish(Disassociated(Ann.Ref.Path.Address));
        Assert.Equal(session, Connect(Ann));

        Pass(Seconds(29));
        Server.ExpectMsg<Propose>();
        Server.Reply(new ProposalApplied(1, new LogIndex(42), []));
        Ann.ExpectMsg<BatchResults>();
    }

    [Fact]
    public void A_client_keeps_its_place_while_it_may_reconnect()
    {
        Settings = Settings with { ClientsMax = 1 };
        var session = StartSession();
        var bea = CreateTestProbe("bea");
        Pass(Seconds(10));
        Sys.EventStream.Publish(Disassociated(Ann.Ref.Path.Address));
        Pass(Seconds(7));

        Sessions.Tell(new ConnectClient(Cluster, Group, "bea"), bea.Ref);

        bea.ExpectMsg<ClientRefused>();
        Assert.Equal(session, Connect(Ann));
    }

    [Fact]
    public void The_broken_connection_of_another_client_has_no_effect()
    {
        var session = StartSession();
        Watch(session);
        Sys.EventStream.Publish(Disassociated(new Address("akka.tcp", "clients", "elsewhere", 7)));
        Pass(Seconds(29));
        AssertAlive(session);
    }
}
