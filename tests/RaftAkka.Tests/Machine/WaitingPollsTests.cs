using System.Text;
using Akka.Actor;
using Akka.TestKit;
using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Machine;

/// <summary>Queries that wait until the state machine has something new.</summary>
public sealed class WaitingPollsTests : StillTestKit
{
    private readonly Board _board = new();
    private readonly ReadQuota _quota = new(10_000_000);
    private readonly TestProbe _server;
    private readonly TestProbe _cora;
    private readonly IActorRef _host;
    private int _index;

    public WaitingPollsTests()
    {
        (_server, _cora) = (CreateTestProbe(), CreateTestProbe());
        _host = Start(MachineActor.Props(() => _board));
    }

    [Fact]
    public void A_poll_is_answered_as_soon_as_there_is_something_new()
    {
        Poll(1, "red");
        Poll(2, "blue");
        AssertNothingFor(_cora);

        Write("blue");

        Assert.Equal((2, "blue is here"), Answer());
        AssertNothingFor(_cora);
        Assert.Equal(1, _board.Open);
    }

    [Fact]
    public void A_poll_for_something_old_is_answered_at_once()
    {
        Write("red");

        Poll(1, "red");

        Assert.Equal((1, "red is here"), Answer());
        Assert.Equal((0, 0), (_board.Open, _quota.Bytes));
    }

    [Fact]
    public void A_poll_is_answered_when_its_time_is_over()
    {
        Poll(1, "red");
        Pass(ILongPolling.TimeMax - Milliseconds(1));
        AssertNothingFor(_cora);

        Pass(Milliseconds(1));

        Assert.Equal((1, "red is not here"), Answer());
        Assert.Equal((0, 0), (_board.Open, _quota.Bytes));
    }

    [Fact]
    public void Later_polls_are_due_later()
    {
        Poll(1, "red");
        Pass(Seconds(4));
        Poll(2, "blue");

        Pass(Seconds(6));
        Assert.Equal((1, "red is not here"), Answer());
        AssertNothingFor(_cora);

        Pass(Seconds(4));
        Assert.Equal((2, "blue is not here"), Answer());
    }

    [Fact]
    public void Nothing_remains_of_a_client_that_leaves()
    {
        var ann = CreateTestProbe();
        Poll(1, "red");
        Poll(2, "red", ann);
        Assert.True(_quota.Bytes > 0);

        Sys.Stop(ann.Ref);
        Assert.Equal(1, _board.Open);

        Sys.Stop(_cora.Ref);
        Assert.Equal((0, 0), (_board.Open, _quota.Bytes));
    }

    [Fact]
    public void One_change_can_answer_thousands_of_polls()
    {
        PollMany(3_000, "red");

        Write("red");

        Times(3_000, () => Assert.Equal("red is here", Answer().Text));
        Assert.Equal((0, 0), (_board.Open, _quota.Bytes));
    }

    [Fact]
    public void A_poll_that_throws_only_fails_itself()
    {
        Poll(1, "throw");
        Poll(2, "throw later");
        Poll(3, "red");
        Assert.Equal((1, "FormatException: throw"), Answer());

        Write("red");

        Assert.Equal((2, "FormatException: throw later"), Answer());
        Assert.Equal((3, "red is here"), Answer());
        Assert.Equal((0, 0), (_board.Open, _quota.Bytes));
    }

    [Fact]
    public void A_query_that_cannot_wait_is_answered_at_once()
    {
        Poll(1, "?");

        Assert.Equal((1, "0 colours"), Answer());
    }

    private void PollMany(int count, string colour)
    {
        for (var batch = 1; batch <= count; batch++) Poll(batch, colour);
    }

    private void Poll(long batch, string colour, TestProbe? client = null)
    {
        var payload = CommandBatch.Encode(
            SessionId.None, default, [new Command(new SequenceNumber(1), Encoding.ASCII.GetBytes(colour))]);
        Assert.True(_quota.TryTake(QueuedRead.BytesOfPoll(payload.Length)));
        _host.Tell(
            new AnswerQueries(
                LogIndex.Zero, [new QueuedRead((client ?? _cora).Ref, batch, payload) { Polls = _quota }], new ReadQuota(1)),
            _server.Ref);
    }

    private void Write(string colour)
    {
        if (_index == 0) Apply(EntryKind.RegisterSession, [1]);
        Apply(EntryKind.Commands, CommandBatch.Encode(
            new SessionId(1), default, [new Command(new SequenceNumber(_index), Encoding.ASCII.GetBytes(colour))]));
    }

    private void Apply(EntryKind kind, byte[] payload) => _host.Tell(
        new ApplyEntries(LogSlice.Of(LogEntry.Create(new EntryId(new Term(1), new LogIndex(++_index)), kind, payload)), []),
        _server.Ref);

    private (long Batch, string Text) Answer()
    {
        var answered = Assert.IsType<QueriesAnswered>(_cora.ReceiveOne(TimeSpan.Zero));
        return (answered.Batch, Encoding.ASCII.GetString(Assert.Single(answered.Results).Result.Span));
    }

    /// <summary>A set of colours. Clients wait until one is there.</summary>
    private sealed class Board : IStateMachine, ILongPolling
    {
        private readonly HashSet<string> _colours = [];
        private readonly List<Action> _waiting = [];

        public int Open { get; private set; }

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            _colours.Add(Encoding.ASCII.GetString(command.Body.Span));
            foreach (var wake in _waiting) wake();
            return default;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Encoding.ASCII.GetBytes($"{_colours.Count} colours");

        public ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake)
        {
            var colour = Encoding.ASCII.GetString(query.Span);
            if (colour == "?") return null;
            if (colour == "throw") throw new FormatException(colour);

            Open++;
            _waiting.Add(wake);
            return new Visitor(this, colour, wake);
        }

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();

        private sealed class Visitor(Board board, string colour, Action wake) : ILongPoll
        {
            public bool TryAnswer(out ReadOnlyMemory<byte> answer)
            {
                if (colour == "throw later" && board._colours.Count > 0) throw new FormatException(colour);

                answer = Answer();
                return board._colours.Contains(colour);
            }

            public ReadOnlyMemory<byte> Answer() =>
                Encoding.ASCII.GetBytes($"{colour} is {(board._colours.Contains(colour) ? "" : "not ")}here");

            public void Dispose()
            {
                board.Open--;
                board._waiting.Remove(wake);
            }
        }
    }
}
