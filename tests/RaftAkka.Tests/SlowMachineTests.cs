using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Messages;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests;

/// <summary>A node whose state machine blocks: the server and the log continue.</summary>
public abstract class SlowMachineTests : PatientTestKit
{
    private static readonly ServerId Ann = new("ann");
    private static readonly ServerId Bea = new("bea");
    private static readonly ServerId Cid = new("cid");

    private readonly ManualResetEventSlim _isBusy = new();
    private readonly ManualResetEventSlim _mayContinue = new();
    private readonly RaftNodeSettings _settings = new()
    {
        Cluster = new ClusterId("test"),
        Server = Ann,
        Members = [new MemberAddress(Ann, "127.0.0.1:1"), new MemberAddress(Bea, "127.0.0.1:2"), new MemberAddress(Cid, "127.0.0.1:3")],
        DataDirectory = "nowhere",
        ElectionTimeoutMin = TimeSpan.FromMinutes(5),   // The server does not campaign during the test.
        ElectionTimeoutMax = TimeSpan.FromMinutes(10),
    };

    private readonly TestProbe _peers;
    private readonly TestProbe _session;
    private readonly IActorRef _server;

    private protected SlowMachineTests(Config config) : base(config)
    {
        (_peers, _session) = (CreateTestProbe(), CreateTestProbe());
        Sys.EventStream.Subscribe(TestActor, typeof(RaftNodeReady));
        var node = Sys.ActorOf(RaftNode.Props(_settings, new RaftNodeParts
        {
            Log = DurableLog.Props(() => new MemoryDisk(), new LogSettings { SegmentBytes = 64 * 1024 }),
            Snapshots = () => new SnapshotStore(() => new MemoryDisk()),
            Machine = () => new Slow(this),
            Peers = _ => new Probed(_peers),
            Sessions = RaftAkka.Sessions.ClientSessions.Props,
            Incarnation = 1,
            Random = new Random(1),
        }), "raft");
        ExpectMsg<RaftNodeReady>();
        _server = Sys.ActorSelection(node.Path / "server").ResolveOne(Patience.Limit).GetAwaiter().GetResult();
        BeaAppends(EntryId.Zero, commit: 2, Entry(1, EntryKind.RegisterSession, [1]), Entry(2, EntryKind.NoOp, []));
    }

    protected override void Dispose(bool disposing)
    {
        _mayContinue.Set();
        base.Dispose(disposing);
        if (!disposing) return;
        _isBusy.Dispose();
        _mayContinue.Dispose();
    }

    [Fact]
    public void A_slow_query_delays_neither_appends_nor_votes_nor_status()
    {
        _server.Tell(new ValidatedQueries(new SendQueries(1, Batch(), ReadConsistency.Stale)), _session.Ref);

        ContinuesWhileTheMachineIsBusy();

        _mayContinue.Set();
        Assert.Equal(CommandStatus.Done, Assert.Single(_session.ExpectMsg<QueriesAnswered>().Results).Status);
    }

    [Fact]
    public void A_slow_command_delays_neither_appends_nor_votes_nor_status()
    {
        BeaAppends(Id(2), commit: 3, Entry(3, EntryKind.Commands, Batch(session: 1)));

        ContinuesWhileTheMachineIsBusy(last: 3);
    }

    [Fact]
    public void A_slow_capture_delays_neither_appends_nor_votes_nor_status()
    {
        _server.Tell(new ValidatedQueries(new SendQueries(1, EmptyBatch(), ReadConsistency.Stale)), _session.Ref);
        _session.ExpectMsg<QueriesAnswered>();   // The answer shows that the earlier entries are applied.
        _server.Tell(new TakeSnapshot(_settings.Cluster, _settings.Group), _session.Ref);

        ContinuesWhileTheMachineIsBusy();

        _mayContinue.Set();
        Assert.Contains("not today", _session.ExpectMsg<SnapshotTaken>().Problem, StringComparison.Ordinal);
    }

    private void ContinuesWhileTheMachineIsBusy(int last = 2)
    {
        Assert.True(_isBusy.Wait(Patience.Limit));

        BeaAppends(Id(last), commit: last, Entry(last + 1, EntryKind.NoOp, []));
        _server.Tell(new AskStatus(_settings.Cluster, _settings.Group), _session.Ref);
        Assert.Equal(new LogIndex(last + 1), _session.ExpectMsg<ServerStatus>().LastIndex);
        _server.Tell(
            new RequestVote(Header(Cid, term: 2), new EntryId(new Term(1), new LogIndex(last + 1))) { IsTransfer = true },
            _peers.Ref);
        Assert.True(_peers.FishForMessage<VoteReply>(_ => true).Granted);
        Assert.False(_mayContinue.IsSet);
    }

    private void BeaAppends(EntryId previous, int commit, params LogEntry[] entries)
    {
        _server.Tell(
            new AppendEntries(Header(Bea, term: 1), previous, LogSlice.Of(entries), new LogIndex(commit), ReadRound.None), _peers.Ref);
        _peers.FishForMessage<AppendAccepted>(accepted => accepted.Matched == entries[^1].Index);
    }

    private MessageHeader Header(ServerId sender, int term) =>
        new(_settings.Cluster, _settings.Group, sender, new Term(term)) { Disk = new DiskId(sender == Bea ? 2 : 3) };

    private static EntryId Id(int index) => new(new Term(1), new LogIndex(index));

    private static LogEntry Entry(int index, EntryKind kind, byte[] payload) => LogEntry.Create(Id(index), kind, payload);

    private static byte[] Batch(int session = 0) =>
        CommandBatch.Encode(new SessionId(session), default, [new Command(new SequenceNumber(1), new byte[] { 1 })]);

    private static byte[] EmptyBatch() => CommandBatch.Encode(SessionId.None, default, []);

    private sealed class Slow(SlowMachineTests test) : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => Busy();

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Busy();

        public ISnapshotSource CaptureSnapshot()
        {
            Busy();
            throw new NotSupportedException("not today");
        }

        public void Restore(Stream snapshot) => throw new NotSupportedException();

        private ReadOnlyMemory<byte> Busy()
        {
            test._isBusy.Set();
            test._mayContinue.Wait(2 * Patience.Limit);   // Outlasts the waits of the test.
            return default;
        }
    }

    private sealed class Probed(TestProbe peers) : IPeers
    {
        public void Tell(ServerId peer, IPeerMessage message, IActorRef sender) => peers.Ref.Tell(message, sender);

        public void SetAddress(ServerId peer, string address)
        {
        }

        public void Forget(ServerId peer)
        {
        }

        public bool IsAt(string address, IActorRef sender) => true;

        public void Answer(IActorRef sender, IPeerMessage message, IActorRef self) => Tell(default, message, self);
    }
}

/// <summary>In an application.</summary>
[Needs(Need.RealTime)]
public sealed class SlowMachineInAnApplicationTests() : SlowMachineTests(ReferenceConfig.Default);

/// <summary>In a process that does nothing but Raft.</summary>
[Needs(Need.RealTime)]
public sealed class SlowMachineInANodeTests() : SlowMachineTests(
    ConfigurationFactory.ParseString("akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }")
        .WithFallback(ReferenceConfig.Node));
