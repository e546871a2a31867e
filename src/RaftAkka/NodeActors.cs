using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Server;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.State;
using RaftAkka.Sessions;
using RaftAkka.Settings;
using RaftAkka.Snapshots;

namespace RaftAkka;

/// <summary>The children of a <see cref="RaftNode"/>, which start and stop together.</summary>
internal sealed class NodeActors(IActorContext node, SnapshotStore snapshots)
{
    private readonly ServerProducer _server = new();
    private Lazy<MachineFeatures>? _features;
    private GroupMemory? _memory;
    private BackupActors? _backups;
    private IStateMachine? _usedMachine;

    public SnapshotStore Snapshots { get; private set; } = snapshots;

    public IActorRef Server => _server.Actor;

    public IActorRef Machine { get; private set; } = ActorRefs.Nobody;

    public IActorRef Sessions { get; private set; } = ActorRefs.Nobody;

    public IActorRef Links { get; private set; } = ActorRefs.Nobody;

    public IActorRef LogShipper => _backups?.Shipper ?? ActorRefs.Nobody;

    /// <summary>Null without a backup target.</summary>
    public IActorRef? BackupStop => _backups?.Stop;

    /// <summary>Null if the scrub is off.</summary>
    public IActorRef? Files { get; private set; }

    public bool HasStateOnDisk => _features is { IsValueCreated: true, Value.Disk: not null };

    /// <returns>The number of actors.</returns>
    public int Start(RaftNodeSettings settings, RaftNodeParts parts, ServerStart start, LocalGroup group)
    {
        var store = Snapshots;
        var memory = _memory = new GroupMemory(settings, parts.Memory) { Capacity = parts.Capacity };
        var features = _features = new(() =>
        {
            var made = new MachineFeatures(group.Machine = parts.Machine());
            if (made.Guard is not null) group.Guard = made.Guard;
            return memory.ClaimWith(made);
        });
        store.State = new StateStorage(() => features.Value.Disk is { } disk ? parts.Engine(disk) : null);
        var log = Start(parts.Log, "log");
        var writer = Start(SnapshotWriter.Props(store), "snapshots");
        var machine = MachineActor.Props(
            () => features.Value, new MachineSnapshots(store, writer, settings.Server), parts.Executor);
        Machine = Start(machine.WithDispatcher(CallerRunsDispatcher.MachineName), "machine");
        Machine.Tell(new LeaderKnown(false));

        var peers = parts.Peers(node.System);
        var pace = new SendingPace(settings.ElectionTimeoutMax, parts.SnapshotChunkBytes);
        var streams = Start(
            SnapshotStreams.Props(
                settings.Server, store, peers, pace,
                backup => BackupSender.Props(settings.Server, store, backup, parts.SnapshotChunkBytes)),
            "streams");
        _backups = parts.BackupTarget is { } target
            ? new BackupActors(node, settings, target())
            {
                Silent = start.Backups?.Silent,
                Folder = parts.BackupFolder,
                IsDeployed = parts.IsDeployed,
            }
            : null;
        var ofServer = new ServerParts(
            log, Machine, writer, streams, node.Self, peers, parts.Random, parts.Rules)
        {
            Start = start,
            Features = features,
            Meter = parts.Meter,
            Memory = memory,
        };
        _server.Run(
            RaftServer.Props(settings, ofServer, _backups),
            start: props => Start(
                props.WithDispatcher(CallerRunsDispatcher.Name), MemberAddresses.ServerName));

        var validation = new CommandValidation(() => features.Value.Validator, () => features.Value.Levels)
        {
            CommandType = () => features.Value.CommandType,
        };
        var sessions = parts.Sessions(settings, Server, streams, validation, memory.Polls);
        Sessions = Start(sessions.WithDispatcher(CallerRunsDispatcher.Name), RaftNode.SessionsName);
        if (parts.Links is { } links) Links = Start(links(settings), "links");
        if (parts.Scrubs && settings.ScrubInterval > TimeSpan.Zero)
        {
            Start(Scrubber.Props(store, log, Server, settings), "scrub");
            Files = Start(FileWatch.Props(store, log, Server), "files");
        }

        _backups?.Start(Start, Server, log, store);
        return node.GetChildren().Count();
    }

    /// <summary>Stops the children. The node gets one message for each actor that has stopped.</summary>
    /// <param name="isMachineUsed">Whether the state machine may have applied entries.</param>
    public void Stop(bool isMachineUsed)
    {
        if (isMachineUsed && _features is { IsValueCreated: true, Value.Disk: null })
            _usedMachine = _features.Value.Machine;
        _server.Run(null);

        // Stop them in a fixed order, so that simulations are deterministic.
        var others = node.GetChildren().Except([Server])
            .OrderBy(one => one.Path.Name, StringComparer.Ordinal);
        foreach (var child in others) node.Stop(child);
    }

    /// <summary>
    /// Whether the application's factory has returned the state machine that the previous actors used.
    /// </summary>
    public bool ReusesMachine()
    {
        var used = _usedMachine;
        _usedMachine = null;
        return used is not null && ReferenceEquals(used, _features!.Value.Machine);
    }

    /// <inheritdoc cref="ServerProducer.Drain"/>
    public void Drain(object message) => _server.Drain(message);

    /// <summary>Releases the memory and the files. Call when all actors have stopped.</summary>
    public void Close()
    {
        _memory?.Release();
        Snapshots.Dispose();
        _backups?.Dispose();
        _backups = null;
        Files = null;
    }

    /// <summary>Gives the next actors a new store in place of the closed one.</summary>
    public void Reopen(SnapshotStore store, Exception? damage)
    {
        Snapshots = store;
        store.Damage = damage;
    }

    /// <summary>Releases the state machine of a paused node for garbage collection.</summary>
    public void DropMachine() => _features = null;

    private IActorRef Start(Props props, string name) => node.Watch(node.ActorOf(props, name));
}
