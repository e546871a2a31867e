using Akka.Actor;
using Akka.Event;
using Akka.TestKit;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Server;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Testing;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Server.Cast;

/// <summary>
/// One server, Sam, among peers, a disk, a machine and an observer that the test plays. Everything runs on the
/// test's thread and in virtual time. Election timeouts are between 250 and 500 ms, heartbeats every 50 ms.
/// </summary>
public abstract class ServerStory : StillTestKit
{
    internal static readonly ClusterId Cluster = new("story");
    internal static readonly GroupName Group = new("raft");
    internal static readonly ServerId Sam = new("sam");
    internal static readonly DiskId SamsDisk = new(11);

    private readonly List<Exception> _failures = [];
    private readonly Dictionary<ServerId, string> _known = [];
    private readonly IActorRef _doorman;
    private readonly TestProbe _statusRequester;
    private Action _behindTheDoor = () => { };
    private IActorRef _server = ActorRefs.Nobody;

    protected ServerStory()
    {
        (Ann, Bea, Cid, Tim) = (Play("ann"), Play("bea"), Play("cid"), Play("tim"));
        Disk = new Disk(CreateTestProbe(), () => _server);
        (Machine, Observer) = (Hear(), Hear());
        (Snapshots, Streams) = (Hear(), Hear());
        (Cora, Clem) = (Hear(), Hear());
        _statusRequester = CreateTestProbe();
        _doorman = Start(Props.Create(() => new CallbackActor(() => _behindTheDoor())));
    }

    internal Peer Ann { get; }
    internal Peer Bea { get; }
    internal Peer Cid { get; }
    internal Peer Tim { get; }
    internal Disk Disk { get; }
    internal Listener Machine { get; }
    internal Listener Snapshots { get; }
    internal Listener Streams { get; }
    internal Listener Observer { get; }

    /// <summary>Two clients' sessions.</summary>
    internal Listener Cora { get; }

    internal Listener Clem { get; }

    internal IActorRef Server => _server;

    /// <summary>The peers of this story, by name.</summary>
    internal IReadOnlyList<Peer> Peers { get; private set; } = [];

    /// <summary>The addresses that the server knows for its peers.</summary>
    internal IReadOnlyDictionary<ServerId, string> Known => _known;

    /// <summary>The supervisor's decision when the server fails.</summary>
    internal Directive OnFailure { get; set; } = Directive.Stop;

    /// <summary>A server with a higher priority than the others.</summary>
    internal ServerId? Preferred { get; set; }

    internal long Incarnation { get; set; } = 1000;

    internal ServerStart NextStart { get; set; } = new();

    internal MachineFeatures? Features { get; set; }

    internal ServerRules Rules { get; set; } = ServerRules.Default;

    internal RaftNodeSettings Settings { get; set; } = new()
    {
        Cluster = Cluster, Group = Group, Server = Sam, Members = [], DataDirectory = "nowhere", RandomSeed = 7,
    };

    internal void Wait(int milliseconds) => Pass(Milliseconds(milliseconds));

    /// <summary>Advances the time, and runs an action at every heartbeat.</summary>
    internal void ForBeats(int beats, Action happens) => Every(Milliseconds(50), beats, happens);

    internal ServerStatus Status()
    {
        AssertNothingFor(_statusRequester);
        _server.Tell(new AskStatus(Cluster, Group), _statusRequester.Ref);
        return (ServerStatus)_statusRequester.ReceiveOne(TimeSpan.Zero);
    }

    internal (ServerRole Role, int Term) Role()
    {
        var status = Status();
        return (status.Role, (int)status.View.Term.Value);
    }

    internal (LogIndex Last, LogIndex Commit, LogIndex Applied) Indexes() =>
        Status() is var status ? (status.LastIndex, status.CommitIndex, status.AppliedIndex) : default;

    internal static (long Batch, RefusalReason Reason) Refusal(ProposalRefused refused) =>
        (refused.Batch, refused.Reason);

    /// <summary>Lets messages reach the server's mailbox together, before it handles the first of them.</summary>
    internal void AllAtOnce(Action tell)
    {
        _behindTheDoor = tell;
        _server.Tell(new AskStatus(Cluster, Group), _doorman);
    }

    /// <summary>Asserts that an action causes no failure and exactly one warning, which contains all of these texts.</summary>
    internal void DropsWithOneWarning(string fact, Action happens)
    {
        var warnings = CreateTestProbe();
        Sys.EventStream.Subscribe(warnings.Ref, typeof(Warning));
        happens();
        Sys.EventStream.Unsubscribe(warnings.Ref);

        Assert.Contains(fact, $"{Assert.IsAssignableFrom<Warning>(warnings.ReceiveOne(TimeSpan.Zero)).Message}", StringComparison.Ordinal);
        Assert.Null(warnings.ReceiveOne(TimeSpan.Zero));
        Assert.Empty(_failures);
    }

    /// <summary>Asserts that an action logs exactly one warning or error that contains this text.</summary>
    internal void LogsOnce(string text, Action happens)
    {
        var lines = Hear();
        Sys.EventStream.Subscribe(lines.Ref, typeof(LogEvent));
        happens();
        Sys.EventStream.Unsubscribe(lines.Ref);

        Assert.Single(lines.HearsAll(), line => $"{line}".Contains(text, StringComparison.Ordinal));
    }

    internal void NothingFailed() => Assert.Empty(_failures);

    /// <summary>Asserts that this broken invariant has stopped the server.</summary>
    internal void StoppedOver(string invariant)
    {
        var failure = Assert.Single(_failures);
        Assert.Contains(invariant, Assert.IsType<InvariantBrokenException>(failure.InnerException ?? failure).Message,
            StringComparison.Ordinal);
    }

    /// <summary>Asserts that the server has stopped with a message that contains all of these texts.</summary>
    internal void StoppedBecause(params string[] facts)
    {
        var failure = Assert.Single(_failures);
        Assert.All(facts, fact => Assert.Contains(
            fact, (failure.InnerException ?? failure).Message, StringComparison.Ordinal));
    }

    /// <summary>Starts the server; its log is not open yet.</summary>
    internal void Starts(int servers = 3)
    {
        Peers = [.. new[] { Ann, Bea, Cid, Tim }.Take(servers - 1)];
        var members = Peers.Select(peer => peer.Id).Append(Sam).Select(
            id => new MemberAddress(id, $"{id}:4053") { Priority = id == Preferred ? 1 : 0 });
        Settings = Settings with { Members = [.. members] };
        var parts = new ServerParts(
            Disk.Ref, Machine.Ref, Snapshots.Ref, Streams.Ref, Observer.Ref, new Post([Ann, Bea, Cid, Tim], _known),
            new Random(Settings.RandomSeed!.Value), Rules)
        {
            Start = NextStart with { Incarnation = Incarnation },
            Features = Features is null ? null : new(Features),
        };
        Start(Props.Create(() => new Supervisor(RaftServer.Props(Settings, parts), Meet, Decide)));
    }

    /// <summary>A follower that has just started, and knows of no leader. Its last entries are in memory.</summary>
    internal void Follows(int term, int[]? log = null, ServerId? vote = null, int servers = 3, int cached = int.MaxValue)
    {
        Starts(servers);
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term, vote, Logs.Entries(1, log ?? []), cached));
        OpensSnapshots(newest: null);
        Observer.HearsAll();
    }

    /// <summary>A follower that continues from a snapshot, and from the entries after a base; the machine is restored.</summary>
    internal void FollowsFrom(StoredSnapshot snapshot, int term, EntryId @base, int[] log, int cached = int.MaxValue)
    {
        Starts();
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term, vote: null, Logs.Entries((int)@base.Index.Value + 1, log), cached, @base));
        OpensSnapshots(snapshot);
        Machine.Hears<RestoreSnapshot>();
        Machine.Says(new SnapshotRestored(snapshot.Last.Index));
        Snapshots.HearsAll();
        Observer.HearsAll();
    }

    /// <summary>A leader of the next term that started from a snapshot.</summary>
    internal void LeadsFrom(StoredSnapshot snapshot, int term, EntryId @base, int[] log, int cached = int.MaxValue)
    {
        FollowsFrom(snapshot, term - 1, @base, log, cached);
        WinsTerm(term);
    }

    /// <summary>The follower's election timeout elapses, and it is elected in the next term.</summary>
    internal void WinsTerm(int term)
    {
        WaitUntil(ServerRole.PreCandidate);
        Ann.PreVotes(term);
        Disk.CatchesUp();
        Ann.Votes(term);
        Disk.CatchesUp();
        ForgetAllThatWasSaid();
        Assert.Equal((ServerRole.Leader, term), Role());
    }

    /// <summary>The server's snapshots are open.</summary>
    internal void OpensSnapshots(StoredSnapshot? newest)
    {
        Snapshots.Hears<OpenSnapshots>();
        Snapshots.Says(new SnapshotsOpened(newest));
    }

    /// <summary>A follower that hears Ann lead its term.</summary>
    internal void FollowsAnn(int term, int[]? log = null, int commit = 0, int servers = 3, int cached = int.MaxValue)
    {
        Follows(term, log, servers: servers, cached: cached);
        Ann.Beats(term, Logs.Id(log?.Length ?? 0, log is { Length: > 0 } ? log[^1] : 0), commit);
        ForgetAllThatWasSaid();
    }

    /// <summary>A server whose election timeout has elapsed. It asks for pre-votes for the next term.</summary>
    internal void AsksForPreVotes(int term, int[]? log = null, int servers = 3, int cached = int.MaxValue)
    {
        Follows(term, log, servers: servers, cached: cached);
        WaitUntil(ServerRole.PreCandidate);
        ForgetAllThatWasSaid();
    }

    /// <summary>A candidate whose own vote is durable, and which has requested the other votes.</summary>
    internal void Campaigns(int term, int[]? log = null, int servers = 3, int cached = int.MaxValue)
    {
        AsksForPreVotes(term - 1, log, servers, cached);
        foreach (var peer in Peers.Take(Peers.Count / 2 + Peers.Count % 2)) peer.PreVotes(term);
        Disk.CatchesUp();
        ForgetAllThatWasSaid();
    }

    /// <summary>A leader of a term whose first entry (§8), right after <paramref name="log"/>, is on its own disk.</summary>
    internal void Leads(int term, int[]? log = null, int servers = 3, int cached = int.MaxValue)
    {
        Campaigns(term, log, servers, cached);
        foreach (var peer in Peers.Take(Peers.Count / 2 + Peers.Count % 2)) peer.Votes(term);
        Disk.CatchesUp();
        ForgetAllThatWasSaid();
        Assert.Equal((ServerRole.Leader, term), Role());
    }

    /// <summary>A leader whose whole log is replicated, committed and applied.</summary>
    internal void LeadsInHarmony(int term, int[]? log = null, int servers = 3)
    {
        Leads(term, log, servers);
        var last = (log?.Length ?? 0) + 1;
        AllAccept(term, last, applied: last);
        foreach (var apply in Machine.HearsAll().Cast<RaftAkka.Machine.ApplyEntries>())
            Machine.Says(new Applied(apply.Entries.Last.Index));
        ForgetAllThatWasSaid();
    }

    /// <summary>Every follower has the leader's log up to an index.</summary>
    internal void AllAccept(int term, int matched, int applied = 0)
    {
        foreach (var peer in Peers) peer.Accepts(term, matched, applied: applied);
    }

    /// <summary>Commits batches of Cora's, from the first on, each with one follower's help.</summary>
    internal void CommitsBatches(int count, Peer with, string payload = "put")
    {
        for (var batch = 1; batch <= count; batch++)
        {
            Cora.Proposes(batch, payload);
            Disk.CatchesUp();
            with.Accepts(Role().Term, (int)Indexes().Last.Value);
        }
    }

    /// <summary>The machine has applied the next entries that it was given.</summary>
    internal RaftAkka.Machine.ApplyEntries MachineApplies()
    {
        var apply = Machine.Hears<RaftAkka.Machine.ApplyEntries>();
        Machine.Says(new Applied(apply.Entries.Last.Index));
        return apply;
    }

    internal void WaitUntil(ServerRole role)
    {
        // Election timeouts end by 500 ms; small steps, so that the next timeout does not end as well.
        for (var step = 0; step < 50 && Status().Role != role; step++) Wait(10);
        Assert.Equal(role, Status().Role);
    }

    internal void ForgetAllThatWasSaid()
    {
        foreach (var listener in Peers.Concat<Listener>([Observer, Cora, Clem])) listener.HearsAll();
    }

    private void Meet(IActorRef server) => _server = server;

    private Directive Decide(Exception failure)
    {
        _failures.Add(failure);
        return OnFailure;
    }

    private Peer Play(string name) => new(new ServerId(name), CreateTestProbe(), () => _server);

    private Listener Hear() => new(CreateTestProbe(), () => _server);

    private sealed class Post(IReadOnlyList<Peer> peers, Dictionary<ServerId, string> known) : IPeers
    {
        public void Tell(ServerId peer, IPeerMessage message, IActorRef sender) =>
            peers.Single(candidate => Generations.AreOfOneServer(candidate.Id, peer)).Ref.Tell(message, sender);

        public void TellAt(string address, IPeerMessage message, IActorRef sender) =>
            peers.FirstOrDefault(candidate => candidate.Address == address)?.Ref.Tell(message, sender);

        public bool IsCongested => peers.Any(candidate => candidate.IsBusy);

        public bool IsBusy(ServerId peer) => peers.Any(candidate => candidate.Id == peer && candidate.IsBusy);

        public void SetAddress(ServerId peer, string address) => known[peer] = address;

        public void Forget(ServerId peer) => known.Remove(peer);

        public bool IsAt(string address, IActorRef sender) =>
            peers.Any(candidate => candidate.Address == address && candidate.Ref.Equals(sender));

        public void Answer(IActorRef sender, IPeerMessage message, IActorRef self) => sender.Tell(message, self);
    }

    private sealed class CallbackActor(Action open) : UntypedActor
    {
        protected override void OnReceive(object message) => open();
    }
}
