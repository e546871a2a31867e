using Akka.Actor;
using RaftAkka.Backups;
using RaftAkka.Dispatch;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Lists the backup target regularly, on its own thread, and learns from it what is restorable. While its
/// server writes there, it also asks for the full backups that are due, and deletes what has expired. It
/// keeps nothing that a listing does not tell, so the next leader continues the same schedule.
/// </summary>
internal sealed class BackupKeeper(ArchivingContext context, IActorRef fullBackups) : UntypedActor
{
    // Each attempt may cost a snapshot and a whole upload, so each failure doubles the pause before the next.
    private const int DoublingsMax = 7;

    private ICancelable? _timer;
    private IActorRef _shipper = ActorRefs.Nobody;
    private Shipped? _shipped;
    private HashSet<PieceName> _covered = [];
    private bool _awaitsFullBackup;
    private int _failures;
    private TimeSpan _pausesUntil;
    private TimeSpan _sweepsAt;

    public static Props Props(ArchivingContext context, IActorRef fullBackups) =>
        Akka.Actor.Props.Create(() => new BackupKeeper(context, fullBackups))
            .WithDispatcher(SnapshotWriter.Dispatcher);

    private static IScheduler Scheduler => Context.System.Scheduler;

    protected override void PreStart() => ListAfter(context.PieceInterval);

    protected override void PostStop() => _timer?.Cancel();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ListingDue: context.Server.Tell(new AskCommitState()); break;
            case CommitState state: OnListingDue(state); break;
            case Shipped shipped:
                if (_shipped is null) ListAfter(TimeSpan.Zero);
                (_shipper, _shipped) = (Sender, shipped);
                break;
            case ShippingEnded:
                _shipped = null;
                context.Health.Forget(BackupJob.Retention);
                break;
            case FullBackupEnded ended: OnFullBackupEnded(ended.HasFailed); break;
            default: Unhandled(message); break;
        }
    }

    private void OnListingDue(CommitState state)
    {
        var isListed = context.Attempt(BackupJob.Listing, () =>
        {
            var catalogue = BackupCatalogue.Read(context.Target, context.Settings.Group, context.Stopping);
            context.Succeed(BackupJob.Listing);
            var own = catalogue.Ranges.LastOrDefault(range => range.History.Founding == state.Founding);
            context.Health.OnListed(own?.Run.Pieces[^1]);
            if (_shipped is { } shipped && shipped.Term == state.Leads) Maintain(catalogue, shipped);
        });

        var (settings, health) = (context.Settings, context.Health);
        var isWell = isListed && _failures == 0 && health.LastRestorable is not null
            && health.Age <= 3 * settings.BackupLossMax;
        var pause = isWell ? health.ListingInterval : settings.BackupLossMax;
        ListAfter(pause < settings.BackupInterval ? pause : settings.BackupInterval);
    }

    private void Maintain(BackupCatalogue catalogue, Shipped shipped)
    {
        if (catalogue.Head is not { Runs: [.., var run] } head || head.Id != shipped.Piece.History
            || catalogue.Ambiguity is not null || run.Last.Term > shipped.Term)
        {
            _shipper.Tell(new ChooseAgain());
            return;
        }

        if (!_awaitsFullBackup && Scheduler.MonotonicClock >= _pausesUntil
            && WorkOn(head, run) is { } request)
        {
            _awaitsFullBackup = true;
            fullBackups.Tell(request);
        }

        if (context.Attempt(BackupJob.Retention, () => Prune(catalogue)))
            context.Succeed(BackupJob.Retention);
    }

    // A leader may have stopped between an upload and its verification.
    private object? WorkOn(BackupHistory head, LogRun run) => run.FullBackups switch
    {
        [.., var last] when !head.IsVerified(last) => new VerifyFullBackup(last),
        [.., var last] when (Scheduler.Now - last.Time).Duration() < context.Settings.BackupInterval => null,
        _ => new TakeFullBackup(head.Id),
    };

    // A listing is not atomic. If a covered piece went at once, a listing could miss it and its successor.
    private void Prune(BackupCatalogue catalogue)
    {
        var before = _covered;
        _covered = [.. Retention.Covered(catalogue)];
        var expired = Retention.Expired(catalogue, Scheduler.Now - context.Settings.BackupRetention);
        foreach (var name in expired.Union(Retention.Covered(catalogue).Where(before.Contains)))
            context.Target.Delete(name.Path, context.Stopping);

        if (Scheduler.MonotonicClock < _sweepsAt) return;

        context.Target.DeleteAbandoned(BackupName.FolderOf(context.Settings.Group), context.Stopping);
        _sweepsAt = Scheduler.MonotonicClock + (60 * context.Health.ListingInterval);
    }

    private void OnFullBackupEnded(bool hasFailed)
    {
        _awaitsFullBackup = false;
        _failures = hasFailed ? _failures + 1 : 0;
        _pausesUntil =
            Scheduler.MonotonicClock + (context.PieceInterval * (1 << Math.Min(_failures, DoublingsMax)));
        ListAfter(TimeSpan.Zero);
    }

    private void ListAfter(TimeSpan delay)
    {
        _timer?.Cancel();
        _timer = Scheduler.TellAfter(delay, Self, new ListingDue());
    }

    private sealed record ListingDue : INoSerializationVerificationNeeded;
}
