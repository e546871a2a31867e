using RaftAkka.Client;

namespace RaftAkka.Tests.Client;

public sealed class StatusTests : ClientTest
{
    private readonly StatusCall _call = new(TimeSpan.FromSeconds(2));

    [Fact]
    public void Every_server_is_asked_including_those_that_answers_name()
    {
        Ask();
        N1.Sessions.ExpectMsg<AskStatus>(ask => ask.Cluster == Settings.Cluster && ask.Group == Settings.Group);
        Answer(N1, ServerRole.Follower, View(term: 5, leader: N2));
        N2.Sessions.ExpectMsg<AskStatus>();
        N3.Sessions.ExpectMsg<AskStatus>();
        Answer(N2, ServerRole.Leader, View(term: 5, leader: N2));
        Assert.False(_call.Outcome.IsCompleted);

        Answer(N3, ServerRole.Follower, View(term: 5, leader: N2));
        var status = Status();
        Assert.Equal((N2.Id, new Term(5), true), (status.Leader, status.Term, status.HasQuorum));
        Assert.Equal([N1.Id, N2.Id, N3.Id], status.Servers.Select(server => server.Server));
        Assert.All(status.Servers, server => Assert.True(server.IsReachable));
        Assert.Equal(ServerRole.Leader, status.Servers[1].Status!.Role);
    }

    [Fact]
    public void Only_a_silent_server_is_asked_again()
    {
        Ask();
        N1.Sessions.ExpectMsg<AskStatus>();
        Answer(N1, ServerRole.Leader, View(term: 5, leader: N1));
        N2.Sessions.ExpectMsg<AskStatus>();

        Pass(Milliseconds(250));

        N2.Sessions.ExpectMsg<AskStatus>();
        Assert.False(N1.Sessions.HasMessages);
    }

    [Fact]
    public void A_server_that_does_not_answer_is_reported_and_a_majority_is_enough()
    {
        Ask();
        Answer(N1, ServerRole.Leader, View(term: 5, leader: N1));
        Answer(N2, ServerRole.Follower, View(term: 5, leader: N1));
        Pass(Seconds(2));

        var status = Status();
        Assert.True(status.HasQuorum);
        Assert.False(status.Servers[2].IsReachable);
        Assert.Equal((N3.Id, N3.Address), (status.Servers[2].Server, status.Servers[2].Address));
        Assert.Contains("within 2 s", status.Servers[2].Problem, StringComparison.Ordinal);
        Assert.Equal([false, false, true], status.Servers.Select(server => server.HasTimedOut));
    }

    [Fact]
    public void Followers_of_another_term_do_not_count_for_the_quorum()
    {
        Ask();
        Answer(N1, ServerRole.Leader, View(term: 5, leader: N1));
        Answer(N2, ServerRole.Follower, View(term: 6, leader: null));
        Answer(N3, ServerRole.Follower, View(term: 6, leader: null));

        var status = Status();
        Assert.False(status.HasQuorum);
        Assert.Equal((N1.Id, new Term(6)), (status.Leader, status.Term));
    }

    [Fact]
    public void Of_two_leaders_the_one_with_the_later_term_counts()
    {
        Ask();
        Answer(N1, ServerRole.Leader, View(term: 5, leader: N1));
        Answer(N2, ServerRole.Leader, View(term: 6, leader: N2));
        Answer(N3, ServerRole.Follower, View(term: 6, leader: N2));

        var status = Status();
        Assert.Equal((N2.Id, true), (status.Leader, status.HasQuorum));
    }

    [Fact]
    public void Without_a_leader_there_is_no_quorum()
    {
        Ask();
        Assert.All(Servers, server => Answer(server, ServerRole.Follower, View(term: 5, leader: N2)));

        Assert.Equal((null, false), (Status().Leader, Status().HasQuorum));
    }

    [Fact]
    public void Without_an_answer_the_seeds_are_reported()
    {
        Ask();
        Pass(Seconds(2));

        var server = Assert.Single(Status().Servers);
        Assert.Equal((null, "h1:1", false), (server.Server, server.Address, server.IsReachable));
    }

    [Fact]
    public void Servers_of_another_cluster_fail_the_call_with_their_reason()
    {
        Ask();
        _collector.Tell(new ClientRefused(N1.Id, "n1 serves cluster 'billing'.", IsFinal: true), N1.Sessions.Ref);

        var refused = Assert.IsType<QueryFailedException>(_call.Outcome.Exception!.InnerException);
        Assert.Equal("n1 serves cluster 'billing'.", refused.Message);
    }

    [Fact]
    public void A_lagging_server_does_not_bring_back_its_old_address()
    {
        Ask();
        Answer(N1, ServerRole.Leader, View(term: 5, leader: N1) with { MembersIndex = new(7) });
        Answer(N3, ServerRole.Follower, View(term: 5, leader: N1) with { MembersIndex = new(7) });
        Answer(N2, ServerRole.Follower, View(term: 5, leader: N1) with { Members = [new MemberAddress(N2.Id, "old:1")] });

        Assert.Equal([N1.Address, N2.Address, N3.Address], Status().Servers.Select(server => server.Address));
    }

    [Fact]
    public void A_server_that_answers_twice_counts_once()
    {
        Ask();
        Answer(N1, ServerRole.Leader, View(term: 5, leader: N1));
        Answer(N1, ServerRole.Leader, View(term: 5, leader: N1));
        Answer(N1, ServerRole.Leader, View(term: 5, leader: N1));
        Pass(Seconds(2));

        Assert.False(Status().HasQuorum);
    }

    [Fact]
    public void Members_that_the_client_knows_are_asked_at_once()
    {
        StartClientWithLeader();
        AllIgnoreQuestions();
        Client.Tell(_call, Akka.Actor.ActorRefs.NoSender);

        Assert.All(Servers, server => server.Sessions.ExpectMsg<AskStatus>());
    }

    [Fact]
    public void A_stopping_client_ends_status_calls()
    {
        StartClientWithLeader();
        Client.Tell(_call, Akka.Actor.ActorRefs.NoSender);
        Client.Tell(StopClient.Instance, Akka.Actor.ActorRefs.NoSender);

        Assert.IsType<QueryFailedException>(_call.Outcome.Exception!.InnerException);
    }

    [Fact]
    public void A_server_that_does_not_know_its_new_id_yet_is_listed_once_and_as_reachable()
    {
        var (view, successor) = (View(term: 5, leader: N1), new ServerId($"{N2.Id}.gen2"));
        var healed = view with
        {
            Members = [.. view.Members.Select(one => one.Server == N2.Id ? one with { Server = successor } : one)],
        };
        Ask();
        Answer(N2, ServerRole.Recovering, View(term: 0, leader: null));
        Answer(N1, ServerRole.Leader, healed);
        Answer(N3, ServerRole.Follower, healed);

        Assert.Equal([N1.Id, successor, N3.Id], Status().Servers.Select(server => server.Server));
        Assert.Equal((successor, true), (Status().Find(N2.Id)!.Server, Status().Find(N2.Id)!.IsReachable));
    }

    [Theory]
    [InlineData(true, 1), InlineData(false, null)]
    public void Only_a_leader_with_a_majority_tells_the_tolerated_failures(bool isFollowed, int? expected)
    {
        var view = View(term: 5, leader: N1);
        Ask();
        _collector.Tell(
            new ServerStatus(N1.Id, ServerRole.Leader, view, default, default, default) { FailuresTolerated = 1 },
            N1.Sessions.Ref);
        Answer(N2, ServerRole.Follower, isFollowed ? view : View(term: 6, leader: null));
        Answer(N3, ServerRole.Follower, isFollowed ? view : View(term: 6, leader: null));

        Assert.Equal(expected, Status().FailuresTolerated);
    }

    [Fact]
    public void A_clock_that_differs_from_the_leaders_has_a_note_of_its_own()
    {
        var (view, noon) = (View(term: 5, leader: N1), DateTimeOffset.UnixEpoch.AddHours(12));
        Ask();
        Answer(N1, ServerRole.Leader, view, clock: noon);
        Answer(N2, ServerRole.Follower, view, clock: noon);
        Answer(N3, ServerRole.Follower, view, clock: noon.AddMinutes(1));

        var notes = Status().Servers.Select(server => server.ClockNote).ToArray();
        Assert.All(notes[..2], Assert.Null);
        Assert.StartsWith("Its clock is 60 s ahead", notes[2], StringComparison.Ordinal);
    }

    private Akka.Actor.IActorRef _collector = Akka.Actor.ActorRefs.Nobody;

    private void Ask() => _collector = Start(StatusCollector.Props(_call, Settings, this, []), "collector");

    private void Answer(PlayedServer server, ServerRole role, ClusterView view, DateTimeOffset? clock = null)
    {
        var status =
            new ServerStatus(server.Id, role, view, new LogIndex(9), new LogIndex(8), new LogIndex(7));
        _collector.Tell(status with { Clock = clock }, server.Sessions.Ref);
    }

    private ClusterStatus Status()
    {
        Assert.True(_call.Outcome.IsCompletedSuccessfully, "the status is not complete");
        return _call.Outcome.Result;
    }
}
