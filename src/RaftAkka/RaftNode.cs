using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka;

/// <summary>
/// One server of one Raft group: the actor that starts and supervises the server's other actors. Start it as
/// <c>/user/GROUP</c>, where peers and clients expect it. It stops after a broken invariant or a disk
/// failure. If its log is corrupted and healing is on, it rejoins its cluster under a new identity.
/// </summary>
/// <remarks>
/// It publishes on the event stream: <see cref="RaftNodeReady"/> when it begins to take part in the cluster,
/// <see cref="RaftLeaderChanged"/> when the leader that it knows changes, and <see cref="RaftNodeFailed"/>
/// before it stops because of an error.
/// </remarks>
public sealed class RaftNode : UntypedActor
{
    internal const string SessionsName = "sessions";

    private readonly NodeLifecycle _life = new();
    private readonly NodeActors _actors;
    private Healer _healer;
    private RaftNodeParts _parts;
    private IReadOnlyList<MemberAddress> _members;
    private RaftLeaderChanged? _leader;
    private TaskCompletionSource? _whenPaused;

    internal RaftNode(RaftNodeSettings settings, RaftNodeParts parts)
    {
        _parts = parts;
        _healer = new Healer(parts.IdentityOf(settings), Context.GetLogger());
        _actors = new NodeActors(Context, parts.Snapshots());
        _members = settings.Members;
    }

    private NodeIdentity Identity => _healer.Identity;

    private RaftNodeSettings Settings => Identity.Settings;

    private NodeCondition Condition =>
        new(Now, _life.IsRunning, _life.HasBeenReady, _actors.HasStateOnDisk, _actors.Snapshots);

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private LocalGroup Group => RaftHost.Of(Context.System).Groups[Settings.Group.Value];

    /// <summary>
    /// The props of a node that uses this machine's disk and Akka.Remote. It completes its backups and saves
    /// its state in Akka's coordinated shutdown, so run that before you terminate the actor system.
    /// </summary>
    /// <remarks>
    /// The actor system needs <see cref="ReferenceConfig.ForNode"/>, or equivalent settings. At startup, the
    /// node logs missing settings, and fails if its dispatchers are missing.
    /// </remarks>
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

        // Create new parts for each node started from these props. If two nodes shared an incarnation, a new
        // empty log would get the id of a lost log.
        return Akka.Actor.Props.CreateBy(new NodeProducer(
            settings, () => RaftNodeParts.OfProduction(settings, machine) with
            {
                IsUnhosted = true,
                IsDeployed = !ProcessEnvironment.IsDevelopment(ProcessEnvironment.Name),
            }));
    }

    /// <summary>
    /// Runs a node as the only work of a program without a host. Ctrl-C and SIGTERM stop it gracefully, with
    /// Akka's coordinated shutdown. At the end, the actor system is terminated.
    /// </summary>
    /// <param name="system">An actor system with <see cref="ReferenceConfig.ForNode"/>.</param>
    /// <param name="settings">The settings of the server.</param>
    /// <param name="machine">Creates a new, empty state machine.</param>
    /// <param name="cancellationToken">Stops the node, as a signal does.</param>
    /// <returns>The exit code: 0 after a requested stop, and 1 if the node has stopped by itself.</returns>
    /// <exception cref="RaftConfigurationException">
    /// The settings are invalid; the message lists the mistakes.
    /// </exception>
    public static Task<int> RunAsync(
        ActorSystem system, RaftNodeSettings settings, Func<IStateMachine> machine,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(system);
        return NodeProgram.RunAsync(system, Props(settings, machine), settings, cancellationToken);
    }

    internal static Props Props(RaftNodeSettings settings, RaftNodeParts parts) =>
        Akka.Actor.Props.CreateBy(new NodeProducer(settings, () => parts));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        if (_parts.IsUnhosted && !CheckFit()) return;

        Begin();
        if (_parts.IsUnhosted) NodeShutdown.Add(Context.System, Self);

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
        _actors.Close();
        _parts.EarlierBackups?.AwaitCleanUp();
        Context.System.EventStream.Unsubscribe(Self);
        ObservedCertificates.Remove(this);
        Publish(Group.View with { Leader = null });
        if (!Group.IsPaused) LogStopped();
        Group.IsPaused = false;   // It cannot be resumed any more.
    }

    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => new NodeSupervision(cause =>
    {
        if (_healer.OnFailure(cause, Condition) is { } restart)
        {
            if (_life.IsRunning) Restart(restart);
            return Directive.Resume;   // The actor stops with the others, and Akka logs no error.
        }

        Fail(cause is StorageException storage ? StateErrors.Fatal(Settings.Server, storage) : cause);
        return Directive.Stop;
    });

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        try
        {
            Handle(message);
        }
        catch (InvariantBrokenException broken)
        {
            FailAndStop(broken);   // If it were thrown, the supervisor would restart the node.
        }
    }

    private void Handle(object message)
    {
        switch (message)
        {
            case ViewChanged view: OnViewChanged(view); break;
            case PrepareToStop or SaveState when _life.IsRunning: _actors.Server.Forward(message); break;
            case FinishBackups when _life.IsRunning && _actors.BackupStop is { } stop:
                stop.Forward(message);
                break;
            case PrepareToStop or FinishBackups or SaveState: Sender.Tell(ReadyToStop.Instance); break;
            case FinishFiles when _life.IsRunning && _actors.Files is { } files:
                files.Forward(message);
                break;
            case FinishFiles: Sender.Tell(new FilesFinished()); break;
            case ServerReady: OnReady(); break;
            case RestartAs restart when _life.IsRunning: Restart(_healer.OnRestartAs(restart, Condition)); break;
            case RestartDue due when _life.IsStartDue(due.Restarts): StartActors(); break;
            case GiveUpLog log when _life.IsRunning: OnGiveUp(log); break;
            case GiveUpState state when _life.IsRunning: Restart(_healer.OnGiveUp(state, Condition)); break;
            // Another restart, a pause or a failure has come first.
            case RestartAs or RestartDue or GiveUpLog or GiveUpState: break;
            case DisassociatedEvent broken:
                foreach (var lost in TransportEvents.Lost(broken, _members, Context.System)) _actors.Server.Tell(lost);
                break;
            case AssociationErrorEvent failed: OnAssociationError(failed); break;
            case TransportStopped: OnTransportStopped(); break;
            case PauseNode or ResumeNode when _life.State == NodeState.Failed: break;   // The node ends instead.
            case PauseNode pause: OnPause(pause); break;
            case ResumeNode resume: OnResume(resume); break;
            case Terminated or ServerProducer.Paused when _life.IsStopping: OnActorStopped(); break;
            case Terminated: Context.Stop(Self); break;
            default: Unhandled(message); break;
        }
    }

    /// <returns>False if the node stops, because it cannot run in its actor system.</returns>
    private bool CheckFit()
    {
        var fit = new NodeFit((ExtendedActorSystem)Context.System, Self.Path, Settings);
        if (fit.Refusal() is { } refusal)
        {
            FailAndStop(refusal);
            return false;
        }

        foreach (var obstacle in fit.Obstacles())
            Context.GetLogger().Warning(LogId.SettingsMissing, "raft {0}: {1}", Settings.Server, obstacle);
        return true;
    }

    private void Begin()
    {
        Context.GetLogger().Info(
            LogId.Starting,
            "raft {0}: starting RaftAkka {1}: cluster {2}, group {3}, {4}, data {5}", Settings.Server, ProgramVersion.Current,
            Settings.Cluster, Settings.Group,
            Settings.OwnAddress ?? "no address", Settings.DataDirectory);
        Publish(ClusterView.Empty with { Members = _members });
        Group.Node = Self;
        Group.IsPaused = false;
        StartActors();
    }

    private void StartActors()
    {
        var group = Group;
        var incarnation = (_parts.Incarnation + (_life.Restarts << 40)) % (1L << 59);
        var start = Identity.NextStart(Now) with
        {
            Incarnation = incarnation,
            FoundingOfData = _parts.ReadFounding?.Invoke() ?? FoundingId.None,
            NewFounding = _parts.Founding ?? new(incarnation),
            Backups = _parts.EarlierBackups,
            IsDeployed = _parts.IsDeployed,
            HasEndpoint = () => group.EndpointUrl.Length > 0,
        };
        _life.OnStarted(_actors.Start(Settings, _parts, start, group));
    }

    private void OnReady()
    {
        if (_life.IsRunning && _actors.ReusesMachine())
        {
            FailAndStop(new InvalidOperationException(
                "a repair needs an empty state machine, but the application's function has returned the used one "
                + "again. Restart the application, and let that function create a new machine each time."));
            return;
        }

        Identity.OnReady();
        if (!_life.HasBeenReady) Announce(new RaftNodeReady(Identity.Configured.Server));
        _life.OnReady();
    }

    private void OnGiveUp(GiveUpLog log)
    {
        if (_healer.OnGiveUp(log, Condition) is { } restart) Restart(restart);
        else FailAndStop(new UnusableLogException($"raft {Settings.Server}: {log.Damage.Facts}") { Damage = log.Damage });
    }

    private void Restart(PlannedRestart restart)
    {
        _life.Restart(restart.Delay);
        _actors.Stop(restart.IsMachineUsed);
    }

    private void OnActorStopped()
    {
        OnViewChanged(new ViewChanged(Group.View with { Leader = null }));
        _life.OnActorStopped();
        if (_life.IsStopping) return;

        _actors.Close();
        _actors.Reopen(_parts.Snapshots(), _actors.Snapshots.Damage);
        var due = new RestartDue(_life.Restarts);
        if (_life.State == NodeState.Paused) OnPaused();
        else if (_life.RestartDelay == TimeSpan.Zero) _actors.Drain(due);
        else Context.System.Scheduler.TellAfter(_life.RestartDelay, Self, due);
    }

    private void OnPause(PauseNode pause)
    {
        _whenPaused = pause.Done;
        if (_life.IsRunning) _actors.Stop(isMachineUsed: false);
        _life.Pause();
        if (_life.State == NodeState.Paused) OnPaused();
    }

    private void OnPaused()
    {
        _parts.EarlierBackups?.AwaitCleanUp();
        Group.IsPaused = true;
        _actors.DropMachine();
        LogStopped();
        _whenPaused!.TrySetResult();
    }

    private void OnResume(ResumeNode resume)
    {
        _life.Resume();
        _parts = resume.Parts;
        _healer = new Healer(_parts.IdentityOf(resume.Settings), Context.GetLogger());
        _members = Settings.Members;
        _leader = null;
        _actors.Snapshots.Dispose();
        _actors.Reopen(_parts.Snapshots(), damage: null);
        Begin();
    }

    private void LogStopped() => Context.GetLogger().Info(LogId.Stopped, "raft {0}: stopped", Settings.Server);

    private void OnViewChanged(ViewChanged changed)
    {
        _members = changed.View.Members;
        Publish(changed.View);
        if (changed.View.MembersIndex > LogIndex.Zero) _parts.Addresses?.Write(_members);
        _parts.FoundingNote?.Write(changed.View.Founding.GetValueOrDefault());
        if (_members.Count > 0) RaftHost.Of(Context.System).Certificates.OnMembers(Settings, changed.View.Roster.Count());
        var leader = new RaftLeaderChanged(
            Identity.Configured.Server, changed.View.Term, changed.View.Leader is { } id ? Identity.NameOf(id) : null);
        if (leader != _leader) Announce(_leader = leader);
        _actors.Machine.Tell(new LeaderKnown(changed.View.Leader is not null));
        _actors.Sessions.Tell(changed);
        _actors.Links.Tell(changed);
        _actors.LogShipper.Tell(changed);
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
            _actors.Server.Tell(lost);
            _actors.Links.Tell(lost);
        }
    }

    private void OnTransportStopped() => FailAndStop(new InvalidOperationException(
        "Akka.Remote has stopped, so no server or client can reach this one. The data is unchanged. "
        + "Look for the cause in the lines before this one, and restart the process."));

    private void FailAndStop(Exception cause)
    {
        Fail(cause);
        Context.Stop(Self);
    }

    private void Fail(Exception cause)
    {
        if (_life.State == NodeState.Failed) return;

        _life.Fail();
        Context.GetLogger().Error(LogId.Failed, cause, "raft {0}: the node stops: {1}", Settings.Server, cause.Message);
        Announce(new RaftNodeFailed(Identity.Configured.Server, cause));
    }

    private void Announce(object news)
    {
        _parts.Listener?.Tell(news);
        Context.System.EventStream.Publish(news);
    }

    private sealed record RestartDue(long Restarts) : INoSerializationVerificationNeeded;
}
