using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Hosting.Health;
using RaftAkka.Hosts;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.Messages;
using RaftAkka.Settings;
using RaftAkka.Tls;
using RaftAkka.UserCode;

namespace RaftAkka.Hosting.Systems;

/// <summary>
/// The server of one group in a host. Node processes, <c>AddRaft</c>, <c>WithRaft</c>,
/// <c>WithRaftInSharedSystem</c> and the journal all start their servers here.
/// </summary>
internal sealed class HostedGroup : IRaftServer
{
    private readonly RaftHost _host;
    private readonly RaftNodeParts _parts;
    private readonly Task _nodeEnded;
    private readonly TaskCompletionSource<Exception> _failed =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _changing = new();
    private volatile TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _lastChange = Task.CompletedTask;
    private Task? _left;

    /// <summary>Starts the server.</summary>
    /// <param name="host">Its host.</param>
    /// <param name="application">The application's actor system or services.</param>
    /// <param name="settings">Its valid settings.</param>
    /// <param name="machine">Creates a new, empty state machine.</param>
    /// <param name="onEvent">Receives the node's events, one at a time.</param>
    /// <param name="share">Its share in the host; null in the application's own actor system.</param>
    public HostedGroup(
        RaftHost host, object application, RaftNodeSettings settings, Func<IStateMachine> machine,
        Action<HostedGroup, object>? onEvent = null, HostShare? share = null)
    {
        (_host, Settings, Share) = (host, settings, share);
        (host.Groups[settings.Group.Value].Access ?? TlsSettings.From(System.Settings.Config)?.Access)
            ?.RequirePolicy(() => new MachineFeatures(machine()).Guard is not null);
        Health = new GroupHealth(host, settings.Group)
        {
            Name = $"The Raft server in {settings.DataDirectory}",
            Failure = () => Failure,
            IsStopped = () => IsStopped,
        };
        SpareThreads.Start();
        Action<object> listen = message => OnEvent(message, onEvent);
        var parts = RaftNodeParts.OfProduction(settings, machine);
        _parts = parts with
        {
            Listener = ((ExtendedActorSystem)System).SystemActorOf(
                Props.Create(() => new Listener(listen)).WithDeploy(Deploy.Local)),
            Links = host.IsRemote ? parts.Links : null,
            Memory = host.Memory,
            IsDeployed = ApplicationEnvironment.IsDeployed(application),
        };
        Node = StartNode(host.Groups[settings.Group.Value]);
        _nodeEnded = Node.WatchAsync();

        // Wait for the node's actors: endpoints and clients select them by path, so an earlier request is
        // lost.
        AskAsync(new Identify(null), StopTimeout).Wait();
    }

    /// <summary>How long a blocking stop waits for a server or an actor system.</summary>
    public static TimeSpan StopTimeout { get; } = TimeSpan.FromSeconds(5);

    /// <summary>The time that the transfer of the leadership may add to a stop.</summary>
    public TimeSpan HandOverLimit => Settings.ElectionTimeoutMax * 2;

    /// <summary>The time that the backups may add to a stop.</summary>
    public TimeSpan BackupsLimit => Settings.BackupTarget is null ? TimeSpan.Zero : NodeShutdown.BackupsLimit;

    public HostShare? Share { get; }

    public ActorSystem System => _host.System;

    public RaftNodeSettings Settings { get; }

    public IActorRef Node { get; }

    public Log.DiskMeter? Meter => _parts.Meter;

    /// <summary>Whether empty servers may bootstrap this group without an operator.</summary>
    public FoundingPermit Permit => new(Settings, _parts.IsDeployed);

    /// <summary>The server's term, leader and members.</summary>
    public ClusterView View => _host.Groups[Settings.Group.Value].View;

    public GroupHealth Health { get; }

    /// <summary>
    /// Completes when the server takes part in its group after its latest start. A stop cancels it.
    /// </summary>
    public Task Ready => _ready.Task;

    /// <summary>Completes with the cause if the server fails.</summary>
    public Task<Exception> Failed => _failed.Task;

    /// <summary>Why the server has failed; null if it has not.</summary>
    public Exception? Failure => Failed.IsCompleted ? Failed.Result : null;

    /// <summary>Whether <see cref="StopAsync"/> has stopped the server.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Transfers the leadership if the node leads. Meanwhile it serves its clients.</summary>
    /// <remarks>Without an answer, the node has stopped or hangs, and the others elect a leader.</remarks>
    public Task HandOverAsync() => AskAsync(PrepareToStop.Instance, HandOverLimit);

    /// <summary>
    /// Transfers the leadership, and waits until the backup target has the writes that this server has
    /// acknowledged. With a target, the server never leads again. It still serves its clients.
    /// </summary>
    /// <param name="handOverLimit">How long to wait for the transfer; null for no transfer.</param>
    public async Task StepDownAsync(TimeSpan? handOverLimit)
    {
        if (handOverLimit is { } limit && Failure is null)
            await HandOverAsync().WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Settings.BackupTarget is not null && Failure is null)
            await NodeShutdown.FinishBackupsAsync(Node).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken = default) =>
        InTurn(() => PauseAsync(handsOver: true)).WaitAsync(cancellationToken);

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        await InTurn(() =>
        {
            if (!IsStopped || Failure is not null) return Task.CompletedTask;

            (_ready, IsStopped) = (new(TaskCreationOptions.RunContinuationsAsynchronously), false);
            Node.Tell(new ResumeNode(Settings, _parts));
            return Task.CompletedTask;
        }).WaitAsync(cancellationToken).ConfigureAwait(false);
        var ready = _ready.Task;
        await Task.WhenAny(ready, Failed, System.WhenTerminated).WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        if (Failure is { } cause)
            throw new InvalidOperationException(
                $"Raft server {Settings.Server} has failed, and only starts again with the application: "
                + cause.Message, cause);
        if (!ready.IsCompletedSuccessfully)
            throw new InvalidOperationException(
                $"Raft server {Settings.Server} was stopped before it was ready.");
    }

    /// <summary>Stops the server for good, and its host too if nothing else uses that.</summary>
    /// <param name="handsOver">Whether to transfer the leadership first.</param>
    public Task LeaveAsync(bool handsOver)
    {
        lock (_changing)
            return _left ??= LeaveAfterAsync(Enqueue(() => PauseAsync(handsOver, isForGood: true)));
    }

    // A state machine that hangs must not keep the application from ending.
    private async Task LeaveAfterAsync(Task paused)
    {
        await paused.WaitAsync(StopTimeout + HandOverLimit + BackupsLimit)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _host.Memory.Release(this);
        _parts.Listener.Tell(PoisonPill.Instance);
        await Share!.LeaveAsync().ConfigureAwait(false);
    }

    private async Task AskAsync(object question, TimeSpan timeout) =>
        await ((Task)Node.Ask(question, timeout)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    // Akka.Remote caches the actor reference for each path, so a restarted group must reuse its former actor.
    private IActorRef StartNode(LocalGroup group)
    {
        if (group.Node is not { } former)
            return group.Node = System.ActorOf(RaftNode.Props(Settings, _parts), Settings.Group.Value);
        if (!group.IsPaused)
            throw new InvalidOperationException(
                $"An earlier server of the Raft group \"{Settings.Group}\" has failed or hangs in this "
                + $"process, and other groups or clients still use its port. Server {Settings.Server} did "
                + "not start. Restart the process.");

        former.Tell(new ResumeNode(Settings, _parts));
        return former;
    }

    private async Task PauseAsync(bool handsOver, bool isForGood = false)
    {
        if (IsStopped) return;

        await StepDownAsync(handsOver ? HandOverLimit : null).ConfigureAwait(false);
        if (!_nodeEnded.IsCompleted) await NodeShutdown.FinishFilesAsync(Node).ConfigureAwait(false);
        _ready.TrySetCanceled();
        if (isForGood && Share!.LeaveIfLast() is not null) return;   // The node ends with the host.

        // A failed node terminates instead of pausing, and its files are only closed once it has terminated.
        var paused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        IsStopped = Failure is null;
        if (IsStopped) Node.Tell(new PauseNode(paused));
        await Task.WhenAny(paused.Task, _nodeEnded).ConfigureAwait(false);
    }

    private Task InTurn(Func<Task> change)
    {
        lock (_changing)
            return _left is null && !System.WhenTerminated.IsCompleted
                ? Enqueue(change)
                : throw new InvalidOperationException(
                    $"Raft server {Settings.Server} has ended with its application.");
    }

    private Task Enqueue(Func<Task> change) =>
        _lastChange = _lastChange.ContinueWith(_ => change(), TaskScheduler.Default).Unwrap();

    private void OnEvent(object message, Action<HostedGroup, object>? onEvent)
    {
        // Report the root cause, because Akka's own message is only "Exception during creation".
        if (message is RaftNodeFailed { Cause: ActorInitializationException wrapper } unborn)
            message = unborn with
            {
                Cause = new InvalidOperationException(
                    $"its start threw {UserFailure.Describe(wrapper.GetBaseException())}", wrapper),
            };
        if (message is RaftNodeReady) _ready.TrySetResult();
        if (message is RaftNodeFailed failed) _failed.TrySetResult(failed.Cause);
        onEvent?.Invoke(this, message);
    }

    // The application's handlers must not run in the node's actor.
    private sealed class Listener(Action<object> onEvent) : UntypedActor
    {
        protected override void OnReceive(object message) => onEvent(message);
    }
}
