using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.Messages;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Systems;

/// <summary>
/// The server of one group in a host of RaftAkka's. Node processes, <c>AddRaft</c>, <c>WithRaft</c> and the
/// journal all start their servers here.
/// </summary>
internal sealed class HostedGroup : IRaftServer
{
    private readonly RaftNodeParts _parts;
    private readonly IActorRef _node;
    private readonly TaskCompletionSource<Exception> _failed =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _changing = new();
    private volatile TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _lastChange = Task.CompletedTask;
    private Task? _left;

    /// <summary>Starts the server. If that throws, it has left the host.</summary>
    /// <param name="share">The server's share in its host.</param>
    /// <param name="config">Its HOCON settings, for the access rules.</param>
    /// <param name="machine">Creates a new, empty state machine.</param>
    /// <param name="onEvent">Gets the node's events, one at a time.</param>
    public HostedGroup(
        HostShare share, Config config, Func<IStateMachine> machine, Action<HostedGroup, object> onEvent)
    {
        Share = share;
        try
        {
            ApplicationSystem.RequireTransportForTls(System);
            SpareThreads.Start();
            var group = share.Host.Groups[Settings.Group.Value];
            group.Access = TlsSettings.From(config)?.Access;
            Action<object> listen = message => OnEvent(message, onEvent);
            var parts = RaftNodeParts.OfProduction(Settings, machine);
            _parts = parts with
            {
                Listener = System.ActorOf(Props.Create(() => new Listener(listen))),
                Links = share.Host.IsRemote ? parts.Links : null,
            };
            _node = StartNode(group);

            // Endpoints and clients select the node's actors by path. Before these exist, a request is lost.
            Task.WaitAny(_node.Ask<ActorIdentity>(new Identify(null), StopTimeout));
        }
        catch
        {
            share.LeaveAsync().Wait(StopTimeout);
            throw;
        }
    }

    /// <summary>How long a synchronous end waits for a server or an actor system.</summary>
    public static TimeSpan StopTimeout { get; } = TimeSpan.FromSeconds(5);

    public HostShare Share { get; }

    public ActorSystem System => Share.Host.System;

    public RaftNodeSettings Settings => Share.Server!;

    /// <summary>The server's term, leader and members.</summary>
    public ClusterView View => Share.Host.Groups[Settings.Group.Value].View;

    /// <summary>
    /// Ends when the server takes part in its group, after its latest start; a stop cancels it.
    /// </summary>
    public Task Ready => _ready.Task;

    /// <summary>Ends with the cause if the server fails.</summary>
    public Task<Exception> Failed => _failed.Task;

    /// <summary>Why the server has failed; null if it has not.</summary>
    public Exception? Failure => Failed.IsCompleted ? Failed.Result : null;

    /// <summary>Whether <see cref="StopAsync"/> has stopped the server.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Transfers the leadership if the node leads. Meanwhile it serves its clients.</summary>
    public static async Task HandOverAsync(IActorRef node, RaftNodeSettings settings)
    {
        try
        {
            await node.Ask<ReadyToStop>(PrepareToStop.Instance, settings.ElectionTimeoutMax * 2)
                .ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            // The node has stopped or hangs. Nothing is lost, because the others elect a new leader.
        }
    }

    /// <inheritdoc cref="HandOverAsync(IActorRef, RaftNodeSettings)"/>
    public Task HandOverAsync() => HandOverAsync(_node, Settings);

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
            _node.Tell(new ResumeNode(Settings, _parts));
            return Task.CompletedTask;
        }).WaitAsync(cancellationToken).ConfigureAwait(false);
        var ready = _ready.Task;
        await Task.WhenAny(ready, Failed).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (Failure is { } cause)
            throw new InvalidOperationException(
                $"Raft server {Settings.Server} has failed, and only starts again with the application: "
                + cause.Message, cause);
        if (ready.IsCanceled)
            throw new InvalidOperationException(
                $"Raft server {Settings.Server} was stopped before it was ready.");
    }

    /// <summary>Stops the server for good, and its host too if nothing else uses that.</summary>
    /// <param name="handsOver">Whether to transfer the leadership first.</param>
    public Task LeaveAsync(bool handsOver)
    {
        lock (_changing)
            return _left ??= LeaveAfterAsync(InTurn(() => PauseAsync(handsOver, isForGood: true)));
    }

    // A state machine that hangs must not keep the application from ending.
    private async Task LeaveAfterAsync(Task paused)
    {
        await paused.WaitAsync(StopTimeout + (Settings.ElectionTimeoutMax * 2))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Share.LeaveAsync().ConfigureAwait(false);
    }

    // Akka.Remote keeps the reference for a path, so a group that comes back has to use its former actor.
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
        if (IsStopped || Failure is not null) return;

        if (handsOver) await HandOverAsync().ConfigureAwait(false);
        _ready.TrySetCanceled();
        if (isForGood && Share.LeaveIfLast() is not null) return;   // The node ends with the host.

        IsStopped = true;
        var paused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _node.Tell(new PauseNode(paused));
        await Task.WhenAny(paused.Task, Failed).ConfigureAwait(false);
    }

    private Task InTurn(Func<Task> change)
    {
        lock (_changing)
        {
            if (_left is not null)
                throw new InvalidOperationException(
                    $"Raft server {Settings.Server} has ended with its application.");
            return _lastChange = _lastChange.ContinueWith(_ => change(), TaskScheduler.Default).Unwrap();
        }
    }

    private void OnEvent(object message, Action<HostedGroup, object> onEvent)
    {
        if (message is RaftNodeReady) _ready.TrySetResult();
        if (message is RaftNodeFailed failed) _failed.TrySetResult(failed.Cause);
        onEvent(this, message);
    }

    // The application's handlers must not run in the node's actor.
    private sealed class Listener(Action<object> onEvent) : UntypedActor
    {
        protected override void OnReceive(object message) => onEvent(message);
    }
}
