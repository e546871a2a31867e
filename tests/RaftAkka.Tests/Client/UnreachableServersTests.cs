using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Hosts;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Client;

/// <summary>A client reaches only some servers: it says what it cannot see, and uses the others.</summary>
public sealed class UnreachableServersTests : ClientTest
{
    private static readonly MemberChange[] Removal = [new MemberChange.Remove(new ServerId("n3"))];

    private IActorRef _request = ActorRefs.Nobody;

    public UnreachableServersTests() =>
        Settings = Settings with { Seeds = [N1.Address, N2.Address, N3.Address] };

    [Fact]
    public void Followers_prove_that_an_unreachable_leader_serves()
    {
        var call = AskStatus();
        Reports(N2, leader: N1);
        Reports(N3, leader: N1);
        Pass(Seconds(2));

        var status = Done(call.Outcome);
        Assert.Equal((null, N1.Id, true), (status.Leader, status.UnreachableLeader, status.IsServing));
        Assert.StartsWith("n2 hears it, so it runs.", status.Servers[0].Note, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(50, true)]
    [InlineData(3000, false)]
    public void A_leader_vouches_for_an_unreachable_follower_that_it_hears(long silentFor, bool serves)
    {
        var call = AskStatus();
        Reports(N1, leader: N1, new MemberProgress(N2.Id, new LogIndex(9), null, silentFor));
        Pass(Seconds(2));

        Assert.Equal((serves, false), (Done(call.Outcome).IsServing, Done(call.Outcome).HasQuorum));
    }

    [Fact]
    public void A_server_that_is_cut_off_from_the_leader_has_a_note()
    {
        var call = AskStatus();
        Reports(N1, leader: N1);
        Reports(N2, leader: N1);
        Reports(N3, leader: null);

        var noted = Assert.Single(Done(call.Outcome).Servers, server => server.Note is not null);
        Assert.StartsWith("It runs, but does not hear the leader n1.", noted.Note, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_a_connection_that_fails_during_the_call_says_something_about_a_server()
    {
        Refuses(N3);
        var call = AskStatus(until: status => status.Servers[2].DialFailure is not null);
        Reports(N1, leader: N1);
        Pass(Milliseconds(250));
        Assert.False(call.Outcome.IsCompleted);

        Refuses(N3);
        Pass(Milliseconds(250));

        Assert.Equal($"Cannot connect: {DialFailure.Refused}.", Done(call.Outcome).Servers[2].Problem);
    }

    [Fact]
    public void An_address_that_accepts_connections_without_a_server_is_not_called_down()
    {
        var call = AskStatus();
        RaftHost.Of(Sys).Dials.Clear(AddressOf(N1));
        Pass(Seconds(2));

        var problem = Done(call.Outcome).Servers[0].Problem;
        Assert.Contains("accepts connections, but no server of group", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_change_does_not_wait_for_a_silent_first_seed()
    {
        Change();
        Assert.All(Servers, server => server.Sessions.ExpectMsg<AskMembers>());
        NamesLeader(N3, leader: N2);
        Pass(Milliseconds(50));

        N2.Sessions.ExpectMsg<ChangeMembership>();
        AllHearNothing();
    }

    [Fact]
    public void The_answer_to_an_earlier_try_completes_a_change_on_a_slow_link()
    {
        var call = Change();
        NamesLeader(N2, leader: N2);
        Pass(Seconds(3));

        _request.Tell(new MembersChanged(Id: 2, N2.Id, new LogIndex(9), Voters(N1, N2)));

        Assert.Equal(2, Done(call.Outcome).Members.Count);
    }

    [Fact]
    public void A_change_is_not_repeated_while_its_link_is_busy()
    {
        Change();
        NamesLeader(N2, leader: N2);
        Pass(Milliseconds(50));
        AllIgnoreQuestions();

        Every(Milliseconds(500), 10, new LinkProgress(RaftHost.Of(Sys).BusyLinks, AddressOf(N2)).OnReceipt);

        AllHearNothing();
    }

    [Fact]
    public void A_change_names_the_leader_that_it_cannot_reach()
    {
        var call = Change();
        NamesLeader(N2, leader: N1);
        Refuses(N1);
        Pass(Seconds(11));

        Assert.Contains(
            "n1 is said to lead, but cannot be reached from here; cannot connect to h1:1: connection refused",
            call.Outcome.Exception!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_comparison_names_the_leader_that_it_cannot_reach()
    {
        var call = new VerifyCall(null, force: false, Seconds(1));
        _request = Start(VerifyRequest.Props(call, Settings, this, [.. Settings.Seeds]));
        Reports(N2, leader: N1);
        Pass(Seconds(1));

        Assert.Contains("n1 is said to lead", call.Outcome.Exception!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_command_names_the_leader_that_it_cannot_reach_and_does_not_doubt_the_majority()
    {
        StartClient();
        var call = Call("put", seconds: 2);
        N2.Takes(View(term: 5, leader: N1));
        Pass(Seconds(3));

        Assert.EndsWith(
            "n1 is said to lead, but cannot be reached from here.",
            AssertFails<CommandNotAppliedException>(call).Message, StringComparison.Ordinal);
    }

    private static T Done<T>(Task<T> outcome)
    {
        Assert.True(outcome.IsCompletedSuccessfully, outcome.Exception?.ToString() ?? "it waits");
        return outcome.Result;
    }

    private static Address AddressOf(PlayedServer server) =>
        Address.Parse($"akka.tcp://raftakka@{server.Address}");

    private static Configuration Voters(params PlayedServer[] servers) =>
        Configuration.Of(servers.Select(server => new Member(server.Id, server.Address)));

    private StatusCall AskStatus(Func<ClusterStatus, bool>? until = null)
    {
        var call = new StatusCall(Seconds(2)) { Until = until };
        _request = Start(StatusCollector.Props(call, Settings, this, []));
        return call;
    }

    private MembersCall Change()
    {
        var call = new MembersCall(Removal, Seconds(10));
        _request = Start(MembershipRequest.Props(call, Settings, this, Settings.Seeds));
        return call;
    }

    private void Refuses(PlayedServer server) =>
        RaftHost.Of(Sys).Dials.Record(
            AddressOf(server), new DialFailure(DialFailure.Refused, IsOfTls: false));

    private void NamesLeader(PlayedServer server, PlayedServer leader) => _request.Tell(
        new MembersReport(server.Id, View(term: 5, leader), new(7), true, Voters(Servers), new(9), []));

    private void Reports(PlayedServer server, PlayedServer? leader, params MemberProgress[] progress)
    {
        var role = server == leader ? ServerRole.Leader : ServerRole.Follower;
        var status = new ServerStatus(server.Id, role, View(term: 5, leader), new(9), new(9), new(9));
        _request.Tell(status with { Progress = progress });
    }
}
