using RaftAkka.Client;

namespace RaftAkka.Tests.Client;

/// <summary>Calls that queue, in a client that admits one of each kind at a time.</summary>
public sealed class BacklogTests : ClientTest
{
    private static readonly Queueing Patient = Queueing.BeforeTimeout with { CancelsOnlyUnsent = true };

    public BacklogTests()
    {
        Settings = Settings with { CallsInFlightMax = 2 };
        StartClientWithSession();
    }

    [Fact]
    public void Calls_beyond_the_limit_are_sent_in_the_order_of_their_arrival()
    {
        var calls = "abcde".Select(body => Queue($"{body}", Queueing.WithinTimeout)).ToList();

        Assert.All(calls, call =>
        {
            AssertWaits(call);
            N1.AnswersDone(N1.ExpectCommands());
            AssertResult($"{Text(call.Body)}!", call);
        });
    }

    [Fact]
    public void Senders_take_turns_and_each_keeps_its_order()
    {
        var ann = Queueing.WithinTimeout with { Lane = new() };
        var bea = Queueing.WithinTimeout with { Lane = new() };
        var calls = "abcd".Select(body => Queue($"{body}", ann))
            .Concat("xy".Select(body => Queue($"{body}", bea))).ToDictionary(call => Text(call.Body)[0]);

        Assert.All("abxcyd", body =>
        {
            N1.AnswersDone(N1.ExpectCommands());
            AssertResult($"{body}!", calls[body]);
        });
    }

    [Fact]
    public void Queued_commands_delay_no_query_no_renewal_and_no_call_that_does_not_queue()
    {
        Queue("a", Queueing.WithinTimeout);
        N1.ExpectCommands();
        Queue("b", Queueing.WithinTimeout);

        Together(new ClientCall(ClientCallKind.Query, Bytes("q"), Seconds(10)) { Queueing = Patient });
        N1.Session.ExpectMsg<SendQueries>();
        Together(new ClientCall(ClientCallKind.Command, default, Seconds(10))
        {
            Queueing = Patient,
            IsUrgent = true,
        });
        Assert.True(N1.Session.ExpectMsg<SendCommands>().IsUrgent);

        var ordinary = CallTogether("c", "d", "e");
        AssertWaits(ordinary[1]);
        Assert.Equal(FailureKind.ClientBusy, AssertFails<CommandNotAppliedException>(ordinary[2]).Kind);
    }

    [Fact]
    public void Long_polls_do_not_count_against_calls_that_queue()
    {
        Together(new ClientCall(ClientCallKind.Query, default, Seconds(10))
        {
            Queueing = Patient,
            IsLongPoll = true,
        });
        Assert.True(N1.Session.ExpectMsg<SendQueries>().IsLongPoll);

        Together(new ClientCall(ClientCallKind.Query, default, Seconds(10)) { Queueing = Patient });

        Assert.False(N1.Session.ExpectMsg<SendQueries>().IsLongPoll);
    }

    [Fact]
    public void The_wait_counts_against_the_timeout_only_if_the_caller_says_so()
    {
        Queue("a", Queueing.WithinTimeout);
        var first = N1.ExpectCommands();
        var hurried = Queue("b", Queueing.WithinTimeout, seconds: 0.1);
        var patient = Queue("c", Queueing.BeforeTimeout, seconds: 0.1);

        Pass(Seconds(0.2));
        Assert.Contains("waited behind", AssertFails<CommandNotAppliedException>(hurried).Message);
        AssertWaits(patient);

        N1.AnswersDone(first);
        Pass(Seconds(0.2));
        AssertFails<OutcomeUnknownException>(patient);
    }

    [Fact]
    public void A_token_ends_the_wait_and_spares_a_sent_call_if_the_caller_says_so()
    {
        using var stop = new CancellationTokenSource();
        var (sent, waiting, next) = (Queue("a", Patient), Queue("b", Patient), Queue("c", Patient));
        sent.CancelWith(stop.Token, Withdraw);
        waiting.CancelWith(stop.Token, Withdraw);

        stop.Cancel();
        N1.AnswersDone(N1.ExpectCommands());
        N1.AnswersDone(N1.ExpectCommands());

        AssertResult("a!", sent);
        Assert.False(AssertFails<CallCanceledException>(waiting).OutcomeUnknown);
        AssertResult("c!", next);

        void Withdraw(ClientCall call) => Submissions.Submit(new CanceledCall(call), () => Client);
    }

    [Fact]
    public void A_client_that_stops_ends_its_backlog()
    {
        var (sent, waiting) = (Queue("a", Patient), Queue("b", Patient));

        Client.Tell(StopClient.Instance, TestActor);

        AssertFails<OutcomeUnknownException>(sent);
        AssertFails<CommandNotAppliedException>(waiting);
    }

    [Fact]
    public async Task Only_the_calls_of_the_function_queue()
    {
        var inside = Patient.RunAsync(async () =>
        {
            await Task.Yield();
            return new ClientCall(ClientCallKind.Command, default, Seconds(1));
        });
        var outside = new ClientCall(ClientCallKind.Command, default, Seconds(1));

        Assert.Equal((Patient, null), ((await inside).Queueing, outside.Queueing));
    }

    private ClientCall Queue(string body, Queueing queueing, double seconds = 10)
    {
        var call =
            new ClientCall(ClientCallKind.Command, Bytes(body), Seconds(seconds)) { Queueing = queueing };
        Together(call);
        return call;
    }
}
