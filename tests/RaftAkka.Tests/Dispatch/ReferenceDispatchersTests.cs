using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Snapshots;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Dispatch;

/// <summary>
/// With the dispatchers of <c>reference.conf</c> and real threads, actors with long work block no other actor. The test
/// decides when the long work ends.
/// </summary>
[Needs(Need.RealTime)]
public sealed class ReferenceDispatchersTests() : PatientTestKit(ReferenceConfig.Default.WithFallback(
    """
    shared { type = "RaftAkka.Dispatch.CallerRunsDispatcherConfigurator, RaftAkka", deferred = on, throughput = 1 }
    """))
{
    private readonly ManualResetEventSlim _mayContinue = new();

    protected override void Dispose(bool disposing)
    {
        _mayContinue.Set();
        base.Dispose(disposing);
        if (disposing) _mayContinue.Dispose();
    }

    // A regression: a backup that was verified on this thread blocked all of remoting, and the leader lost its leadership.
    [Fact]
    public void A_snapshot_actor_does_not_delay_the_actors_that_it_sends_messages_to()
    {
        var told = Actor("raft.dispatcher", message => TestActor.Tell(message));
        var works = Actor("raft.snapshot-dispatcher", _ =>
        {
            told.Tell("news");
            Assert.True(_mayContinue.Wait(Patience.Limit));
            TestActor.Tell("done");
        });

        works.Tell("go");
        ExpectMsg("news");
        told.Tell("from another thread");
        ExpectMsg("from another thread");

        _mayContinue.Set();
        ExpectMsg("done");
    }

    // With more than one message in a row, the server would learn of a flush only after the later flushes.
    [Fact]
    public void The_server_learns_of_a_flush_before_the_next_one_starts()
    {
        using var bothAreTold = new ManualResetEventSlim();
        var server = Actor("raft.dispatcher", message => TestActor.Tell(message));
        var log = Actor("raft.log-dispatcher", message =>
        {
            Assert.True((message is 1 ? bothAreTold : _mayContinue).Wait(Patience.Limit));   // The flush.
            server.Tell($"{message} is written");
        });

        log.Tell(1);
        log.Tell(2);
        bothAreTold.Set();

        ExpectMsg("1 is written");
        _mayContinue.Set();
        ExpectMsg("2 is written");
    }

    // The threads of the log and of sockets run other actors, too, so a restore must not block them.
    [Theory]
    [InlineData("raft.machine-dispatcher"), InlineData("shared")]
    public void A_restore_blocks_only_its_own_thread_on_every_dispatcher_of_the_machine(string dispatcher)
    {
        using var restores = new ManualResetEventSlim();
        var rig = SnapshotRig.Opened();
        var snapshot = Written(rig);
        var machine = new Slow(restores, _mayContinue);
        var snapshots = new MachineSnapshots(rig.Store, ActorRefs.Nobody, new ServerId("n1"));
        var host = Sys.ActorOf(MachineActor.Props(() => machine, snapshots).WithDispatcher(dispatcher));
        var other = Actor("raft.dispatcher", message => TestActor.Tell(message));

        var thread = new Thread(() =>
        {
            var runQueue = RunQueue.TryEnter()!;
            host.Tell(new RestoreSnapshot(snapshot), TestActor);
            runQueue.Drain();
        });
        thread.Start();

        Assert.True(restores.Wait(Patience.Limit));
        Assert.True(thread.Join(Patience.Limit));
        var entry = LogEntry.Create(new EntryId(new Term(1), snapshot.Last.Index.Next), EntryKind.NoOp, []);
        host.Tell(new ApplyEntries(LogSlice.Of(entry), []), TestActor);
        other.Tell("meanwhile");
        ExpectMsg("meanwhile");

        _mayContinue.Set();
        Assert.Equal(snapshot.Last.Index, ExpectMsg<SnapshotRestored>().Through);
        Assert.Equal(entry.Index, ExpectMsg<Applied>().Through);
    }

    // A sorted list of a large store blocked a socket's thread for a second, and the leader lost its leadership.
    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_long_request_blocks_only_its_own_thread(bool isCommand)
    {
        using var works = new ManualResetEventSlim();
        var machine = new Slow(works, _mayContinue);
        var host = Sys.ActorOf(MachineActor.Props(() => machine).WithDispatcher("shared"));
        host.Tell(Apply(Entry(1, EntryKind.RegisterSession, [1])), TestActor);
        ExpectMsg<Applied>();

        var thread = new Thread(() =>
        {
            var runQueue = RunQueue.TryEnter()!;
            host.Tell(isCommand ? Apply(Entry(2, EntryKind.Commands, Batch(Slow.Long))) : Query(1, Slow.Long), TestActor);
            runQueue.Drain();
        });
        thread.Start();

        Assert.True(works.Wait(Patience.Limit));
        Assert.True(thread.Join(Patience.Limit));
        host.Tell(Query(2, Slow.Quick), TestActor);   // It waits for its turn.
        var other = Actor("raft.dispatcher", message => TestActor.Tell(message));
        other.Tell("meanwhile");
        ExpectMsg("meanwhile");

        _mayContinue.Set();
        if (isCommand) Assert.Equal(2, ExpectMsg<Applied>().Through.Value);
        else Assert.Equal(1, ExpectMsg<QueriesAnswered>().Batch);
        Assert.Equal(2, ExpectMsg<QueriesAnswered>().Batch);
    }

    // Every exception of a command must stop the node.
    [Fact]
    public void An_exception_of_a_long_command_stops_the_machine()
    {
        var machine = MachineActor.Props(() => new Slow(_mayContinue, _mayContinue)).WithDispatcher("shared");
        var entries = Apply(Entry(1, EntryKind.RegisterSession, [1]), Entry(2, EntryKind.Commands, Batch(Slow.Failing)));
        Action<IActorRef> apply = host => host.Tell(entries, TestActor);
        Func<Exception, Directive> decide = failure =>
        {
            TestActor.Tell(failure);
            return Directive.Stop;
        };
        Sys.ActorOf(Props.Create(() => new Supervisor(machine, apply, decide)));

        Assert.Equal("no such request", ExpectMsg<NotSupportedException>().Message);
    }

    private static ApplyEntries Apply(params LogEntry[] entries) => new(LogSlice.Of(entries), []);

    private AnswerQueries Query(long batch, byte query) =>
        new(LogIndex.Zero, [new QueuedRead(TestActor, batch, Batch(query))], new ReadQuota(1_000_000));

    private static LogEntry Entry(int index, EntryKind kind, byte[] payload) =>
        LogEntry.Create(new EntryId(new Term(1), new LogIndex(index)), kind, payload);

    private static byte[] Batch(byte body) =>
        CommandBatch.Encode(new SessionId(1), default, [new Command(new SequenceNumber(1), new[] { body })]);

    private static StoredSnapshot Written(SnapshotRig rig)
    {
        using var file = rig.Store.Begin(SnapshotRig.Head(20));
        new SessionTable().Capture().WriteTo(file.Begin(SnapshotSection.Sessions));
        file.Begin(SnapshotSection.Machine).WriteByte(1);
        return file.Commit();
    }

    private IActorRef Actor(string dispatcher, Action<object> handles) =>
        Sys.ActorOf(Props.Create(() => new Handler(handles)).WithDispatcher(dispatcher));

    private sealed class Handler(Action<object> handles) : UntypedActor
    {
        protected override void OnReceive(object message) => handles(message);
    }

    private sealed class Slow(ManualResetEventSlim works, ManualResetEventSlim mayContinue) : IStateMachine, ILongRequests
    {
        public const byte Quick = 0, Long = 1, Failing = 2;

        public bool IsLong(ReadOnlySpan<byte> request) => request[0] != Quick;

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => Handle(command.Body);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Handle(query);

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot)
        {
            works.Set();
            Assert.True(mayContinue.Wait(Patience.Limit));
            Assert.Equal(1, snapshot.ReadByte());
        }

        private ReadOnlyMemory<byte> Handle(ReadOnlyMemory<byte> request)
        {
            if (request.Span[0] == Failing) throw new NotSupportedException("no such request");
            if (request.Span[0] == Quick) return default;

            works.Set();
            Assert.True(mayContinue.Wait(Patience.Limit));
            return default;
        }
    }
}
