using Akka.Actor;
using Akka.Remote;
using RaftAkka.Client;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Client;

/// <summary>n1 leads term 1. Its answers without a round count only if witnesses agree.</summary>
public sealed class WitnessTests : ClientTest
{
    private static readonly DiskId Disk = new(7);

    [Fact]
    public void An_answer_waits_for_a_witness()
    {
        StartWithWinner(N2);
        var call = Query("a");
        var sent = ExpectWitnessed(N2);

        N1.Says(Answer(sent));
        AssertWaits(call);

        Replies(N2, sent);
        AssertResult("unconfirmed", call);
        N3.ExpectNothing();
    }

    [Fact]
    public void A_witness_may_be_faster_than_the_leader()
    {
        StartWithWinner(N3);
        var call = Query("a");
        var sent = ExpectWitnessed(N3);

        Replies(N3, sent);
        N1.Says(Answer(sent));

        AssertResult("unconfirmed", call);
    }

    [Fact]
    public void An_answer_after_the_leaders_own_round_needs_no_witness()
    {
        StartWithWinner(N2);
        var call = Query("a");

        N1.AnswersDone(ExpectWitnessed(N2));

        AssertResult("a!", call);
    }

    [Theory, InlineData(2, 7), InlineData(0, 7), InlineData(1, 8)]
    public void Another_term_or_disk_sends_the_read_to_the_leaders_round_at_once(int term, int disk)
    {
        StartWithWinner(N2);
        var call = Query("a");
        var sent = ExpectWitnessed(N2);

        N2.Says(new TermReply(sent.Number, N2.Id, new Term(term), new DiskId(disk)));
        N1.Says(Answer(sent));

        AssertWaits(call);
        N1.AnswersDone(ExpectPlain());
        AssertResult("a!", call);
    }

    [Fact]
    public void A_reply_to_an_earlier_try_confirms_nothing()
    {
        StartWithWinner(N2);
        Query("a");
        var earlier = ExpectWitnessed(N2);
        var call = Query("b");
        N1.Says(Answer(ExpectWitnessed(N2)));

        Replies(N2, earlier);

        AssertWaits(call);
    }

    [Fact]
    public void A_reply_from_a_server_that_was_not_asked_confirms_nothing()
    {
        StartWithWinner(N2);
        var call = Query("a");
        var sent = ExpectWitnessed(N2);
        N1.Says(Answer(sent));

        N3.Says(new TermReply(sent.Number, N2.Id, new Term(1), Disk));

        AssertWaits(call);
    }

    [Fact]
    public void An_unconfirmed_answer_to_a_try_without_witnesses_is_ignored()
    {
        StartWithLeader();
        var call = Query("a");

        N1.Says(Answer(ExpectPlain()));

        AssertWaits(call);
    }

    [Fact]
    public void Voters_that_the_client_does_not_know_make_it_pause_its_questions()
    {
        StartWithWitnesses();
        Query("a");
        var sent = ExpectWitnessed(N2, N3);
        N1.Says(Answer(sent) with { Quorum = Quorum(["n1", "n4", "n5"], outgoing: ["n1", "n2", "n3"]) });

        Replies(N2, sent);
        Replies(N3, sent);

        N1.AnswersDone(ExpectPlain());
        Query("b");
        ExpectPlain();
    }

    [Fact]
    public void No_part_of_a_split_answer_is_used_before_the_witness_replies()
    {
        StartWithWinner(N2);
        ClientCall[] calls =
        [
            new(ClientCallKind.Query, Bytes("a"), Seconds(10)),
            new(ClientCallKind.Query, Bytes("b"), Seconds(10)),
        ];
        Together(calls);
        var sent = ExpectWitnessed(N2);

        N1.Says(Answer(sent) with { Continues = true });
        AssertWaits(calls[0]);

        Replies(N2, sent);
        N1.Says(Answer(sent, sequence: 2));
        Assert.All(calls, call => AssertResult("unconfirmed", call));
    }

    [Fact]
    public void A_silent_witness_costs_milliseconds_and_only_once()
    {
        StartWithWinner(N2);
        var call = Query("a");
        var sent = ExpectWitnessed(N2);
        N1.Says(Answer(sent));

        Pass(Witnesses.Grace);
        var again = ExpectPlain();
        Replies(N2, sent);
        AssertWaits(call);
        N1.AnswersDone(again);
        AssertResult("a!", call);

        Query("b");
        ExpectWitnessed(N3);
        N2.ExpectNothing();
    }

    [Fact]
    public void A_distant_witness_gets_twice_its_usual_time()
    {
        StartWithWinner(N2);
        Repeat.Times(8, _ => ConfirmedAfter(Milliseconds(80)));
        var call = Query("a");
        var sent = ExpectWitnessed(N2);
        N1.Says(Answer(sent));

        Pass(Milliseconds(160));
        Replies(N2, sent);

        AssertResult("unconfirmed", call);
    }

    [Fact]
    public void Neither_a_slow_connection_nor_one_slow_reply_lengthens_the_wait()
    {
        StartWithWitnesses(connecting: Milliseconds(300));
        Confirmed(by: N2, N2, N3);
        ConfirmedAfter(Milliseconds(100));
        Query("a");
        N1.Says(Answer(ExpectWitnessed(N2)));

        Pass(Witnesses.Grace);

        ExpectPlain();
    }

    [Fact]
    public void A_witness_whose_connection_broke_is_asked_again_only_after_a_new_one()
    {
        StartWithWinner(N2);
        Client.Tell(new DisassociatedEvent(Address.AllSystems, new("akka.tcp", "raftakka", "h2", 2), false));
        Confirmed(by: N3, N3);

        Pass(Seconds(2));
        Confirmed(by: N3, N3);
        N2.ExpectConnect();
        Accepts(N2);
        Pass(Seconds(1));

        Confirmed(by: N2, N2, N3);
    }

    [Fact]
    public void A_witness_that_has_ended_the_session_is_not_asked()
    {
        StartWithWinner(N2);

        N2.Says(new ClientRefused(N2.Id, "too many clients", IsFinal: false));

        Confirmed(by: N3, N3);
        N2.ExpectNothing();
    }

    [Fact]
    public void After_a_pause_a_read_does_not_wait_for_sessions_that_may_have_ended()
    {
        StartWithWinner(N2);
        Pass(Settings.KeepAliveInterval);
        N1.Session.ExpectMsg<KeepAlive>();

        Query("a");

        ExpectPlain();
        AllHearNothing();
    }

    [Fact]
    public void A_held_answer_goes_to_the_next_leader_without_witnesses()
    {
        StartWithWinner(N2);
        var call = Query("a");
        N1.Says(Answer(ExpectWitnessed(N2)));

        N3.Says(new KeepAliveReply(View(term: 2, leader: N3)));
        N3.ExpectConnect();
        N3.Takes(View(term: 2, leader: N3));

        N3.AnswersDone(N3.ExpectQueries());
        AssertResult("a!", call);
    }

    [Fact]
    public void Followers_of_an_earlier_release_get_no_question()
    {
        StartWithLeader();
        ReadsPlainly(Settings.ReadsBeforeWitnesses);
        Assert.All([N2, N3], follower => follower.ExpectConnect());
        Assert.All([N2, N3], follower => follower.Takes(View(term: 1, leader: N1)));

        ReadsPlainly(1);

        AllHearNothing();
    }

    [Fact]
    public void A_copy_of_a_follower_at_another_address_gets_no_question()
    {
        StartWithLeader();
        ReadsPlainly(Settings.ReadsBeforeWitnesses);

        Client.Tell(Connected(N2, View(term: 1, leader: N1)), new ElsewhereRef());

        ReadsPlainly(1);
    }

    [Fact]
    public void A_leader_of_an_earlier_release_needs_no_followers()
    {
        StartClientWithLeader();

        ReadsPlainly(2 * Settings.ReadsBeforeWitnesses);

        AllHearNothing();
    }

    [Fact]
    public void A_leader_in_the_clients_process_needs_no_followers()
    {
        Local = N1;
        StartWithLeader();

        ReadsPlainly(2 * Settings.ReadsBeforeWitnesses);

        AllHearNothing();
    }

    [Fact]
    public void A_client_that_is_told_no_addresses_dials_nobody()
    {
        StartWithLeader(View(term: 1, leader: N1) with { Members = [] });

        ReadsPlainly(2 * Settings.ReadsBeforeWitnesses);

        AllHearNothing();
    }

    [Fact]
    public void Followers_out_of_reach_are_dialled_ever_more_rarely()
    {
        Settings = Settings with { KeepAliveInterval = Seconds(100) };
        StartWithLeader();
        ReadsPlainly(Settings.ReadsBeforeWitnesses);

        Every(Seconds(1), 30, () => ReadsPlainly(1));

        N2.Sessions.ReceiveN(5);   // After 0, 1, 3, 7 and 15 s.
        N2.ExpectNothing();
    }

    private static ReadQuorum Quorum(string[] voters, string[] outgoing) => new(
        new("n1"), new Term(1), [.. voters.Select(id => new VoterDisk(new(id), Disk))],
        [.. outgoing.Select(id => new VoterDisk(new(id), Disk))]);

    private static BatchResults Answer(Sent sent, int sequence = 1) =>
        new(sent.Number, [new CommandResult(new(sequence), CommandStatus.Done, Bytes("unconfirmed"))])
        {
            Quorum = Quorum(["n1", "n2", "n3"], outgoing: []),
        };

    private static void Replies(PlayedServer witness, Sent sent) =>
        witness.Says(new TermReply(sent.Number, witness.Id, new Term(1), Disk));

    private static ClientConnected Connected(PlayedServer server, ClusterView view) =>
        new(server.Id, view, 100_000, 64) { SupportsWitnesses = true };

    private void Accepts(PlayedServer server) => server.Says(Connected(server, View(term: 1, leader: N1)));

    private void StartWithLeader(ClusterView? view = null)
    {
        StartClient();
        N1.ExpectConnect();
        N1.Says(Connected(N1, view ?? View(term: 1, leader: N1)));
    }

    private void StartWithWitnesses(TimeSpan connecting = default)
    {
        StartWithLeader();
        ReadsPlainly(Settings.ReadsBeforeWitnesses - 1);
        AllHearNothing();
        ReadsPlainly(1);
        Pass(connecting);
        Assert.All([N2, N3], follower => follower.ExpectConnect());
        Assert.All([N2, N3], Accepts);
    }

    private void StartWithWinner(PlayedServer winner)
    {
        StartWithWitnesses();
        Confirmed(by: winner, N2, N3);
    }

    private void Confirmed(PlayedServer by, params PlayedServer[] asked)
    {
        var call = Query("first");
        var sent = ExpectWitnessed(asked);
        Replies(by, sent);
        foreach (var witness in asked) Replies(witness, sent);
        N1.Says(Answer(sent));
        AssertResult("unconfirmed", call);
    }

    private void ConfirmedAfter(TimeSpan roundTrip)
    {
        Query("slow");
        var sent = ExpectWitnessed(N2);
        Pass(roundTrip);
        Replies(N2, sent);
        N1.Says(Answer(sent));
    }

    private void ReadsPlainly(int times) => Repeat.Times(times, _ =>
    {
        Query("plain");
        N1.AnswersDone(ExpectPlain());
    });

    private Sent ExpectPlain() => ExpectWitnessed();

    private Sent ExpectWitnessed(params PlayedServer[] witnesses)
    {
        var queries = N1.Session.ExpectMsg<SendQueries>();
        Assert.Equal(witnesses.Length > 0, queries.HasWitnesses);
        foreach (var witness in witnesses) witness.Session.ExpectMsg(new AskTerm(queries.Batch));
        return new Sent(queries.Batch, queries.Payload);
    }

    private sealed class ElsewhereRef : MinimalActorRef
    {
        public override ActorPath Path { get; } = ActorPath.Parse("akka.tcp://raftakka@staging:2/user/raft");

        public override IActorRefProvider Provider => throw new NotSupportedException();
    }
}
