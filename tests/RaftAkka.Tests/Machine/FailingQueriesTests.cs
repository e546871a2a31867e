using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.TestKit;
using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Tests.Support;
using RaftAkka.UserCode;

namespace RaftAkka.Tests.Machine;

/// <summary>A query that the state machine cannot answer fails, and affects only its own client.</summary>
public sealed class FailingQueriesTests : StillTestKit
{
    private readonly Machine _machine = new();
    private readonly TestProbe _cora;
    private readonly TestProbe _warnings;
    private readonly ReadQuota _quota = new(1_000_000);
    private readonly IActorRef _host;

    public FailingQueriesTests()
    {
        (_cora, _warnings) = (CreateTestProbe(), CreateTestProbe());
        Sys.EventStream.Subscribe(_warnings.Ref, typeof(Warning));
        _host = Start(MachineActor.Props(() => _machine));
    }

    [Fact]
    public void A_query_that_throws_does_not_affect_its_batch()
    {
        _machine.Throws = new FormatException("'x' is no number");

        Ask("one", "throw", "three");

        Assert.Equal(["one!", "FormatException: 'x' is no number", "three!"], Answered().Select(Text));
        Ask("throw");
        Assert.Equal(CommandStatus.QueryFailed, Assert.Single(Answered()).Status);
        Ask("four");
        Assert.Equal("four!", Text(Assert.Single(Answered())));
    }

    [Fact]
    public void A_query_that_runs_out_of_memory_does_not_affect_its_batch()
    {
        Ask("more memory than there is", "two");

        Assert.Equal(
            ["OutOfMemoryException: Array dimensions exceeded supported range.", "two!"], Answered().Select(Text));
    }

    [Fact]
    public void The_error_text_is_one_line_of_limited_length()
    {
        _machine.Throws = new FormatException("a\r\nb" + new string('x', 5_000_000));

        Ask("throw");

        var text = Text(Assert.Single(Answered()));
        Assert.StartsWith("FormatException: a bxxx", text);
        Assert.EndsWith("x…", text);
        Assert.Equal(UserFailure.DescriptionMax, text.Length);
    }

    [Fact]
    public void An_exception_without_a_readable_text_is_described_by_its_type()
    {
        _machine.Throws = new UnreadableException();

        Ask("throw");

        Assert.Equal("UnreadableException: (its message cannot be read: NotSupportedException)", Text(Assert.Single(Answered())));
    }

    [Fact]
    public void A_client_cannot_fill_the_log_with_failing_queries()
    {
        _machine.Throws = new FormatException("no number");
        Times(10, () => Ask("throw", "throw"));

        Assert.Contains("a query failed in the state machine: FormatException: no number", Warned());
        AssertNothingFor(_warnings);

        Pass(Seconds(60));
        Ask("throw");
        Assert.Contains("(19 similar failures since the last warning.)", Warned());
    }

    [Fact]
    public void An_answer_above_the_limit_is_not_sent()
    {
        _machine.AnswerBytes = IStateMachine.ResultBytesMax + 1;

        Ask("large");

        var result = Assert.Single(Answered());
        Assert.Equal((CommandStatus.ResultTooLarge, 0), (result.Status, result.Result.Length));
    }

    // Else a batch of 60 KiB could make a server hold a gigabyte of answers, of which the client would get one megabyte.
    [Fact]
    public void Queries_run_only_until_the_answer_is_full()
    {
        _machine.AnswerBytes = AnswerQuota.SharedMessageBytesMax / 2;

        Ask([.. Enumerable.Repeat("large", 800)]);

        Assert.Equal(2, Answered().Count);
        Assert.Equal(3, _machine.Asked);
    }

    [Fact]
    public void Waiting_queries_count_until_they_are_answered()
    {
        Assert.True(_quota.TryTake(400));

        Ask("one");
        Answered();

        Assert.Equal(400 - Encoded(["one"]).Length, _quota.Bytes);
    }

    [Fact]
    public void Entries_are_applied_between_large_answers()
    {
        _machine.AnswerBytes = 1024 * 1024;
        var reads = Enumerable.Range(1, 3).Select(batch => new QueuedRead(_cora.Ref, batch, Encoded(["large"]))).ToArray();

        var entry = LogEntry.Create(new EntryId(new Term(1), new LogIndex(1)), EntryKind.NoOp, []);
        _machine.WhenFirstAsked = () => _host.Tell(new ApplyEntries(LogSlice.Of(entry), []), _cora.Ref);

        _host.Tell(new AnswerQueries(LogIndex.Zero, reads, _quota), _cora.Ref);

        Assert.Equal(1, Assert.IsType<QueriesAnswered>(Heard()).Batch);
        Assert.IsType<Applied>(Heard());
        Assert.Equal(2, Assert.IsType<QueriesAnswered>(Heard()).Batch);
        Assert.Equal(3, Assert.IsType<QueriesAnswered>(Heard()).Batch);
    }

    // Akka.Remote's mailboxes have no limit, so answers to clients that do not read would fill the memory.
    [Fact]
    public void Queries_wait_while_too_many_answers_are_not_serialized()
    {
        Ask("one");
        var quota = Assert.IsType<QueriesAnswered>(Heard()).Quota!;
        var large = new CommandResult(new SequenceNumber(1), CommandStatus.Done, new byte[AnswerQuota.DefaultBytesMax]);
        var unsent = quota.TryCount([large], large.Result.Length)!;

        Ask("two");
        Ask("three");
        Assert.Null(Heard());

        unsent.Release();
        Assert.Equal("two!", Text(Assert.Single(Answered())));
        Assert.Equal("three!", Text(Assert.Single(Answered())));
    }

    private void Ask(params string[] queries) => _host.Tell(
        new AnswerQueries(LogIndex.Zero, [new QueuedRead(_cora.Ref, 1, Encoded(queries))], _quota), _cora.Ref);

    private static byte[] Encoded(string[] queries) => CommandBatch.Encode(
        SessionId.None, default,
        [.. queries.Select((query, at) => new Command(new SequenceNumber(at + 1), Encoding.ASCII.GetBytes(query)))]);

    private IReadOnlyList<CommandResult> Answered() => Assert.IsType<QueriesAnswered>(Heard()).Results;

    private object? Heard() => _cora.ReceiveOne(TimeSpan.Zero);

    private string Warned() => $"{_warnings.ReceiveOne(TimeSpan.Zero)}";

    private static string Text(CommandResult result) => Encoding.UTF8.GetString(result.Result.Span);

    private sealed class UnreadableException : Exception
    {
        public override string Message => throw new NotSupportedException();
    }

    private sealed class Machine : IStateMachine
    {
        public Exception? Throws { get; set; }

        public int? AnswerBytes { get; set; }

        public Action? WhenFirstAsked { get; set; }

        public int Asked { get; private set; }

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
        {
            if (Asked++ == 0) WhenFirstAsked?.Invoke();
            var text = Encoding.ASCII.GetString(query.Span);
            if (text == "throw") throw Throws!;
            if (text == "more memory than there is") return new byte[Array.MaxLength + 1];
            return AnswerBytes is { } bytes ? new byte[bytes] : Encoding.ASCII.GetBytes($"{text}!");
        }

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();
    }
}
