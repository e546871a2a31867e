using Akka.Actor;
using Akka.Event;
using Akka.TestKit;
using RaftAkka.Client.Connections;
using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Snapshots;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Machine;

/// <summary>
/// If an exception's text throws, Akka's logger restarts and fills the memory with its own errors. So only printable
/// exceptions of the user's code may reach a logger or a supervisor.
/// </summary>
public sealed class UnprintableFailuresTests : StillTestKit
{
    private readonly SnapshotRig _rig = SnapshotRig.Opened();
    private readonly TestProbe _log;
    private readonly TestProbe _requester;
    private readonly List<Exception> _failures = [];

    public UnprintableFailuresTests()
    {
        (_log, _requester) = (CreateTestProbe(), CreateTestProbe());
        Sys.EventStream.Subscribe(_log.Ref, typeof(LogEvent));
    }

    public static TheoryData<Step, bool> Steps() => new()
    {
        { Step.Make, true },
        { Step.Apply, true },
        { Step.Query, false },
        { Step.Capture, false },
        { Step.Write, false },
        { Step.Dispose, false },
        { Step.Restore, true },
    };

    [Theory]
    [MemberData(nameof(Steps))]
    public void Every_exception_of_a_state_machine_can_be_logged(Step step, bool stopsTheNode)
    {
        var machine = new Machine(step);

        Run(machine);

        Assert.True(machine.HasThrown);
        Assert.Equal(stopsTheNode, _failures.Count > 0);
        AssertAllPrintable(typeof(UnreadableException).Name);
    }

    [Fact]
    public void Every_exception_of_the_server_lookup_can_be_logged()
    {
        var servers = new ServersByAddress(_ => throw new UnreadableException(), Logging.GetLogger(Sys, "client"));

        Assert.Same(ActorRefs.Nobody, servers.At("127.0.0.1:4053"));

        AssertAllPrintable(typeof(UnreadableException).Name);
    }

    private void Run(Machine machine)
    {
        var writer = StartSupervised(SnapshotWriter.Props(new SnapshotStore(() => _rig.Disk)), _failures.Add);
        writer.Tell(new OpenSnapshots(SnapshotRig.Ann), _requester.Ref);

        var host = StartSupervised(
            MachineActor.Props(machine.Made, new MachineSnapshots(_rig.Store, writer, new ServerId("n1"))), _failures.Add);
        var entry = LogEntry.Create(Id(1), EntryKind.RegisterSession, [1]);
        host.Tell(new ApplyEntries(LogSlice.Of([entry, Command(2)]), []), _requester.Ref);
        var query = new QueuedRead(_requester.Ref, 1, Batch(1));
        host.Tell(new AnswerQueries(new LogIndex(2), [query], new ReadQuota(1_000_000)), _requester.Ref);
        host.Tell(CaptureSnapshot.Instance, _requester.Ref);
        if (_rig.Open() is { } snapshot) host.Tell(new RestoreSnapshot(snapshot), _requester.Ref);
    }

    private void AssertAllPrintable(string named)
    {
        var texts = new List<string>(_failures.Select(failure => $"{failure.Message} {failure}"));
        while (_log.ReceiveOne(TimeSpan.Zero) is LogEvent line) texts.Add($"{line.Cause?.Message} {line.Cause} {line}");

        Assert.Contains(texts, text => text.Contains(named));
        Assert.DoesNotContain(texts, text => text.Contains("Logger has not been initialized"));
    }

    private static EntryId Id(int index) => new(new Term(1), new LogIndex(index));

    private static byte[] Batch(int sequence) =>
        CommandBatch.Encode(new SessionId(1), new SequenceNumber(0), [new Command(new SequenceNumber(sequence), "x"u8.ToArray())]);

    private static LogEntry Command(int index) => LogEntry.Create(Id(index), EntryKind.Commands, Batch(1));

    public enum Step
    {
        Make,
        Apply,
        Query,
        Capture,
        Write,
        Dispose,
        Restore,
    }

    private sealed class UnreadableException : Exception
    {
        public override string Message => throw new NotSupportedException();

        public override string ToString() => throw new NotSupportedException();
    }

    private sealed class Machine(Step throwsAt) : IStateMachine, ISnapshotSource
    {
        public bool HasThrown { get; private set; }

        public Machine Made()
        {
            At(Step.Make);
            return this;
        }

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            At(Step.Apply);
            return default;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
        {
            At(Step.Query);
            return default;
        }

        public ISnapshotSource CaptureSnapshot()
        {
            At(Step.Capture);
            return this;
        }

        public void WriteTo(Stream destination) => At(Step.Write);

        public void Dispose() => At(Step.Dispose);

        public void Restore(Stream snapshot) => At(Step.Restore);

        private void At(Step step)
        {
            if (step != throwsAt) return;

            HasThrown = true;
            throw new UnreadableException();
        }
    }
}
