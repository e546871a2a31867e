using System.Net;
using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Memory;
using RaftAkka.Operations;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Healing;
using RaftAkka.Server.State;
using RaftAkka.Sessions;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Targets;

namespace RaftAkka;

/// <summary>The parts of a node that simulations and tests replace.</summary>
internal sealed record RaftNodeParts
{
    /// <summary>The props of the log actor.</summary>
    public required Props Log { get; init; }

    /// <summary>Creates the snapshot store, which the node closes.</summary>
    public required Func<SnapshotStore> Snapshots { get; init; }

    /// <summary>The size of a snapshot part in one message, in bytes.</summary>
    public int SnapshotChunkBytes { get; init; } = InstallSnapshot.ChunkBytesMax;

    /// <summary>Creates the state machine.</summary>
    public required Func<IStateMachine> Machine { get; init; }

    /// <summary>Creates the engine for a state machine on disk.</summary>
    public Func<IDiskStateMachine, IStorageEngine> Engine { get; init; } =
        _ => throw new NotSupportedException("this server has no place for a state machine on disk");

    /// <summary>Runs the state machine's long requests.</summary>
    public IMachineExecutor Executor { get; init; } = ThreadExecutor.Instance;

    /// <summary>Creates the object that sends messages to the other servers.</summary>
    public required Func<ActorSystem, IPeers> Peers { get; init; }

    /// <summary>
    /// The props of the actor that keeps connections to the other servers open; null if there are no
    /// connections.
    /// </summary>
    public Func<RaftNodeSettings, Props>? Links { get; init; }

    /// <summary>
    /// Creates the props of the actor to which clients connect. The arguments are the settings with the
    /// server's current id, the server actor, the actor that sends snapshots, the command validation, and the
    /// memory share for long polls.
    /// </summary>
    public required Func<RaftNodeSettings, IActorRef, IActorRef, CommandValidation, MemoryShare, Props> Sessions { get; init; }

    /// <inheritdoc cref="ServerStart.Discover"/>
    public Func<Task<IReadOnlyList<string>>>? Discover { get; init; }

    /// <inheritdoc cref="ServerStart.Backups"/>
    public IRestoreSource? EarlierBackups { get; init; }

    /// <summary>Stores the members' addresses; null if there is nowhere to store them.</summary>
    public AddressBook? Addresses { get; init; }

    /// <summary>
    /// Stores the founding id of the directory's data; null if there is nowhere to store it.
    /// </summary>
    public FoundingNote? FoundingNote { get; init; }

    /// <inheritdoc cref="BackupFolderNote"/>
    public BackupFolderNote? BackupFolder { get; init; }

    /// <inheritdoc cref="ServerStart.FoundingOfData"/>
    public Func<FoundingId>? ReadFounding { get; init; }

    /// <summary>The source of the server's random numbers.</summary>
    public required Random Random { get; init; }

    /// <summary>
    /// A number below 2^59, unique among the starts of this server, so that a late answer to a request from
    /// before a restart is not taken for a new one. It does not come from <see cref="Random"/>, whose seed
    /// may be constant.
    /// </summary>
    public required long Incarnation { get; init; }

    /// <summary>The founding id for a cluster that has none; null for a random one.</summary>
    public FoundingId? Founding { get; init; }

    /// <summary>The most memory that the server has for a managed state, in bytes; 0 for no limit.</summary>
    public long Capacity { get; init; }

    /// <summary>The memory budget from which the node claims its share; null if it shares no heap.</summary>
    public MemoryPlan? Memory { get; init; }

    /// <summary>Measures the data directory; null for a disk without limits.</summary>
    public DiskMeter? Meter { get; init; }

    /// <summary>Whether the node scrubs its files if its settings say so.</summary>
    public bool Scrubs { get; init; }

    /// <summary>Opens the target of the backups, which the caller disposes; null without backups.</summary>
    public Func<IBackupTarget>? BackupTarget { get; init; }

    /// <inheritdoc cref="ServerStart.IsDeployed"/>
    public bool IsDeployed { get; init; }

    /// <summary>Whether the application has started the node's actor itself, without a host.</summary>
    public bool IsUnhosted { get; init; }

    /// <summary>
    /// Receives only this node's events. The event stream mixes them with other groups' events.
    /// </summary>
    public IActorRef? Listener { get; init; }

    /// <summary>The rules of the protocol.</summary>
    public ServerRules Rules { get; init; } = ServerRules.Default;

    public NodeIdentity IdentityOf(RaftNodeSettings settings) => new(settings, Discover, Addresses, Rules);

    public static RaftNodeParts OfProduction(RaftNodeSettings settings, Func<IStateMachine> machine) =>
        OfProduction(
            settings, machine, new(settings.DataDirectory, StateStorage.DirectoryIn(settings.DataDirectory)),
            settings.BackupTarget is { } location
                ? new(settings, onBusy => BackupTargets.At(location, onBusy))
                : null,
            new BackupFolderNote(settings.DataDirectory));

    private static RaftNodeParts OfProduction(
        RaftNodeSettings settings, Func<IStateMachine> machine, DiskMeter meter, RestoreAtStart? restore,
        BackupFolderNote seen) => new()
    {
        Meter = meter,
        Scrubs = true,
        BackupTarget = settings.BackupTarget is { } target ? () => AbandonableTarget.At(target, seen) : null,
        BackupFolder = seen,
        Log = DurableLog.Props(
            () => restore?.OpenLog() ?? FileDisk.At(settings.DataDirectory),
            new LogSettings
            {
                SegmentBytes = settings.SegmentBytes, TailBytesMax = settings.CacheBytesMax, Meter = meter,
                OldData = DamagedDirectory.OldDataOf(settings.DataDirectory),
                RefuseForeign = owner => DamagedDirectory.RefuseForeign(settings.DataDirectory, owner),
                WatchesDirectory = true,
                Heals = settings.Heals,
            },
            () => ReadOnlyDisk.NamesIn(Path.Combine(settings.DataDirectory, SnapshotFileNames.Directory)).Any(SnapshotFileNames.IsAny)),
        Snapshots = () => new SnapshotStore(
            () => FileDisk.Below(settings.DataDirectory, SnapshotFileNames.Directory), StateStorage.DirectoryIn(settings.DataDirectory)),
        Machine = machine,
        EarlierBackups = restore,
        Engine = disk => disk.CreateEngine(StateStorage.DirectoryIn(settings.DataDirectory)),
        Capacity = MemoryPlan.Process.StateBytesMax,
        Memory = MemoryPlan.Process,
        Peers = system => new RemotePeers(system, settings.Group),
        Links = PeerLinks.Props,
        Sessions = ClientSessions.Props,
        Discover = () => settings.Servers.Count > 0
            ? new ServerList(settings.Servers).DiscoverAsync(Dns.GetHostAddressesAsync)
            : Task.FromResult(settings.Seeds),
        Addresses = new AddressBook(settings.DataDirectory, settings.Seeds),
        FoundingNote = new FoundingNote(settings.DataDirectory),
        ReadFounding = new FoundingNote(settings.DataDirectory).Read,
        Incarnation = Incarnations.Draw(),
        Random = settings.RandomSeed is { } seed ? new Random(seed) : new Random(),
    };
}
