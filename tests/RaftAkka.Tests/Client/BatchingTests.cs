using RaftAkka.Client;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Tests.Client;

public sealed class BatchingTests : ClientTest
{
    [Fact]
    public void Queued_calls_share_a_batch()
    {
        StartClientWithSession();
        var calls = CallTogether("a", "b", "c");

        var sent = N1.ExpectCommands();
        Assert.Equal(["a", "b", "c"], sent.Texts);
        Assert.Equal([2, 3, 4], sent.Sequences);
        Assert.Equal(new SessionId(10, Tokens.Number(1)), sent.Batch.Session);

        N1.AnswersDone(sent);
        AssertResult("a!", calls[0]);
        AssertResult("c!", calls[2]);
    }

    [Fact]
    public void A_batch_never_exceeds_its_maximum_size()
    {
        var two = CommandBatch.HeaderBytes + (2 * (CommandBatch.CommandHeaderBytes + 5));
        Settings = Settings with { BatchBytesMax = two };
        StartClientWithSession();
        CallTogether("aaaaa", "bbbbb", "ccccc");

        Assert.Equal(["aaaaa", "bbbbb"], N1.ExpectCommands().Texts);
        Assert.Equal(["ccccc"], N1.ExpectCommands().Texts);
    }

    [Fact]
    public void A_command_larger_than_a_batch_travels_alone()
    {
        Settings = Settings with { BatchBytesMax = 60 };
        StartClientWithSession();
        CallTogether("a", new string('b', 200), "c");

        var first = N1.ExpectCommands();
        Assert.Equal(["a"], first.Texts);
        Assert.Equal([new string('b', 200)], N1.ExpectCommands().Texts);

        N1.AnswersDone(first);
        Assert.Equal(["c"], N1.ExpectCommands().Texts);
    }

    [Fact]
    public void With_two_batches_in_flight_a_partial_batch_waits_for_more_calls()
    {
        StartClientWithSession();
        Call("a");
        var first = N1.ExpectCommands();
        Call("b");
        N1.ExpectCommands();

        Call("c");
        Call("d");
        N1.ExpectNothing();

        N1.AnswersDone(first);
        Assert.Equal(["c", "d"], N1.ExpectCommands().Texts);
    }

    [Fact]
    public void A_full_batch_does_not_wait()
    {
        var two = CommandBatch.HeaderBytes + (2 * (CommandBatch.CommandHeaderBytes + 5));
        Settings = Settings with { BatchBytesMax = two };
        StartClientWithSession();
        CallTogether("aaaaa", "bbbbb", "ccccc", "ddddd", "eeeee", "fffff", "ggggg");

        Assert.Equal(["aaaaa", "bbbbb"], N1.ExpectCommands().Texts);
        Assert.Equal(["ccccc", "ddddd"], N1.ExpectCommands().Texts);
        var third = N1.ExpectCommands();
        Assert.Equal(["eeeee", "fffff"], third.Texts);
        N1.ExpectNothing();   // One command is left.

        N1.AnswersDone(third);
        N1.ExpectNothing();   // Two are still on their way.
    }

    [Fact]
    public void A_command_above_the_servers_limit_is_refused_with_both_sizes()
    {
        StartClient();
        N1.Takes(View(term: 1, leader: N1), batchBytesMax: 100);
        var small = Call("a");
        N1.Registers(session: 10);
        N1.AnswersDone(N1.ExpectCommands());

        var large = Call(new string('b', 52));   // One more than a batch of 100 bytes holds.
        var failure = AssertFails<CommandNotAppliedException>(large);
        Assert.Contains("52 bytes; n1 takes at most 51", failure.Message, StringComparison.Ordinal);
        Assert.Contains("100 bytes", failure.Message, StringComparison.Ordinal);
        AssertResult("a!", small);
        N1.Session.ExpectNoMsg(TimeSpan.Zero);

        Call(new string('c', 51));
        N1.ExpectCommands();
    }

    [Fact]
    public void At_the_limit_of_batches_in_flight_later_calls_share_the_next_batch()
    {
        Settings = Settings with { BatchesInFlightMax = 2 };
        StartClientWithSession();
        Call("a");
        Call("b");
        Call("c");
        Call("d");

        var first = N1.ExpectCommands();
        Assert.Equal(["b"], N1.ExpectCommands().Texts);
        Assert.False(N1.Session.HasMessages);

        N1.AnswersDone(first);
        Assert.Equal(["c", "d"], N1.ExpectCommands().Texts);
    }

    [Fact]
    public void Queries_with_large_answers_are_sent_in_small_batches()
    {
        const int resultBytes = 388;   // 400 bytes with its overhead.
        Settings = Settings with { BatchBytesMax = 1000 };
        StartClientWithLeader();
        Query("a");
        N1.Says(new BatchResults(
            N1.ExpectQueries().Number, [new(new SequenceNumber(1), CommandStatus.Done, new byte[resultBytes])]));

        QueryTogether("b", "c", "d", "e");

        var first = N1.ExpectQueries();
        Assert.Equal(["b", "c"], first.Texts);
        Assert.Equal(["d", "e"], N1.ExpectQueries().Texts);

        // These results are small, so the next batch may be large.
        N1.AnswersDone(first);
        QueryTogether("f", "g", "h");
        Assert.Equal(["f", "g", "h"], N1.ExpectQueries().Texts);
    }

    [Fact]
    public void The_server_can_lower_the_limit_of_batches_in_flight()
    {
        StartClient();

        // One each for commands, queries and registering.
        N1.Takes(View(term: 1, leader: N1), batchesInFlightMax: 3);
        Query("a");
        Query("b");

        N1.ExpectQueries();
        Assert.False(N1.Session.HasMessages);
    }

    [Fact]
    public void Queries_do_not_wait_for_a_session()
    {
        StartClientWithLeader();
        var command = Call("a");
        N1.ExpectRegister();

        var query = Query("q");
        var sent = N1.ExpectQueries();
        Assert.Equal(SessionId.None, sent.Batch.Session);

        N1.AnswersDone(sent);
        AssertResult("q!", query);
        AssertWaits(command);
    }

    [Fact]
    public void A_session_is_registered_once_for_all_waiting_commands()
    {
        StartClientWithLeader();
        Call("a");
        Call("b");
        N1.Registers(session: 10);

        Assert.Equal(["a", "b"], N1.ExpectCommands().Texts);
        Assert.False(N1.Session.HasMessages);
    }

    [Fact]
    public void Calls_beyond_the_limit_are_refused_as_busy_at_once()
    {
        Settings = Settings with { CallsInFlightMax = 2 };
        StartClientWithLeader();
        var calls = new[] { Call("a"), Call("b"), Call("c") };

        var failure = AssertFails<CommandNotAppliedException>(calls[2]);
        Assert.Contains("busy", failure.Message, StringComparison.Ordinal);

        N1.Registers(session: 10);
        N1.AnswersDone(N1.ExpectCommands());
        AssertResult("a!", calls[0]);
        AssertWaits(Call("d"));   // There is room again.
    }

    [Fact]
    public void Newer_commands_wait_before_the_server_stores_too_many_results()
    {
        Settings = Settings with { CallsInFlightMax = 3 };
        StartClientWithSession();
        Call("old");
        var old = N1.ExpectCommands();

        Times(2, () =>
        {
            Call("new");
            N1.AnswersDone(N1.ExpectCommands());
        });

        Call("too new");
        Assert.False(N1.Session.HasMessages);

        N1.AnswersDone(old);
        Assert.Equal(["too new"], N1.ExpectCommands().Texts);
    }

    [Fact]
    public void A_batch_acknowledges_the_results_that_have_arrived()
    {
        StartClientWithSession();   // Number 1 is done.
        Call("2");
        var second = N1.ExpectCommands();
        Call("3");
        var third = N1.ExpectCommands();
        Assert.Equal(1, second.Batch.Acknowledged.Value);

        N1.AnswersDone(third);
        Call("4");
        Assert.Equal(1, N1.ExpectCommands().Batch.Acknowledged.Value);   // Number 2 is not done.

        N1.AnswersDone(second);
        Call("5");
        Assert.Equal(3, N1.ExpectCommands().Batch.Acknowledged.Value);
    }
}
