using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Snapshots;

namespace RaftAkka.Tests.Sessions;

public sealed class ClientSessionsTests : SessionTest
{
    [Fact]
    public void A_client_is_accepted_with_the_view_and_the_limits()
    {
        Settings = Settings with { BatchBytesMax = 1234, BatchesInFlightMax = 5 };
        StartSessions();
        Sessions.Tell(new ViewChanged(LedBy("n2", term: 3)));
        Sessions.Tell(new ConnectClient(Cluster, Group, "ann"), Ann.Ref);

        var connected = Ann.ExpectMsg<ClientConnected>();
        Assert.Equal(
            (N1, 1234, 5), (connected.Server, connected.BatchBytesMax, connected.BatchesInFlightMax));
        Assert.Equal((new Term(3), new ServerId("n2")), (connected.View.Term, connected.View.Leader));
        Assert.Equal(Sessions.Path, Ann.LastSender.Path.Parent);
    }

    [Fact]
    public void Until_the_server_reports_the_members_are_those_of_the_settings()
    {
        StartSessions();
        Sessions.Tell(new ConnectClient(Cluster, Group, "ann"), Ann.Ref);
        Assert.Equal(Settings.Members, Ann.ExpectMsg<ClientConnected>().View.Members);
    }

    [Fact]
    public void A_repeated_connect_returns_the_same_session_actor()
    {
        StartSessions();
        var first = Connect(Ann);
        Assert.Equal(first, Connect(Ann));
    }

    [Fact]
    public void A_client_with_a_new_actor_reference_keeps_its_session_actor()
    {
        StartSessions();
        var first = Connect(Ann);
        var again = CreateTestProbe("ann-again");
        Assert.Equal(first, Connect(again));

        Sessions.Tell(new ViewChanged(LedBy("n2", term: 3)));
        again.ExpectMsg<KeepAliveReply>();
        AssertNothingFor(Ann);
    }

    [Fact]
    public void Every_client_has_its_own_session_actor()
    {
        StartSessions();
        Assert.NotEqual(Connect(Ann), Connect(CreateTestProbe("bea"), "bea"));
    }

    [Fact]
    public void A_request_that_is_not_permitted_is_refused_with_the_reason()
    {
        StartSessions();
        Sessions.Tell(new RequestDenied(0, "no role admin"), Ann.Ref);

        var expected = new ClientRefused(N1, "n1 does not permit this: no role admin.", IsFinal: true) { IsNotPermitted = true };
        Assert.Equal(expected, Ann.ExpectMsg<ClientRefused>());
    }

    // Only the connection counts, because a client could claim any host.
    [Fact]
    public void Clients_of_one_certificate_share_its_limit_wherever_they_say_they_are()
    {
        Settings = Settings with { ClientsPerHostMax = 1 };
        StartSessions();
        Sessions.Tell(new ConnectClient(Cluster, Group, "ann") { Identity = "CN=orders" }, Ann.Ref);
        Ann.ExpectMsg<ClientConnected>();
        Sessions.Tell(new ConnectClient(Cluster, Group, "bea") { Identity = "CN=orders" }, Ann.Ref);
        Assert.Contains("clients-per-host-max", Ann.ExpectMsg<ClientRefused>().Reason, StringComparison.Ordinal);

        Sessions.Tell(new ConnectClient(Cluster, Group, "cid") { Identity = "CN=bills" }, Ann.Ref);
        Ann.ExpectMsg<ClientConnected>();
    }

    [Fact]
    public void A_client_that_reconnects_from_another_host_no_longer_counts_on_the_first()
    {
        Settings = Settings with { ClientsPerHostMax = 1 };
        StartSessions();

        Connects("ann", "CN=orders");
        Connects("ann", "CN=bills");
        Connects("bea", "CN=orders");

        void Connects(string client, string host)
        {
            Sessions.Tell(new ConnectClient(Cluster, Group, client) { Identity = host }, Ann.Ref);
            Ann.ExpectMsg<ClientConnected>();
        }
    }

    [Theory]
    [InlineData("billing", "raft")]
    [InlineData("orders", "other")]
    public void A_client_of_another_cluster_or_group_is_refused_with_both_names(string cluster, string group)
    {
        StartSessions();
        Sessions.Tell(new ConnectClient(new ClusterId(cluster), new GroupName(group), "ann"), Ann.Ref);

        var refused = Ann.ExpectMsg<ClientRefused>();
        Assert.True(refused.IsFinal);
        Assert.Contains($"group 'raft' of cluster 'orders'", refused.Reason, StringComparison.Ordinal);
        Assert.Contains($"group '{group}' of cluster '{cluster}'", refused.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void At_the_limit_a_client_is_refused_until_another_disconnects()
    {
        Settings = Settings with { ClientsMax = 1 };
        StartSessions();
        var session = Connect(Ann);
        var bea = CreateTestProbe("bea");
        Sessions.Tell(new ConnectClient(Cluster, Group, "bea"), bea.Ref);
        var refused = bea.ExpectMsg<ClientRefused>();
        Assert.False(refused.IsFinal);
        Assert.Contains("(clients-max)", refused.Reason, StringComparison.Ordinal);

        Connect(Ann);   // An accepted client does not count twice.
        session.Tell(new DisconnectClient(), Ann.Ref);
        Connect(bea, "bea");
    }

    [Fact]
    public void A_client_that_has_probably_disconnected_is_replaced_and_notified()
    {
        Settings = Settings with { ClientsMax = 1, ClientIdleTimeout = TimeSpan.FromSeconds(30) };
        StartSessions();
        var session = Connect(Ann);
        Pass(Seconds(15));
        var bea = CreateTestProbe("bea");
        Connect(bea, "bea");

        Assert.False(Ann.ExpectMsg<ClientRefused>().IsFinal);
        Assert.Equal(session, Ann.LastSender);   // The sender is its former session actor, so the client searches for another server.
        session.Tell(new SendCommands(1, Payload()), Ann.Ref);
        AssertNothingFor(Server);
    }

    [Fact]
    public void At_the_limit_of_its_host_a_client_is_refused()
    {
        Settings = Settings with { ClientsPerHostMax = 1 };
        StartSessions();
        Connect(Ann);
        var bea = CreateTestProbe("bea");
        Sessions.Tell(new ConnectClient(Cluster, Group, "bea"), bea.Ref);

        var refused = bea.ExpectMsg<ClientRefused>();
        Assert.False(refused.IsFinal);
        Assert.Contains("clients-per-host-max", refused.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("ann/bea")]
    [InlineData("ann bea")]
    [InlineData("änn")]
    [InlineData("ann\r\nforged log line")]
    public void A_name_that_is_not_a_valid_actor_name_is_refused_and_not_repeated(string name)
    {
        StartSessions();
        Sessions.Tell(new ConnectClient(Cluster, Group, name), Ann.Ref);

        var refused = Ann.ExpectMsg<ClientRefused>();
        Assert.True(refused.IsFinal);
        if (name.Length > 0) Assert.DoesNotContain(name, refused.Reason, StringComparison.Ordinal);
        AssertNothingFor(Ann);
    }

    [Fact]
    public void A_name_has_up_to_128_letters_digits_dots_dashes_or_underscores()
    {
        StartSessions();
        Connect(Ann, "node-2.rack_B");
        Connect(Ann, new string('a', 128));
        Sessions.Tell(new ConnectClient(Cluster, Group, new string('a', 129)), Ann.Ref);
        Ann.ExpectMsg<ClientRefused>();
    }

    [Fact]
    public void The_server_sends_its_status_directly_to_the_requester()
    {
        StartSessions();
        Sessions.Tell(new AskStatus(Cluster, Group), Ann.Ref);
        Server.ExpectMsg<AskStatus>();
        Assert.Equal(Ann.Ref, Server.LastSender);
    }

    [Fact]
    public void A_backup_does_not_involve_the_Raft_server()
    {
        StartSessions();
        Sessions.Tell(new OpenBackup(Cluster, Group) { Identity = "CN=operator" }, Ann.Ref);

        Assert.Equal(new StartBackup(Ann.Ref, "CN=operator", Server.Ref), Snapshots.ExpectMsg<StartBackup>());
        AssertNothingFor(Server);
    }

    [Fact]
    public void A_status_of_another_cluster_is_refused()
    {
        StartSessions();
        Sessions.Tell(new AskStatus(new ClusterId("billing"), Group), Ann.Ref);
        Assert.True(Ann.ExpectMsg<ClientRefused>().IsFinal);
        AssertNothingFor(Server);
    }

    [Fact]
    public void A_client_can_reconnect_under_the_same_name()
    {
        StartSessions();
        var first = Connect(Ann);
        first.Tell(new DisconnectClient(), Ann.Ref);
        Assert.NotEqual(first, Connect(Ann));
    }

    [Fact]
    public void After_a_failure_of_its_session_actor_a_client_gets_a_new_one()
    {
        StartSessions();
        var first = Connect(Ann);
        EventFilter.Exception<NullReferenceException>().ExpectOne(() => first.Tell(new ViewChanged(null!)));
        Assert.NotEqual(first, Connect(Ann));
    }

    [Fact]
    public void The_server_answers_an_operators_request_directly()
    {
        StartSessions();

        Sessions.Tell(new TakeSnapshot(Cluster, Group), Ann.Ref);

        Server.ExpectMsg<TakeSnapshot>();
        Assert.Equal(Ann.Ref, Server.LastSender);
    }

    [Fact]
    public void A_client_of_another_cluster_gets_no_backup()
    {
        StartSessions();

        Sessions.Tell(new OpenBackup(new ClusterId("billing"), Group), Ann.Ref);

        AssertNothingFor(Snapshots);
        Assert.True(Ann.ExpectMsg<ClientRefused>().IsFinal);
    }

    [Fact]
    public void Unexpected_messages_are_ignored()
    {
        StartSessions();
        Sessions.Tell("gibberish", Ann.Ref);
        Sessions.Tell(new SendCommands(1, Payload()), Ann.Ref);   // Requests go to the client's own actor.
        AssertNothingFor(Ann);
        AssertNothingFor(Server);
        Connect(Ann);
    }
}
