using Akka.Remote;
using RaftAkka.Client;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Settings;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Client;

/// <summary>Queries that a server keeps until it has something new. They end with an answer, whatever happens to servers.</summary>
public sealed class LongPollTests : ClientTest
{
    [Fact]
    public void A_poll_waits_at_the_leader_for_longer_than_other_queries()
    {
        StartClientWithLeader();
        var poll = Poll("p");
        var sent = Expect(N1);

        Pass(ILongPolling.TimeMax);

        AllHearNoQueries();
        AssertWaits(poll);
        N1.AnswersDone(sent);
        AssertResult("p!", poll);
    }

    [Fact]
    public void The_server_in_the_same_process_keeps_the_polls_through_a_change_of_leader()
    {
        StartClientBeside(N3);
        var poll = Poll("p");
        var sent = Expect(N3);

        N1.Says(new KeepAliveReply(View(term: 2, leader: N2)));
        N2.Takes(View(term: 2, leader: N2));
        Pass(OpenPolls.CheckInterval);

        AllHearNoQueries();
        N3.AnswersDone(sent);
        AssertResult("p!", poll);
    }

    [Fact]
    public void A_rare_poll_waits_at_the_leader_and_leaves_a_silent_one_when_the_local_server_names_the_next()
    {
        Settings = Settings with { PollsAtLeader = query => query.SequenceEqual("rare"u8) };
        StartClientBeside(N3);
        Poll("of a view");
        Expect(N3);
        var poll = Poll("rare");
        Expect(N1);

        N3.Says(new KeepAliveReply(View(term: 2, leader: N2)));
        N2.Takes(View(term: 2, leader: N2));

        N2.AnswersDone(Expect(N2));
        AssertResult("rare!", poll);
    }

    [Theory, InlineData(ReadFrom.Leader), InlineData(ReadFrom.Any)]
    public void A_rare_poll_that_all_servers_refuse_pauses(ReadFrom from)
    {
        Settings = Settings with { PollsAtLeader = _ => true, ReadFrom = from };
        StartClientBeside(N3);
        Poll("rare");
        N1.Refuses(Expect(N1), RefusalReason.Busy);
        N3.Refuses(Expect(N3), RefusalReason.Busy);

        N1.Refuses(Expect(N1), RefusalReason.Busy);

        AllHearNoQueries();
    }

    [Fact]
    public void A_rare_poll_that_a_leader_in_the_same_process_refuses_pauses()
    {
        (Settings, Local) = (Settings with { PollsAtLeader = _ => true }, N1);
        StartClientWithLeader();
        Poll("rare");

        // The client may know this server twice: as the leader, and as its neighbour.
        Times(3, () =>
        {
            if (N1.Heard().OfType<SendQueries>().SingleOrDefault() is { } poll)
                N1.Refuses(new Sent(poll.Batch, poll.Payload), RefusalReason.Busy);
        });

        AllHearNoQueries();
    }

    [Fact]
    public void The_leader_gets_a_poll_at_once_that_the_server_in_the_same_process_refuses()
    {
        StartClientBeside(N3);
        Poll("p");

        N3.Refuses(Expect(N3), RefusalReason.NotLeader);
        N1.AnswersDone(Expect(N1));

        Pass(TimeSpan.FromSeconds(1));
        Poll("q");
        Expect(N3);
    }

    [Fact]
    public void The_leader_gets_the_polls_while_the_server_in_the_same_process_restarts()
    {
        StartClientBeside(N3);
        Poll("p");
        Expect(N3);

        Sys.Stop(N3.Session.Ref);

        Expect(N1);
        Pass(OpenPolls.CheckInterval);
        N3.ExpectConnect();
    }

    [Fact]
    public void A_poll_that_only_waits_does_not_wake_the_client()
    {
        StartClientBeside(N3);
        Poll("p");
        Pass(Seconds(1));
        var before = ((ManualScheduler)Sys.Scheduler).TimersSet;

        Pass(Seconds(3));

        Assert.Equal(before, ((ManualScheduler)Sys.Scheduler).TimersSet);
    }

    [Fact]
    public void A_client_that_has_slept_looks_for_the_restarted_server_in_its_process_as_soon()
    {
        StartClientBeside(N3);
        Poll("p");
        Pass(Seconds(1));
        AllIgnoreQuestions();

        Sys.Stop(N3.Session.Ref);

        Every(OpenPolls.CheckInterval, 3, () => N3.ExpectConnect());
    }

    [Fact]
    public void A_client_that_has_slept_sends_a_refused_poll_again_after_a_second()
    {
        StartClientWithLeader();
        Poll("p");
        var sent = Expect(N1);
        Pass(Seconds(1));

        N1.Refuses(sent, RefusalReason.Busy);
        Pass(Seconds(1) + OpenPolls.CheckInterval);

        Expect(N1);
    }

    [Fact]
    public void A_client_that_has_slept_sends_an_unanswered_poll_again_on_time()
    {
        StartClientWithLeader();
        Poll("p");
        Expect(N1);
        var due = ILongPolling.TimeMax + Settings.ServerTimeout;

        Every(due / 50, 50, () => N1.Says(new KeepAliveReply(View(term: 1, leader: N1))));
        Pass(OpenPolls.CheckInterval);

        Expect(N1);
    }

    [Fact]
    public void A_client_that_sleeps_keeps_its_place_at_the_server_in_its_process()
    {
        StartClientBeside(N3);
        Pass(Seconds(1));
        Poll("p");
        Expect(N3);

        Every(Settings.KeepAliveInterval / 50, 52, () => N1.Says(new KeepAliveReply(View(1, leader: N1))));

        Assert.Contains(N3.Heard(), message => message is KeepAlive);
    }

    [Fact]
    public void Polls_leave_room_for_other_queries()
    {
        StartClientWithLeader();
        Times(100, () => Poll("p"));
        Times(100, () => Expect(N1));

        var query = Query("q");

        N1.AnswersDone(N1.ExpectQueries());
        AssertResult("q!", query);
    }

    [Fact]
    public void A_new_leader_gets_the_polls_of_the_earlier_one()
    {
        StartClientWithLeader();
        var poll = Poll("p");
        var late = Expect(N1);

        N1.Says(new KeepAliveReply(View(term: 2, leader: N2)));
        N2.Takes(View(term: 2, leader: N2));

        var sent = Expect(N2);
        N1.AnswersDone(late);
        AssertWaits(poll);
        N2.AnswersDone(sent);
        AssertResult("p!", poll);
    }

    [Fact]
    public void A_poll_on_a_broken_connection_is_sent_again()
    {
        StartClientWithLeader();
        var poll = Poll("p");
        Expect(N1);

        Sys.EventStream.Publish(new DisassociatedEvent(
            new Akka.Actor.Address("akka.tcp", "clients", "here", 7),
            new Akka.Actor.Address("akka.tcp", "raftakka", "h1", 1), inbound: true));
        N2.Takes(View(term: 2, leader: N2));

        N2.AnswersDone(Expect(N2));
        AssertResult("p!", poll);
    }

    [Fact]
    public void A_poll_that_a_busy_server_refuses_is_sent_again_after_a_second()
    {
        StartClientWithLeader();
        var poll = Poll("p");
        N1.Refuses(Expect(N1), RefusalReason.Busy);
        Pass(Milliseconds(900));
        AllHearNoQueries();

        Pass(Milliseconds(400));

        N1.AnswersDone(Expect(N1));
        AssertResult("p!", poll);
    }

    [Fact]
    public void A_poll_without_an_answer_is_sent_again()
    {
        StartClientWithLeader();
        var poll = Poll("p");
        Expect(N1);

        Every(Seconds(1), 12, () => N1.Says(new KeepAliveReply(View(term: 1, leader: N1))));

        N1.AnswersDone(Expect(N1));
        AssertResult("p!", poll);
    }

    [Fact]
    public void A_poll_has_no_deadline()
    {
        StartClient();
        var poll = Poll("p");
        Every(Seconds(60), 10, AllIgnoreQuestions);
        AssertWaits(poll);

        N1.Takes(View(term: 1, leader: N1));

        N1.AnswersDone(Expect(N1));
        AssertResult("p!", poll);
    }

    [Fact]
    public void A_poll_that_is_not_permitted_or_fails_is_not_sent_again()
    {
        StartClientWithLeader();
        var (denied, failed) = (Poll("d"), Poll("f"));

        N1.Denies(Expect(N1));
        N1.Answers(Expect(N1), CommandStatus.QueryFailed);

        AssertFails<NotPermittedException>(denied);
        Assert.True(AssertFails<QueryFailedException>(failed).IsFinal);
        Pass(Seconds(20));
        AllHearNoQueries();
    }

    [Fact]
    public void A_canceled_poll_is_not_sent_again()
    {
        StartClientWithLeader();
        using var cancel = new CancellationTokenSource();
        var poll = NewPoll("p");
        poll.CancelWith(cancel.Token);
        Client.Tell(poll, Akka.Actor.ActorRefs.NoSender);
        N1.Refuses(Expect(N1), RefusalReason.Busy);

        cancel.Cancel();
        Pass(Seconds(2));

        Assert.True(poll.Outcome.IsFaulted || poll.Outcome.IsCanceled);
        AllHearNoQueries();
    }

    [Fact]
    public void With_any_every_server_gets_its_share()
    {
        Settings = Settings with { ReadFrom = ReadFrom.Any, Seeds = ["h1:1", "h2:2", "h3:3"] };
        StartClient();
        N1.Takes(View(term: 1, leader: N1));
        N2.Takes(View(term: 1, leader: N1));
        N3.Takes(View(term: 1, leader: N1));

        Times(6, () => Poll("p"));

        Assert.All(Servers, server => Times(2, () => Expect(server)));
    }

    [Fact]
    public void Polls_end_with_the_client()
    {
        StartClientWithLeader();
        var poll = Poll("p");

        Client.Tell(StopClient.Instance, Akka.Actor.ActorRefs.NoSender);

        Assert.Contains("stopped", AssertFails<QueryFailedException>(poll).Message, StringComparison.Ordinal);
    }

    private static ClientCall NewPoll(string body) =>
        new(ClientCallKind.Query, Bytes(body), TimeSpan.FromDays(1)) { IsLongPoll = true };

    private void StartClientBeside(PlayedServer local)
    {
        Local = local;
        StartClientWithLeader();
        local.Takes(View(term: 1, leader: N1));
    }

    private ClientCall Poll(string body)
    {
        var poll = NewPoll(body);
        Client.Tell(poll, Akka.Actor.ActorRefs.NoSender);
        return poll;
    }

    private static Sent Expect(PlayedServer server)
    {
        SendQueries? queries = null;
        while (queries is null && server.Session.HasMessages) queries = server.Session.ReceiveOne(TimeSpan.Zero) as SendQueries;
        Assert.True(queries?.IsLongPoll, $"{server.Id} gets no poll");
        return new Sent(queries!.Batch, queries.Payload);
    }

    private void AllHearNoQueries() =>
        Assert.All(Servers, server => Assert.DoesNotContain(server.Heard(), message => message is SendQueries));
}
