using Akka.Actor;
using Akka.Event;
using RaftAkka.Backups;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Targets;

namespace RaftAkka.Server.Archiving;

/// <summary>The children of a node that write its backups, and the target that they share.</summary>
internal sealed class BackupActors(IActorContext node, RaftNodeSettings settings, IBackupTarget target)
    : ILogArchive, IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly ITimeProvider _clock = node.System.Scheduler;
    private readonly FullBackupOrders _orders = new();
    private volatile SnapshotLoan? _loan;
    private volatile IActorRef _keeper = ActorRefs.Nobody;

    public BackupHealth Health { get; } = new(settings, target.Location, node.System.Scheduler);

    /// <inheritdoc cref="ArchivingContext.Silent"/>
    public BackupHistory? Silent { get; init; }

    /// <inheritdoc cref="BackupFolderNote"/>
    public BackupFolderNote? Folder { get; init; }

    /// <inheritdoc cref="ServerStart.IsDeployed"/>
    public bool IsDeployed { get; init; }

    /// <summary>The actor that needs the server's views.</summary>
    public IActorRef Shipper { get; private set; } = ActorRefs.Nobody;

    /// <summary>The actor that answers <see cref="Messages.FinishBackups"/>.</summary>
    public IActorRef Stop { get; private set; } = ActorRefs.Nobody;

    public LogIndex StoredThrough => Health.StoredThrough;

    // How long to wait for entries to reach the target. A new leader may first watch the target for longer
    // than loss-max. A leader that has lost its majority uploads its last entries only after it has noticed
    // that.
    public TimeSpan WaitMax => (3 * settings.BackupLossMax) + (2 * settings.ElectionTimeoutMax);

    public void Hurry()
    {
        Shipper.Tell(new HurryUp());
        _keeper.Tell(new HurryUp());
    }

    public FullBackupProgress Order(long id)
    {
        var (stage, facts) = _orders.Place(id);
        if (stage != FullBackupStage.Waiting) return new(settings.Server, stage, facts);

        // Fail at once if the log backup or the listing is failing, because a full backup needs both.
        if ((Health.FailureOf(BackupJob.Log) ?? Health.FailureOf(BackupJob.Listing)) is { } failure)
        {
            _orders.Move(stage, FullBackupStage.Failed, failure);
            return new(settings.Server, FullBackupStage.Failed, failure);
        }

        _keeper.Tell(new FullBackupOrdered());
        return new(settings.Server, stage, facts);
    }

    public bool RecallSnapshotBefore(LogIndex newest) =>
        _loan?.RecallBefore(newest, _clock.MonotonicClock) == true;

    /// <param name="start">Starts a child of the node.</param>
    /// <param name="server">The server's actor.</param>
    /// <param name="log">The log's actor.</param>
    /// <param name="store">The server's snapshots.</param>
    public void Start(
        Func<Props, string, IActorRef> start, IActorRef server, IActorRef log, SnapshotStore store)
    {
        var shared =
            new ArchivingContext(settings, target, Health, server, node.GetLogger(), _stopping.Token);
        var stopping = _stopping;
        start(Props.Create(() => new StopSignal(stopping)), "backup-stop");
        var watch = start(Props.Create(() => new BackupWatch(shared)), "backup-watch");
        var context = shared with
        {
            Watch = watch,
            Silent = Silent,
            Folder = Folder,
            NeedsOtherDisk = IsDeployed && !settings.IsTrial,
        };
        Stop = start(Props.Create(() => new BackupStop(context, this)), "backup-finish");
        _loan = new SnapshotLoan(WaitMax, _stopping.Token);
        var full = start(FullBackups.Props(context, store, _loan), "backup-full");
        _keeper = start(BackupKeeper.Props(context, full, _orders), "backup-keeper");
        Shipper = start(LogShipper.Props(context, log, [full, _keeper, Stop]), "backup-log");
    }

    /// <summary>Call when all actors have stopped.</summary>
    public void Dispose()
    {
        target.Dispose();
        _stopping.Dispose();
    }

    /// <summary>
    /// Cancels the calls to the target when the node stops. An actor that is blocked in such a call cannot
    /// stop, so this idle actor stops first and cancels the call.
    /// </summary>
    private sealed class StopSignal(CancellationTokenSource stopping) : UntypedActor
    {
        protected override void PostStop() => stopping.Cancel();

        protected override void OnReceive(object message) => Unhandled(message);
    }
}
