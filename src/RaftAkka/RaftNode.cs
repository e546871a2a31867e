using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Sessions;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka;

/// <summary>
/// One server of one Raft group: the actor that starts and supervises all others of the server. Start it as
/// <c>/user/GROUP</c>, where peers and clients expect it. It never restarts after a broken invariant, a disk
/// failure or a damaged log, only when a state on disk has lacked file descriptors.
/// </summary>
/// <remarks>
/// It publishes on the event stream: <see cref="RaftNodeReady"/> when it takes part, <see
/// cref="RaftLeaderChanged"/> when the leader that it knows changes, and <see cref="RaftNodeFailed"/> before it
/// stops because of an error.
/// </remarks>
public sealed class RaftNode : UntypedActor
{
    internal const string SessionsName = "sessions";

    private readonly ServerProducer _server = new();
    private RaftNodeSettings _settings;
    private RaftNodeParts _parts;
    private PauseNode? _pause;
    private SnapshotStore _snapshots;
    private Lazy<MachineFeatures>? _features;
    private GroupMemory? _memory;
    private IActorRef _machine = ActorRefs.Nobody;
    private IActorRef _sessions = ActorRefs.Nobody;
    private IActorRef _links = ActorRefs.Nobody;
    private IReadOnlyList<MemberAddress> _members;
    private RaftLeaderChanged? _leader;
    private bool _hasFailed;
    private bool _isRestarting;
    private long _restarts;
    private int _running;

    internal RaftNode(RaftNodeSettings settings, RaftNodeParts parts) =>
        (_settings, _parts, _snapshots, _members) = (settings, parts, parts.Snapshots(), settings.Members);

    private LocalGroup Group => RaftHost.Of(Context.System).Groups[_settings.Group.Value];

    /// <summary>The props of a node that uses this machine's disk and Akka.Remote.</summary>
    /// <param name="settings">The settings of the server.</param>
    /// <param name="machine">Creates a new, empty state machine.</param>
    /// <exception cref="RaftConfigurationException">
    /// The settings are invalid; the message lists the mistakes.
    /// </exception>
    public static Props Props(RaftNodeSettings settings, Func<IStateMachine> machine)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(machine);
        settings.Validate();
        SpareThreads.Start();
        return Props(settings, RaftNodeParts.OfProduction(settings, machine));
    }

    internal static Props Props(RaftNodeSettings settings, RaftNodeParts parts) =>
        Akka.Actor.Props.CreateBy(new Producer(settings, parts));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        Begin();

        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(TransportStopped));

        var certificates = RaftHost.Of(Context.System).Certificates;
        certificates.OnMembers(_settings, _members.Count);
        var metrics = new ServerMetrics(_settings.Cluster.Value, _settings.Group.Value, _settings.Server.Value);
        ObservedCertificates.Add(this, metrics.Tags, () => certificates.FirstEnd);
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _memory?.Release();
        Context.System.EventStream.Unsubscribe(Self);
        ObservedCertificates.Remove(this);
        Publish(Group.View with { Leader = null });
        _snapshots.Dispose();   // All actors that used it have stopped.
        if (!Group.IsPaused) LogStopped();
        Group.IsPaused = false;   // It cannot be resumed any more.
    }

    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(cause =>
    {
        if (StateErrors.LacksFiles(cause) && _features is { IsValueCreated: true, Value.Disk: not null })
        {
            BeginRestart(cause);
            return Directive.Resume;   // The actor stops with the others, and Akka logs no error.
        }

        Fail(cause is StorageException storage ? StateErrors.Fatal(_settings.Server, storage) : cause);
        return Directive.Stop;
    });

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ViewChanged view: OnViewChanged(view); break;
            case PrepareToStop when _isRestarting: Sender.Tell(ReadyToStop.Instance); break;
            case PrepareToStop: _server.Actor.Forward(message); break;
            case ServerReady: Announce(new RaftNodeReady(_settings.Server)); break;
            case DisassociatedEvent broken: OnDisassociated(broken); break;
            case AssociationErrorEvent failed: OnAssociationError(failed); break;
            case TransportStopped: OnTransportStopped(); break;
            case PauseNode pause: OnPause(pause); break;
            case ResumeNode resume: OnResume(resume); break;
            case RestartDue due when _pause is null && _isRestarting && due.Restart == _restarts: StartActors(); break;
            case RestartDue: break;
            case Terminated or ServerProducer.Paused when _isRestarting && !_hasFailed: OnStoppedForRestart(); break;
            case Terminated: Context.Stop(Self); break;
            default: Unhandled(message); break;
        }
    }

    private void Begin()
    {
        Context.GetLogger().Info(
            LogId.Starting,
            "raft {0}: starting RaftAkka {1}: cluster {2}, group {3}, {4}, data {5}", _settings.Server, ProgramVersion.Current,
            _settings.Cluster, _settings.Group,
            _settings.Members.FirstOrDefault(member => member.Server == _settings.Server)?.Address ?? "no address",
            _settings.DataDirectory);
        Publish(ClusterView.Empty with { Members = _members });
        (Group.Node, Group.IsPaused) = (Self, false);
        StartActors();
    }

    private void StartActors()
    {
        var memory = _memory = new GroupMemory(_settings, _parts.Memory) { Capacity = _parts.Capacity };
        var stateMachine = _features = new Lazy<MachineFeatures>(() => memory.ClaimWith(new(_parts.Machine())));
        _snapshots.State = new StateStorage(() => stateMachine.Value.Disk is { } disk ? _parts.Engine(disk) : null);
        var log = Start(_parts.Log, "log");
        var snapshots = Start(SnapshotWriter.Props(_snapshots), "snapshots");
        _machine = Start(
            MachineHost.Props(() => stateMachine.Value, new MachineSnapshots(_snapshots, snapshots, _settings.Server), _parts.Executor)
                .WithDispatcher(CallerRunsDispatcher.MachineName),
            "machine");
        _machine.Tell(new LeaderKnown(false));
        var peers = _parts.Peers(Context.System);
        var streams = Start(
            SnapshotStreams.Props(
                _settings.Server, _snapshots, peers, new SendingPace(_settings.ElectionTimeoutMax, _parts.SnapshotChunkBytes),
                (server, client) => BackupSender.Props(_settings.Server, _snapshots, server, client, _parts.SnapshotChunkBytes)),
            "streams");
        var parts = new ServerParts(log, _machine, snapshots, streams, Self, peers, _parts.Random, _parts.Rules)
        {
            Incarnation = (_parts.Incarnation + (_restarts << 40)) % (1L << 59),
            Features = stateMachine,
            Meter = _parts.Meter,
            Memory = memory,
        };
        _server.Run(
            RaftServer.Props(_settings, parts),
            start: props => Start(props.WithDispatcher(CallerRunsDispatcher.Name), MemberAddresses.ServerName));
        var validation = new CommandValidation(() => stateMachine.Value.Validator, () => stateMachine.Value.Levels);
        _sessions = Start(_parts.Sessions(_server.Actor, streams, validation).WithDispatcher(CallerRunsDispatcher.Name), SessionsName);
        if (_parts.Links is { } links) _links = Start(links, "links");
        (_isRestarting, _running) = (false, Context.GetChildren().Count());
    }

    // RocksDB cannot go on after a failed flush, and a command may be half applied. So the node's actors
    // start again, from the newest checkpoint and the log, as they would in a new process.
    private void BeginRestart(Exception cause)
    {
        if (_isRestarting) return;

        Context.GetLogger().Warning(LogId.FileNotOpened, "{0}", StateErrors.Reopening(_settings.Server, cause));
        StopActors();
    }

    private void OnPause(PauseNode pause)
    {
        _pause = pause;
        if (!_isRestarting) StopActors();
        else if (_running == 0) OnPaused();
    }

    private void OnPaused()
    {
        (Group.IsPaused, _features) = (true, null);
        LogStopped();
        _pause!.Done.TrySetResult();
    }

    private void OnResume(ResumeNode resume)
    {
        _snapshots.Dispose();
        (_settings, _parts, _pause, _leader) = (resume.Settings, resume.Parts, null, null);
        (_snapshots, _members, _restarts) = (_parts.Snapshots(), _settings.Members, _restarts + 1);
        Begin();
    }

    private void LogStopped() => Context.GetLogger().Info(LogId.Stopped, "raft {0}: stopped", _settings.Server);

    private void StopActors()
    {
        _isRestarting = true;
        _server.Run(null);
        foreach (var child in Context.GetChildren().Except([_server.Actor])) Context.Stop(child);
    }

    private void OnStoppedForRestart()
    {
        OnViewChanged(new ViewChanged(Group.View with { Leader = null }));
        if (--_running > 0) return;

        _memory?.Release();
        _snapshots.Dispose();
        (_snapshots, _restarts) = (_parts.Snapshots(), _restarts + 1);
        if (_pause is not null) OnPaused();
        else Context.System.Scheduler.TellAfter(SnapshotWriter.ResourcesRetryInterval, Self, new RestartDue(_restarts));
    }

    private static IActorRef Start(Props props, string name) => Context.Watch(Context.ActorOf(props, name));

    private void OnViewChanged(ViewChanged changed)
    {
        _members = changed.View.Members;
        Publish(changed.View);
        if (_members.Count > 0) RaftHost.Of(Context.System).Certificates.OnMembers(_settings, _members.Count);
        var leader = new RaftLeaderChanged(_settings.Server, changed.View.Term, changed.View.Leader);
        if (leader != _leader) Announce(_leader = leader);
        _machine.Tell(new LeaderKnown(changed.View.Leader is not null));
        _sessions.Tell(changed);
        _links.Tell(changed);
    }

    private void Publish(ClusterView view)
    {
        var system = Context.System.Name;
        Group.Publish(
            view, address => view.Members.Any(member => MemberAddresses.IsAt(address, member.Address, system)));
    }

    // When a peer's process dies, its sockets close long before its heartbeats are missed.
    private void OnDisassociated(DisassociatedEvent broken)
    {
        foreach (var member in _members)
            if (MemberAddresses.IsAt(broken.RemoteAddress, member.Address, Context.System.Name))
                _server.Actor.Tell(new PeerConnectionLost(member.Server));
    }

    private void OnAssociationError(AssociationErrorEvent failed)
    {
        if (failed.IsInbound) return;
        foreach (var member in _members)
        {
            if (!MemberAddresses.IsAt(failed.RemoteAddress, member.Address, Context.System.Name)) continue;

            var reason = RaftHost.Of(Context.System).Dials.At(member.Address)?.Reason;
            var lost = new PeerUnreachable(member.Server, reason ?? PeerLinks.ReasonOf(failed.Cause));
            _server.Actor.Tell(lost);
            _links.Tell(lost);
        }
    }

    private void OnTransportStopped()
    {
        Fail(new InvalidOperationException(
            "Akka.Remote has stopped, so no server or client can reach this one. The data is unchanged. "
            + "Look for the cause in the lines before this one, and restart the process."));
        Context.Stop(Self);
    }

    private void Fail(Exception cause)
    {
        if (_hasFailed) return;

        _hasFailed = true;
        Context.GetLogger().Error(LogId.Failed, cause, "raft {0}: the node stops: {1}", _settings.Server, cause.Message);
        Announce(new RaftNodeFailed(_settings.Server, cause));
    }

    private void Announce(object news)
    {
        _parts.Listener?.Tell(news);
        Context.System.EventStream.Publish(news);
    }

    private sealed record RestartDue(long Restart) : INoSerializationVerificationNeeded;

    // Props only find public constructors, and this one is internal.
    private sealed class Producer(RaftNodeSettings settings, RaftNodeParts parts) : IIndirectActorProducer
    {
        public Type ActorType => typeof(RaftNode);

        public ActorBase Produce() => new RaftNode(settings, parts);

        public void Release(ActorBase actor)
        {
        }
    }
}

/// <summary>Published on the event stream when a node has recovered its log and takes part in its group.</summary>
/// <param name="Server">The node's server.</param>
public sealed record RaftNodeReady(ServerId Server);

/// <summary>
/// Published on the event stream when a node stops because of an error. Its data remains unchanged.
/// </summary>
/// <param name="Server">The node's server.</param>
/// <param name="Cause">The error, with a message for the operator.</param>
public sealed record RaftNodeFailed(ServerId Server, Exception Cause);

/// <summary>
/// Published on the event stream when a server learns of another leader, when it becomes the leader, and when it no longer
/// knows one.
/// </summary>
/// <param name="Server">The server that publishes the event.</param>
/// <param name="Term">The server's term.</param>
/// <param name="Leader">The leader of this term; null if the server knows none.</param>
public sealed record RaftLeaderChanged(ServerId Server, Term Term, ServerId? Leader)
{
    /// <summary>
    /// Whether the server leads. It may learn late that another one does: to change anything outside the cluster, use a leader
    /// service or a fencing token.
    /// </summary>
    public bool IsLeader => Leader == Server;
}
