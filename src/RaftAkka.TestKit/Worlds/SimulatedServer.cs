using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using RaftAkka.AkkaInternals;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.TestKit.Worlds;

/// <summary>One machine of the cluster: a disk that stays, and one process after another that runs the real node.</summary>
internal sealed class SimulatedServer
{
    private static readonly TimeSpan LateLookMax = TimeSpan.FromMilliseconds(20);

    private readonly World _world;
    private readonly Dice _dice;
    private IStateMachine? _machine;
    private IActorRef _server = ActorRefs.Nobody;
    private IActorRef _sessions = ActorRefs.Nobody;
    private WaitingReadChecks _waitingReads;
    private OutvotingChecks? _outvoting;

    public SimulatedServer(World world, ServerId id)
    {
        (_world, Id, Name) = (world, id, id.Value);
        Repairs = new RepairChecks(world, this);
        _dice = world.Loop.Dice.Fork($"server {id}");
        Disk = new SimulatedDisk($"disk of {id}", world.Loop.Dice.Fork($"disk {id}"))
        {
            DamageableBytes = LogProofs.ProvenBytes,
        };
        SnapshotDisk = new SimulatedDisk($"snapshots of {id}", world.Loop.Dice.Fork($"snapshots {id}"));
        Addresses = [World.AddressAt(Name)];
        _waitingReads = new WaitingReadChecks(world.Violations, id, 0);
    }

    /// <summary>The id under which its log was last opened: its name, or a later generation.</summary>
    public ServerId Id { get; set; }

    public string Name { get; }

    public RepairChecks Repairs { get; }

    /// <summary>The server's addresses. During a move it has two, and the last one is new.</summary>
    public IReadOnlyList<string> Addresses { get; set; }

    /// <summary>The members in the settings of its last start. A later move does not change them.</summary>
    public IReadOnlyList<MemberAddress> MembersAtStart { get; private set; } = [];

    /// <summary>The members in the settings of a joining server; null for an initial member.</summary>
    public IReadOnlyList<MemberAddress>? Joins { get; init; }

    /// <summary>
    /// The members that an operator has later put into its settings; null if they are unchanged.
    /// </summary>
    public IReadOnlyList<MemberAddress>? Named { get; set; }

    /// <summary>The founding id that is noted beside its log.</summary>
    public FoundingId NotedFounding { get; set; }

    /// <summary>Whether the server was shut down after its removal from the cluster.</summary>
    public bool IsGone { get; private set; }

    /// <summary>The disk of the log.</summary>
    public SimulatedDisk Disk { get; }

    /// <summary>The disk of the snapshots. It loses its power together with the log's.</summary>
    public SimulatedDisk SnapshotDisk { get; }

    /// <summary>How fast its clock runs, from its next start on.</summary>
    public double ClockRate { get; set; } = 1;

    /// <summary>How far its wall clock is ahead, from its next start on.</summary>
    public TimeSpan CalendarOffset { get; set; }

    /// <summary>The probability that a clock read is delayed, from the next start on.</summary>
    public double LateLookRate { get; set; }

    /// <summary>The number of delayed clock reads.</summary>
    public long LateLooks { get; private set; }

    /// <summary>The process that runs; null while there is none.</summary>
    public Host? Host { get; private set; }

    public bool IsUp => Host is not null;

    /// <summary>Why the last process failed; null if it was killed or still runs.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Whether the disk is so damaged that the server may refuse to start permanently.</summary>
    public bool IsDamaged
    {
        get;
        set
        {
            field = value;
            if (value) Repairs.OnDamaged();
        }
    }

    /// <summary>Whether the running node has opened its log.</summary>
    public bool HasOpenedLog { get; private set; }

    /// <summary>Whether a fault has destroyed snapshots, so that the server may find none, or an old one.</summary>
    public bool IsStateDamaged { get; set; }

    /// <summary>
    /// Whether the server has refused to start because its disk is damaged, which is allowed.
    /// </summary>
    public bool HasRefused => IsDamaged && Failure is not null && !_world.Settings.Node.Heals;

    /// <summary>Whether the log was shut down cleanly, and has not been opened since.</summary>
    public bool HasStoppedInOrder { get; private set; }

    /// <summary>Whether the log has been doubtful since the last start.</summary>
    public bool IsDoubtful { get; private set; }

    /// <summary>Whether its log is doubtful, or not open: a failed write makes it doubtful at the next start.</summary>
    public bool MayBeDoubtful => !IsUp || IsDoubtful || !HasOpenedLog;

    /// <summary>The state machine of the latest process.</summary>
    public IStateMachine Machine => _machine ?? throw new InvalidOperationException($"{Id} has never started");

    /// <summary>The state that the running process's machine has reached.</summary>
    public string Digest => _world.Machine.Digest(Machine);

    /// <summary>The part of the latest process's state that a fault can change.</summary>
    public CorruptibleMachine? Memory { get; private set; }

    /// <summary>The latest engine of a machine on disk.</summary>
    public SimulatedEngine? Engine { get; private set; }

    public bool IsOutvoted => _outvoting?.IsOutvoted == true;

    /// <summary>How many commands the running process's machine has applied.</summary>
    public long Applied { get; private set; }

    /// <summary>
    /// Whether a disk error or damage justifies this failure of the node. If the newest snapshot is unreadable, the log may
    /// start after the previous one.
    /// </summary>
    public bool MayFailOf(Exception cause) => IsTheDisks(cause)
        || (cause is UnusableLogException && (IsDamaged || Disk.Counts.Flips > 0 || SnapshotReadsFailed));

    /// <summary>
    /// Whether the cause is a disk failure, or the death of the process during a disk operation.
    /// </summary>
    public static bool IsTheDisks(Exception? cause) =>
        cause is not null && (cause is DiskException or ProcessDiedException || IsTheDisks(cause.InnerException));

    /// <summary>Queries the state machine directly, without the log.</summary>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Machine.Query(query);

    public void Start()
    {
        if (IsUp || IsGone || _world.IsTornDown) return;

        (Failure, IsDoubtful, HasOpenedLog) = (null, false, false);
        Host = new Host(_world.Loop, Name)
        {
            ClockRate = ClockRate,
            CalendarOffset = CalendarOffset,
            Machine = Addresses[^1].Split(':')[0],
            LateLooks = (LateLookRate, LateLookMax),
            LookedLate = () => LateLooks++,
        };
        Host.Filter = Filter;
        Host.Handling = OnHandling;
        Host.Watched = OnStep;
        Host.Listen(OnFailed, typeof(RaftNodeFailed));
        Host.Listen(OnError, typeof(Error));
        var settings = _world.SettingsOf(Id);
        MembersAtStart = settings.Members;
        Host.Run(() => Host.System.ActorOf(RaftNode.Props(settings, Parts()), _world.Group.Value));
        _world.Events.Add(Name, "starts");
    }

    /// <summary>Changes the state of the running process, as bad memory does.</summary>
    public void Corrupt()
    {
        (Memory!.IsCorrupt, _world.HadBadMemory) = (true, true);
        _world.Events.Add(Name, "has bad memory");
    }

    /// <summary>The process ends, and leaves what it had written in the page cache.</summary>
    public void Kill(string why)
    {
        if (Host is not { } host) return;

        Host = null;
        host.Kill();
        _world.Events.Add(Name, $"is killed {why}");
        _world.OnHostGone(host);
    }

    /// <summary>The machine loses its power, and its disk loses the unsynced data.</summary>
    public void LosePower(string why)
    {
        Kill(why);
        Disk.LosePower();
        SnapshotDisk.LosePower();
        _world.Events.Add(Name, "loses its power");
    }

    /// <summary>Stops the node cleanly, and then calls an action, which must end the process.</summary>
    public void Stop(Action stopped)
    {
        if (Host is { } host && Resolve(host, "log") is var log && ActorTree.IsLocalActor(log))
        {
            host.Run(() => ActorAccess.Stop(log));
            host.Watched += (what, about) =>
            {
                if ((what, about) is ("synced", ControlFile.Name)) host.AfterStall(() => HasStoppedInOrder = true);
            };
        }

        _world.Loop.Agenda.Plan(_world.Loop.Now + TimeSpan.FromMilliseconds(50), null, stopped);
    }

    /// <summary>Call when the cluster is recreated. Only initial members take part in the new one.</summary>
    public void BeginAnew(bool isInitialMember)
    {
        (IsGone, IsDamaged, Failure, Named) = (!isInitialMember, false, null, null);
        if (isInitialMember) Addresses = [World.AddressAt(Name)];
    }

    /// <summary>Shuts the server down after its removal from the cluster.</summary>
    public void TakeAway()
    {
        Kill("and taken away");
        IsGone = true;
    }

    /// <summary>Sends a message directly to the running server, and reports its answer, which may never come.</summary>
    /// <returns>Whether the server was running.</returns>
    public bool Ask(object question, Action<object> answered)
    {
        if (Receiver(forPeers: true) is not var (host, actor)) return false;
        host.Run(() => actor.Tell(question, new Asker(host, answered)));
        return true;
    }

    /// <summary>
    /// The actor that receives messages from peers, or from clients; null if it is not running.
    /// </summary>
    public (Host Host, IActorRef Actor)? Receiver(bool forPeers)
    {
        if (Host is not { } host) return null;
        if (_server.IsNobody()) _server = Resolve(host, MemberAddresses.ServerName);
        if (_sessions.IsNobody()) _sessions = Resolve(host, RaftNode.SessionsName);
        var actor = forPeers ? _server : _sessions;
        return actor.IsNobody() ? null : (host, actor);
    }

    /// <summary>The transport of this server notices that a connection broke.</summary>
    public void NoticeLostConnection(Address to)
    {
        if (Host is not { IsPaused: false } host) return;
        host.Run(() => host.System.EventStream.Publish(
            new DisassociatedEvent(host.Address, to, inbound: true)));
    }

    private IActorRef Resolve(Host host, string name)
    {
        var path = new RootActorPath(((ExtendedActorSystem)host.System).Provider.DefaultAddress)
            / "user" / _world.Group.Value / name;
        var found = host.Run(() => ((ExtendedActorSystem)host.System).Provider.ResolveActorRef(path));
        // Before the node has started its actors the path leads to a reference that is dead for ever.
        return ActorTree.IsLocalActor(found) ? found : ActorRefs.Nobody;
    }

    private long _segmentsEver;
    private long _failedReadsBefore;

    // Whether snapshots are damaged, or a snapshot read has failed since the running process started.
    private bool SnapshotReadsFailed => IsStateDamaged || SnapshotDisk.Counts.FailedReads > _failedReadsBefore;

    // Called when the process starts, and whenever its node restarts all actors.
    private void BeginLife()
    {
        (_machine, Applied, HasOpenedLog) = (_world.Machine.Create(_world, new ServerId(Name)), 0, false);
        Memory = new CorruptibleMachine(_machine);
        _outvoting = new OutvotingChecks(_world.Violations, Id, () => _world.HadBadMemory);
        _waitingReads = new WaitingReadChecks(_world.Violations, Id, _world.Settings.Node.ReadsWaitingBytesMax);
        (_server, _sessions) = (ActorRefs.Nobody, ActorRefs.Nobody);
    }

    private RaftNodeParts Parts()
    {
        var (host, lives) = (Host!, 0);
        var settings = _world.SettingsOf(Id);
        BeginLife();
        _failedReadsBefore = SnapshotDisk.Counts.FailedReads;
        return new RaftNodeParts
        {
            Log = DurableLog.Props(
                () => Disk.Mount(host),
                new LogSettings
                {
                    SegmentBytes = settings.SegmentBytes,
                    TailBytesMax = settings.CacheBytesMax,
                    DrawMarkKey = () => ++_segmentsEver,
                    OldData = settings.Heals ? Repairs.OldDataFor(host) : null,
                },
                () => SnapshotDisk.Files.Keys.Any(SnapshotFileNames.IsAny)),
            Snapshots = () => new SnapshotStore(() => SnapshotDisk.Mount(host)),
            SnapshotChunkBytes = _world.Settings.SnapshotChunkBytes,
            Machine = DecorateMachine,
            Engine = _ => Engine = new SimulatedEngine(SnapshotDisk.Mount(host)) { HasFiles = _dice.Chance(0.7) },
            Executor = new SimulatedExecutor(host),
            Peers = _ =>
            {
                if (lives++ > 0 && Host == host) BeginLife();
                return _world.Break.Peers(_world, new SimulatedPeers(_world, this, host));
            },
            Discover = settings.Heals ? () => Task.FromResult(_world.Discovered) : null,
            Founding = _world.Founding,
            BackupTarget = _world.Settings.BackupTarget is { } target ? () => target(this) : null,
            ReadFounding = () => NotedFounding,
            Sessions = ClientSessions.Props,
            Incarnation = _dice.Below(int.MaxValue) * ((1L << 20) + 1),
            Random = new Random(_dice.Below(int.MaxValue)),
            Capacity = _world.Machine.Capacity?.Invoke(_world, settings.Server) ?? 0,
            Rules = _world.Rules,
        };
    }

    private IStateMachine DecorateMachine()
    {
        var machine = new CheckedMachine(_world.Machines, Id, Memory!, applied => Applied = applied)
        {
            CountsTicks = _world.Machine.CountsTicks,
        };
        return _world.Break.Machine(_world.Machine.HasTroublesomeQueries ? new TroublesomeQueries(machine, _world) : machine);
    }

    // Traces only disk operations. Messages are traced when they arrive or are lost.
    private void OnStep(string what, string? about)
    {
        if (about is not null) _world.Events.Add($"{Name} disk", what, about);
    }

    private void OnHandling(IActorRef owner, Envelope envelope)
    {
        _world.OnHandling(Name, owner, envelope);
        _waitingReads.OnHandling(envelope);
        if (owner.Path.Name == MemberAddresses.ServerName) _world.Protocol.OnHandling(Id, envelope.Message);
    }

    private bool Filter(IActorRef receiver, ref Envelope envelope)
    {
        _waitingReads.OnTold(receiver, envelope.Message);
        _outvoting?.OnTold(envelope.Message);
        if (_world.Settings.Node.Heals) Repairs.OnTold(envelope.Message);
        switch (envelope.Message)
        {
            case WriteLog write: _world.Protocol.OnWrite(Id, write); break;
            case LogWritten written: _world.Protocol.OnWritten(Id, written); break;
            // Only the server's own message to its node counts. The node forwards a copy later.
            case ViewChanged changed when IsNode(receiver): _world.Protocol.OnView(Id, changed.View); break;
            case LogOpened opened:
                (IsDoubtful, HasStoppedInOrder, HasOpenedLog) = (opened.Doubt != Term.Zero, false, true);
                _world.Protocol.OnOpened(Id, opened, IsDamaged);
                break;
            case EndDoubt: IsDoubtful = false; break;
            case ApplyEntries apply: _world.Protocol.OnApply(Id, apply); break;
            case CompactLog compact: _world.Protocol.OnCompact(Id, compact); break;
            case SnapshotsOpened opened:
                _world.Protocol.OnSnapshotsOpened(Id, opened, SnapshotReadsFailed);
                break;
            case SnapshotWritten written: _world.Protocol.OnSnapshotTaken(Id, written.Snapshot); break;
            case SnapshotReceived received: _world.Protocol.OnSnapshotReceived(Id, received.Snapshot); break;
            case RestoreSnapshot restore: _world.Protocol.OnRestore(Id, restore.Snapshot); break;
            case SnapshotMeasured measured: _world.Protocol.OnSnapshotMeasured(measured.Snapshot); break;
            case WriteSnapshot write: _world.Sessions.OnCapture(Id, write.Head, write.Sessions); break;
            case WriteCheckpoint write: _world.Sessions.OnCapture(Id, write.Head, write.Sessions); break;
            case Applied applied: _world.Sessions.OnReport(Id, applied.Through, applied.Sessions); break;
            case SnapshotRestored restored: _world.Sessions.OnReport(Id, restored.Through, restored.Sessions); break;
        }

        return _world.Break.Filter(this, receiver, ref envelope);
    }

    private bool IsNode(IActorRef actor) => actor.Path.Name == _world.Group.Value;

    private void OnFailed(object news)
    {
        Failure = ((RaftNodeFailed)news).Cause;
        _world.Events.Add(Name, "fails:", Failure);
        _world.OnServerFailed(this, Failure);
    }

    private void OnError(object news)
    {
        var error = (Error)news;
        if (error.Cause is not null) _world.OnActorFailed(Name, error.Cause);
    }
}
