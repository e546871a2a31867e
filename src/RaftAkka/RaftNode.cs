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
using RaftAkka.Server.Healing;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Sessions;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka;

/// <summary>
/// One server of one Raft group: the actor that starts and supervises all others of the server. Start it as
/// <c>/user/GROUP</c>, where peers and clients expect it. It stops after a broken invariant or a disk
/// failure. After damage to its log it rejoins its cluster under a new identity, if healing is on.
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
    private NodeIdentity _identity;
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
    private IStateMachine? _usedMachine;
    private (Exception Cause, TimeSpan At)? _stateDamage;   // The last restart over a damaged state.
    private TimeSpan _restartDelay;
    private bool _isReady;
    private bool _hasFailed;
    private bool _isRestarting;
    private long _restarts;
    private int _running;

    internal RaftNode(RaftNodeSettings settings, RaftNodeParts parts) =>
        (_identity, _parts, _snapshots, _members) = (parts.IdentityOf(settings), parts, parts.Snapshots(), settings.Members);

    private RaftNodeSettings Settings => _identity.Settings;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private LocalGroup Group => RaftHost.Of(Context.System).Groups[Settings.Group.Value];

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
        settings = new AddressSearch().Resolve(settings, nameof(RaftNodeSettings));
        SpareThreads.Start();

        // New parts for each node of these props. With the same incarnation, an empty log would get the id of a lost one.
        return Akka.Actor.Props.CreateBy(new NodeProducer(settings, () => RaftNodeParts.OfProduction(settings, machine)));
    }

    internal static Props Props(RaftNodeSettings settings, RaftNodeParts parts) =>
        Akka.Actor.Props.CreateBy(new NodeProducer(settings, () => parts));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        Begin();

        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(TransportStopped));

        var certificates = RaftHost.Of(Context.System).Certificates;
        certificates.OnMembers(Settings, _members.Count);
        var metrics = new ServerMetrics(Settings.Cluster.Value, Settings.Group.Value, Settings.Server.Value);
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
    protected override SupervisorStrategy SupervisorStrategy() => new NodeSupervision(cause =>
    {
        if (StateErrors.LacksFiles(cause) && _features is { IsValueCreated: true, Value.Disk: not null })
        {
            BeginRestart(cause);
            return Directive.Resume;   // The actor stops with the others, and Akka logs no error.
        }

        // The next store throws the same exception if no other server can replace the state.
        if (Settings.Heals && cause != _stateDamage?.Cause && StateErrors.IsDamage(cause))
        {
            if (!_isRestarting) OnStateDamaged(cause);
            return Directive.Resume;
        }

        if (_identity.TryHeal(cause))
        {
            OnDamage();
            return Directive.Resume;
        }

        Fail(cause is StorageException storage ? StateErrors.Fatal(Settings.Server, storage) : cause);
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
            case ServerReady: OnReady(); break;
            case RestartAs restart: OnRestartAs(restart); break;
            case DisassociatedEvent broken:
                foreach (var lost in TransportEvents.Lost(broken, _members, Context.System)) _server.Actor.Tell(lost);
                break;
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
            "raft {0}: starting RaftAkka {1}: cluster {2}, group {3}, {4}, data {5}", Settings.Server, ProgramVersion.Current,
            Settings.Cluster, Settings.Group,
            Settings.OwnAddress ?? "no address", Settings.DataDirectory);
        Publish(ClusterView.Empty with { Members = _members });
        (Group.Node, Group.IsPaused, _isReady) = (Self, false, false);
        StartActors();
    }

    private void StartActors()
    {
        var (group, memory) = (Group, _memory = new GroupMemory(Settings, _parts.Memory) { Capacity = _parts.Capacity });
        var stateMachine = _features = new Lazy<MachineFeatures>(() => memory.ClaimWith(new(group.Machine = _parts.Machine())));
        _snapshots.State = new StateStorage(() => stateMachine.Value.Disk is { } disk ? _parts.Engine(disk) : null);
        var log = Start(_parts.Log, "log");
        var snapshots = Start(SnapshotWriter.Props(_snapshots), "snapshots");
        _machine = Start(
            MachineActor.Props(() => stateMachine.Value, new MachineSnapshots(_snapshots, snapshots, Settings.Server), _parts.Executor)
                .WithDispatcher(CallerRunsDispatcher.MachineName),
            "machine");
        _machine.Tell(new LeaderKnown(false));
        var peers = _parts.Peers(Context.System);
        var streams = Start(
            SnapshotStreams.Props(
                Settings.Server, _snapshots, peers, new SendingPace(Settings.ElectionTimeoutMax, _parts.SnapshotChunkBytes),
                start => BackupSender.Props(Settings.Server, _snapshots, start, _parts.SnapshotChunkBytes)),
            "streams");
        var incarnation = (_parts.Incarnation + (_restarts << 40)) % (1L << 59);
        var parts = new ServerParts(log, _machine, snapshots, streams, Self, peers, _parts.Random, _parts.Rules)
        {
            Start = _identity.NextStart(Now) with
            {
                Incarnation = incarnation,
                NewFounding = _parts.Founding ?? new(incarnation),
                HasEndpoint = () => group.EndpointUrl.Length > 0,
            },
            Features = stateMachine,
            Meter = _parts.Meter,
            Memory = memory,
        };
        _server.Run(
            RaftServer.Props(Settings, parts),
            start: props => Start(props.WithDispatcher(CallerRunsDispatcher.Name), MemberAddresses.ServerName));
        var validation = new CommandValidation(() => stateMachine.Value.Validator, () => stateMachine.Value.Levels);
        _sessions = Start(
            _parts.Sessions(Settings, _server.Actor, streams, validation).WithDispatcher(CallerRunsDispatcher.Name), SessionsName);
        if (_parts.Links is { } links) _links = Start(links(Settings), "links");
        if (_parts.Scrubs && Settings.ScrubInterval > TimeSpan.Zero)
            Start(Scrubber.Props(_snapshots, log, _server.Actor, Settings), "scrub");
        (_isRestarting, _running) = (false, Context.GetChildren().Count());
    }

    // RocksDB cannot go on after a failed flush, and a command may be half applied. So the node's actors
    // start again, from the newest checkpoint and the log, as they would in a new process.
    private void BeginRestart(Exception cause)
    {
        if (_isRestarting) return;

        Context.GetLogger().Warning(LogId.FileNotOpened, "{0}", StateErrors.Reopening(Settings.Server, cause));
        Restart(SnapshotWriter.ResourcesRetryInterval, isMachineUsed: false);
    }

    private void OnDamage()
    {
        var (facts, isProven) = _identity.Damage;
        if (isProven)
            Context.GetLogger().Error(
                LogId.LogDamaged, "raft {0}: {1} The server asks the cluster for a new identity, and leaves its "
                + "data as it is until then. Check the disk.", Settings.Server, facts);
        else Context.GetLogger().Warning(LogId.LogDamaged, "raft {0}: {1} Reading it again.", Settings.Server, facts);
        Restart(isProven ? TimeSpan.Zero : Settings.HeartbeatInterval, isMachineUsed: _isReady);
    }

    private void OnStateDamaged(Exception cause)
    {
        Context.GetLogger().Warning(LogId.StateLost, "{0}", StateErrors.Damaged(Settings.Server, cause));

        // Damage to an unknown file proves nothing about the checkpoints, unless it comes again within an hour.
        var isRepeated = Now - _stateDamage?.At < TimeSpan.FromHours(1);
        var isVague = cause is StorageException { DamagedFile: "" } && !isRepeated;
        (_snapshots.Damage, _stateDamage) = (isVague ? null : cause, (cause, Now));
        Restart(SnapshotWriter.ResourcesRetryInterval, isMachineUsed: true);
    }

    private void Restart(TimeSpan delay, bool isMachineUsed)
    {
        if (_isRestarting) return;

        if (isMachineUsed && _features is { IsValueCreated: true, Value.Disk: null }) _usedMachine = _features.Value.Machine;
        _restartDelay = delay;
        StopActors();
    }

    private void OnRestartAs(RestartAs restart)
    {
        if (_isRestarting) return;

        if (restart.NewDisk is not null)
        {
            Context.GetLogger().Warning(
                LogId.Rejoining, "raft {0}: the cluster has admitted this server as {1}. It sets its data aside, and "
                + "gets the cluster's.", Settings.Server, restart.Id);
            (_snapshots.Damage, _stateDamage) = (null, null);   // A damaged state goes aside with the log.
        }

        _identity.Change(restart, Now);
        Restart(TimeSpan.Zero, restart.IsMachineUsed);
    }

    private void OnReady()
    {
        if (_usedMachine is not null && !_isRestarting && ReferenceEquals(_usedMachine, _features!.Value.Machine))
        {
            Fail(new InvalidOperationException(
                "a repair needs an empty state machine, but the application's function has returned the used one "
                + "again. Restart the application, and let that function create a new machine each time."));
            Context.Stop(Self);
            return;
        }

        _identity.OnReady();
        if (!_isReady) Announce(new RaftNodeReady(_identity.Configured.Server));
        (_isReady, _usedMachine) = (true, _isRestarting ? _usedMachine : null);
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
        (_identity, _parts, _pause, _leader) = (resume.Parts.IdentityOf(resume.Settings), resume.Parts, null, null);
        (_snapshots, _members, _restarts) = (_parts.Snapshots(), Settings.Members, _restarts + 1);
        _stateDamage = null;
        Begin();
    }

    private void LogStopped() => Context.GetLogger().Info(LogId.Stopped, "raft {0}: stopped", Settings.Server);

    private void StopActors()
    {
        _isRestarting = true;
        _server.Run(null);

        // In a fixed order, so that a simulation repeats.
        var others = Context.GetChildren().Except([_server.Actor]).OrderBy(child => child.Path.Name, StringComparer.Ordinal);
        foreach (var child in others) Context.Stop(child);
    }

    private void OnStoppedForRestart()
    {
        OnViewChanged(new ViewChanged(Group.View with { Leader = null }));
        if (--_running > 0) return;

        _memory?.Release();
        _snapshots.Dispose();
        var damage = _snapshots.Damage;
        (_snapshots, _restarts) = (_parts.Snapshots(), _restarts + 1);
        _snapshots.Damage = damage;
        if (_pause is not null) OnPaused();
        else if (_restartDelay == TimeSpan.Zero) _server.Drain(new RestartDue(_restarts));
        else Context.System.Scheduler.TellAfter(_restartDelay, Self, new RestartDue(_restarts));
    }

    private static IActorRef Start(Props props, string name) => Context.Watch(Context.ActorOf(props, name));

    private void OnViewChanged(ViewChanged changed)
    {
        _members = changed.View.Members;
        Publish(changed.View);
        if (changed.View.MembersIndex > LogIndex.Zero) _parts.Addresses?.Write(_members);
        if (_members.Count > 0) RaftHost.Of(Context.System).Certificates.OnMembers(Settings, _members.Count);
        var leader = new RaftLeaderChanged(
            _identity.Configured.Server, changed.View.Term, changed.View.Leader is { } id ? _identity.NameOf(id) : null);
        if (leader != _leader) Announce(_leader = leader);
        _machine.Tell(new LeaderKnown(changed.View.Leader is not null));
        _sessions.Tell(changed);
        _links.Tell(changed);
    }

    private void Publish(ClusterView view)
    {
        var system = Context.System.Name;
        Group.Publish(view, address => view.Members.Any(member => MemberAddresses.IsAt(address, member.Address, system)));
    }

    private void OnAssociationError(AssociationErrorEvent failed)
    {
        foreach (var lost in TransportEvents.Unreachable(failed, _members, Context.System))
        {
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
        Context.GetLogger().Error(LogId.Failed, cause, "raft {0}: the node stops: {1}", Settings.Server, cause.Message);
        Announce(new RaftNodeFailed(_identity.Configured.Server, cause));
    }

    private void Announce(object news)
    {
        _parts.Listener?.Tell(news);
        Context.System.EventStream.Publish(news);
    }

    private sealed record RestartDue(long Restart) : INoSerializationVerificationNeeded;
}
