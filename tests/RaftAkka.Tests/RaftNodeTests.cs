using Akka.Actor;
using Akka.Event;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Memory;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Testing.Disks;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests;

[Needs(Need.RealTime)]
public sealed class RaftNodeTests() : PatientTestKit(ReferenceConfig.Default)
{
    private static readonly ServerId Ann = new("ann");

    [Fact]
    public void A_node_reports_when_it_is_ready()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(RaftNodeReady));

        StartNode(new OpensAtOnce());

        Assert.Equal(Ann, ExpectMsg<RaftNodeReady>().Server);
    }

    [Fact]
    public void A_failed_log_stops_the_whole_node_and_is_never_restarted()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(RaftNodeReady));
        Sys.EventStream.Subscribe(TestActor, typeof(RaftNodeFailed));
        var log = new OpensAtOnce();
        var node = StartNode(log);
        Watch(node);
        ExpectMsg<RaftNodeReady>();

        log.Break(new DiskException("fdatasync failed: errno 5", DiskFailure.Broken));

        // A restarted server would have forgotten its vote until it read it back, and would have nothing to read it from.
        Assert.Contains("errno 5", ExpectMsg<RaftNodeFailed>().Cause.Message, StringComparison.Ordinal);
        ExpectTerminated(node);
        Assert.Equal(1, log.Starts);
    }

    [Fact]
    public void A_failed_state_machine_stops_the_node()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(RaftNodeFailed));

        var node = StartNode(new OpensAtOnce(), () => throw new InvalidDataException("no machine"));
        Watch(node);

        ExpectMsg<RaftNodeFailed>();
        ExpectTerminated(node);
    }

    [Theory]
    [InlineData(false, typeof(RaftNodeFailed))]
    [InlineData(true, typeof(Warning))]
    public void Only_a_planted_bug_takes_a_failed_machine_for_damage(bool isPlanted, Type expected)
    {
        Sys.EventStream.Subscribe(TestActor, typeof(RaftNodeFailed));
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));

        StartNode(
            new OpensAtOnce(), () => throw new InvalidDataException("no machine"),
            healing: isPlanted ? new HealsAnyFailure() : ServerRules.Default);

        var first = FishForMessage(
            seen => seen is RaftNodeFailed || $"{seen}".Contains("Reading it again"), Patience.Limit);
        Assert.IsType(expected, first);
    }

    [Fact]
    public void A_lost_log_gets_another_disk_id_from_the_same_props()
    {
        using var folder = new TempFolder();
        var props = RaftNode.Props(SettingsOfAnn(folder["data"]), () => new Nothing());
        Sys.EventStream.Subscribe(TestActor, typeof(RaftNodeReady));

        Assert.NotEqual(DiskOfNewLog(), DiskOfNewLog());

        long DiskOfNewLog()
        {
            var node = Watch(Sys.ActorOf(props));
            ExpectMsg<RaftNodeReady>(Patience.Limit);
            Sys.Stop(node);
            ExpectTerminated(node, Patience.Limit);
            var header = File.ReadAllBytes(Path.Combine(folder["data"], SegmentHeader.NameOf(1)));
            Directory.Delete(folder["data"], recursive: true);
            return BitConverter.ToInt64(header, 264);
        }
    }

    [Fact]
    public void A_node_claims_memory_for_its_store_and_gives_it_back_when_it_stops()
    {
        var (plan, neighbour) = (new MemoryPlan(256 << 20), new StateShare("another store", extra: 0));
        plan.Claim(this, neighbour);
        var node = Watch(StartNode(new OpensAtOnce(), () => new KeyValueMachine(), plan));
        AwaitAssert(() => Assert.Equal(41 << 20, neighbour.Bytes));   // An empty store keeps 1 MiB.

        Sys.Stop(node);

        ExpectTerminated(node);
        Assert.Equal(42 << 20, neighbour.Bytes);
    }

    [Fact]
    public void A_ticket_prints_as_its_number()
    {
        // Akka prints what it cannot deliver: a message that cannot be printed would end the process.
        Assert.Equal("8", new WriteTicket(7).Next.ToString());
    }

    private static RaftNodeSettings SettingsOfAnn(string directory) => new()
    {
        Cluster = new ClusterId("test"),
        Server = Ann,
        Members = [new MemberAddress(Ann, "127.0.0.1:1")],
        DataDirectory = directory,
    };

    /// <remarks>With rules of healing, the node knows another server, which could repair it.</remarks>
    private IActorRef StartNode(
        OpensAtOnce log, Func<IStateMachine>? machine = null, MemoryPlan? memory = null, ServerRules? healing = null)
    {
        var settings = SettingsOfAnn("nowhere");
        if (healing is not null)
            settings = settings with { Members = [.. settings.Members, new(new ServerId("bea"), "127.0.0.1:2")] };
        return Sys.ActorOf(RaftNode.Props(settings, new RaftNodeParts
        {
            Log = Props.Create(() => new LogActor(log)),
            Snapshots = () => new SnapshotStore(() => new MemoryDisk()),
            Machine = machine ?? (() => new Nothing()),
            Peers = _ => new NoPeers(),
            Sessions = RaftAkka.Sessions.ClientSessions.Props,
            Incarnation = 1,
            Memory = memory,
            Discover = healing is null ? null : () => Task.FromResult<IReadOnlyList<string>>([]),
            Rules = healing ?? ServerRules.Default,
            Random = new Random(1),
        }));
    }

    private sealed record HealsAnyFailure : ServerRules
    {
        public override FoundDamage DamageOf(Exception cause) => new(DamageKind.InvalidBytes, cause.Message);
    }

    /// <summary>A log that answers everything at once, until it breaks.</summary>
    private sealed class OpensAtOnce
    {
        private IActorRef? _actor;

        public int Starts { get; private set; }

        public void Start(IActorRef actor) => (_actor, Starts) = (actor, Starts + 1);

        public void Break(Exception cause) => _actor!.Tell(cause);
    }

    private sealed class LogActor(OpensAtOnce log) : UntypedActor
    {
        protected override void PreStart() => log.Start(Self);

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case OpenLog: Sender.Tell(new LogOpened(default, [], EntryId.Zero, LogSlice.Empty)); break;
                case WriteLog write: Sender.Tell(new LogWritten(write.Ticket)); break;
                case Exception cause: throw cause;
            }
        }
    }

    private sealed class Nothing : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();
    }
}
