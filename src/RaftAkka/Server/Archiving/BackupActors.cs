using Akka.Actor;
using Akka.Event;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Targets;

namespace RaftAkka.Server.Archiving;

/// <summary>The children of a node that write its backups, and the target that they share.</summary>
internal sealed class BackupActors(IActorContext node, RaftNodeSettings settings, IBackupTarget target)
    : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();

    public BackupHealth Health { get; } = new(settings, target.Location, node.System.Scheduler);

    /// <summary>The actor that needs the server's views.</summary>
    public IActorRef Shipper { get; private set; } = ActorRefs.Nobody;

    /// <param name="start">Starts a child of the node.</param>
    /// <param name="server">The server's actor.</param>
    /// <param name="log">The log's actor.</param>
    /// <param name="store">The server's snapshots.</param>
    public void Start(
        Func<Props, string, IActorRef> start, IActorRef server, IActorRef log, SnapshotStore store)
    {
        var context =
            new ArchivingContext(settings, target, Health, server, node.GetLogger(), _stopping.Token);
        var stopping = _stopping;
        start(Props.Create(() => new StopSignal(stopping)), "backup-stop");
        var full = start(FullBackups.Props(context, store), "backup-full");
        var keeper = start(BackupKeeper.Props(context, full), "backup-keeper");
        Shipper = start(LogShipper.Props(context, log, [full, keeper]), "backup-log");
    }

    /// <summary>Call when all actors have stopped.</summary>
    public void Dispose()
    {
        target.Dispose();
        _stopping.Dispose();
    }

    /// <summary>
    /// An actor that waits for the target cannot stop, so this one stops first and ends the call.
    /// </summary>
    private sealed class StopSignal(CancellationTokenSource stopping) : UntypedActor
    {
        protected override void PostStop() => stopping.Cancel();

        protected override void OnReceive(object message) => Unhandled(message);
    }
}
