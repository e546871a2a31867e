using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using RaftAkka.Backups;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Snapshots;
using RaftAkka.Targets;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Lists the backup target regularly, on its own thread, to learn what is restorable. While its server is the
/// target's writer, it also requests the full backups that are due, and deletes expired ones. All of its
/// state comes from listings, so the next leader continues the same schedule.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "An actor releases its fields in PostStop.")]
internal sealed class BackupKeeper(ArchivingContext context, IActorRef fullBackups, FullBackupOrders orders)
    : UntypedActor
{
    // Limits the check of an older backup to about 10 MiB/s, so that it leaves the network to the clients.
    private static readonly TimeSpan CheckPause = TimeSpan.FromMilliseconds(100);

    private readonly OlderBackupCheck _check = new(context);
    private readonly LargeTarget _large = new(context);
    private readonly TargetSuccession _succession = new(context);
    private readonly Pruner _pruner = new(context);
    private readonly FullBackupAttempts _attempts = new(fullBackups, context.PieceInterval);
    private ICancelable? _timer;
    private ICancelable? _checkTimer;
    private bool _isCheckDue;
    private IActorRef _shipper = ActorRefs.Nobody;
    private ShippingBegun? _shipping;
    private bool _hasShipped;
    private DateTimeOffset _shippedAt;
    private TimeSpan _hurriesFrom;

    public static Props Props(ArchivingContext context, IActorRef fullBackups, FullBackupOrders orders) =>
        Akka.Actor.Props.Create(() => new BackupKeeper(context, fullBackups, orders))
            .WithDispatcher(SnapshotWriter.Dispatcher);

    private static IScheduler Scheduler => Context.System.Scheduler;

    private bool IsFolder => Path.IsPathRooted(context.Target.Location);

    protected override void PreStart() => ListAfter(context.PieceInterval);

    protected override void PostStop()
    {
        _timer?.Cancel();
        _checkTimer?.Cancel();
        _check.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ListingDue: context.Server.Tell(new AskCommitState()); break;
            case CommitState state: OnListingDue(state); break;
            case ShippingBegun begun: (_shipper, _shipping, _hasShipped) = (Sender, begun, false); break;
            case Shipped(var piece): OnShipped(piece); break;
            case CheckDue: ContinueCheck(_check.Step()); break;
            case HurryUp: OnHurryUp(); break;
            case ShippingEnded:
                _shipping = null;
                orders.DropWaiting();
                context.Health.Forget(BackupJob.Retention);
                ListNow();   // The target may have lost pieces.
                break;
            case FullBackupEnded ended: OnFullBackupEnded(ended); break;
            case FullBackupOrdered:
                if (_shipping is not null && !_attempts.IsRunning && orders.HasWaiting) ListNow();
                break;
            default: Unhandled(message); break;
        }
    }

    private void OnShipped(PieceName piece)
    {
        if (!_hasShipped || ClockStep.GoesBack(_shippedAt, piece.Time)) ListNow();
        (_hasShipped, _shippedAt) = (true, piece.Time);
    }

    // The target's writer needs no extra listing, because it knows what the target contains.
    private void OnHurryUp()
    {
        if (_shipping is not null && context.Health.IsLatestRestorable) return;
        if (Scheduler.MonotonicClock < _hurriesFrom) return;

        _hurriesFrom = Scheduler.MonotonicClock + (context.PieceInterval / 10);
        ListAfter(TimeSpan.Zero);
    }

    private void OnListingDue(CommitState state)
    {
        var isListed = context.Attempt(BackupJob.Listing, () =>
        {
            if (IsListingDue(state) || !_large.TryFollowNote()) List(state);
            context.Succeed(BackupJob.Listing);
        });
        if (isListed && IsFolder && context.NeedsOtherDisk) CheckDisk();

        var (settings, health) = (context.Settings, context.Health);
        var isWell = isListed && !_attempts.HasFailed && health.IsLatestRestorable
            && health.Age <= 3 * settings.BackupLossMax;
        var pause = isWell ? health.ListingInterval : settings.BackupLossMax;
        ListAfter(pause < settings.BackupInterval ? pause : settings.BackupInterval);
    }

    private bool IsListingDue(CommitState state)
    {
        var now = Scheduler.MonotonicClock;
        if (!_large.DefersListing(now)) return true;
        if (_shipping is not { } shipping) return false;

        // After a failure, list now: the target may be full, and pruning only runs after a listing.
        if (context.Health.FailureOf(BackupJob.Log) is not null
            || context.Health.FailureOf(BackupJob.Retention) is not null)
            return true;

        var hasFullBackup = context.Health.Reach?.Full is { } full && full.History == shipping.History
            && full.Last.Index >= state.NeedsFullBackupOf
            && Scheduler.Now - full.Time < context.Settings.BackupInterval;
        return (_attempts.HasFailed || !hasFullBackup) && _attempts.MayBegin(now);
    }

    private void List(CommitState state)
    {
        // Only a listing that succeeds defers the next.
        _large.EndDeferral();
        var (group, reached) = (context.Settings.Group, context.Health.Reach?.Piece);
        var listing = context.Target.List(BackupName.FolderOf(group), context.Stopping);
        var catalogue = new BackupCatalogue(group, listing);
        if (state.Leads is not null && reached is not null && !catalogue.Reaches(reached))
            WarnOfLoss(reached, catalogue);
        if (IsFolder && catalogue.Histories.Any(history => history.Id.Founding.IsRelatedTo(state.Founding)))
            context.Folder?.Write(context.Target.Location);
        context.Health.OnListed(catalogue, state.Founding, listing.Count);
        context.Health.OnJudged(isShutOut: _succession.IsShutOut(catalogue, state));
        _large.OnListed(Scheduler.MonotonicClock);
        if (_shipping is { } shipping && shipping.Term == state.Leads) Maintain(catalogue, shipping, state);
    }

    // Log the loss: the next full backup clears the problem from the status within seconds, but the earlier
    // points in time can no longer be restored.
    private void WarnOfLoss(PieceName reached, BackupCatalogue catalogue) => context.Log.Warning(
        LogId.BackupsLost,
        "raft {0}: the backups in {1} were restorable until {2}, but objects are now missing. A new full "
        + "backup follows. Check what else deletes objects there. {3}",
        context.Settings.Server, context.Target.Location, BackupCatalogue.Text(reached.Time),
        catalogue.DescribeRanges());

    private void Maintain(BackupCatalogue catalogue, ShippingBegun shipping, CommitState state)
    {
        // Prune even before this leader's first piece, because a full target would not accept that piece.
        var precedesOwn = !_hasShipped && (catalogue.Head?.Id.Number ?? 0) < shipping.History.Number
            && catalogue.Histories.All(one => one.Id.Founding.IsRelatedTo(shipping.History.Founding));
        if (catalogue is { Ambiguity: null, Head: { Contradiction: null, Runs: [.., var run] } head }
            && head.Id == shipping.History && run.Last.Term <= shipping.Term)
        {
            RequestFullBackup(head, run, state.NeedsFullBackupOf);
        }
        else if (!precedesOwn)
        {
            _shipper.Tell(new ChooseAgain());
            return;
        }

        if (context.Attempt(BackupJob.Retention, () => _pruner.Prune(catalogue, Scheduler)))
            context.Succeed(BackupJob.Retention);
        if (_isCheckDue) ContinueCheck(_check.TryBegin(catalogue));
        _isCheckDue = false;
    }

    private void ContinueCheck(bool hasStep)
    {
        if (hasStep) _checkTimer = Scheduler.TellAfter(CheckPause, Self, new CheckDue());
    }

    private void RequestFullBackup(BackupHistory head, LogRun run, LogIndex needed)
    {
        if (!_hasShipped || _attempts.IsRunning) return;
        if (orders.HasWaiting)
        {
            orders.Move(FullBackupStage.Waiting, FullBackupStage.Running);
            _attempts.Begin(new TakeFullBackup(head.Id));
            return;
        }

        if (!_attempts.MayBegin(Scheduler.MonotonicClock)) return;

        // Verify an unverified backup: a leader may have stopped between the upload and the verification. Do
        // not try twice in a row, because the object may be unreadable.
        var check =
            run.FullBackups is [.., var last] && !head.IsVerified(last) ? new VerifyFullBackup(last) : null;
        if (check is not null && !_attempts.WasLast(check)) _attempts.Begin(check);
        else if (IsFullBackupDue(head, run, needed)) _attempts.Begin(new TakeFullBackup(head.Id));
        else ForgetFailures();
    }

    // No backup is due despite the failures: an earlier leader may have finished its backup, or only the
    // target's reply was lost.
    private void ForgetFailures()
    {
        _attempts.ForgetFailures();
        context.Succeed(BackupJob.FullBackup);
    }

    // Ignore backups dated in the future, which would postpone the next one.
    private bool IsFullBackupDue(BackupHistory head, LogRun run, LogIndex needed)
    {
        var now = Scheduler.Now;
        var latest = now + BackupLog.ClockErrorMax;
        return !run.FullBackups.Any(full => head.IsVerified(full) && full.Last.Index >= needed
            && now - context.Settings.BackupInterval < full.Time && full.Time <= latest);
    }

    private void OnFullBackupEnded(FullBackupEnded ended)
    {
        var hasFailed = ended.Failure is not null;
        var stage = ended.Verified is not null ? FullBackupStage.Verified
            : hasFailed ? FullBackupStage.Failed
            : FullBackupStage.Waiting;
        orders.Move(FullBackupStage.Running, stage, ended.Verified?.Path ?? ended.Failure ?? "");
        if (_shipping is null) orders.DropWaiting();
        _isCheckDue |= ended.Verified is not null;
        _attempts.OnEnded(hasFailed, Scheduler.MonotonicClock);
        ListNow();
    }

    // Only reports a folder on the data's disk. Backups to it continue, because they can still undo a wrong
    // command.
    private void CheckDisk()
    {
        var (folder, data) = (context.Target.Location, context.Settings.DataDirectory);
        if (context.Attempt(BackupJob.Disk, () => FolderDisk.RequireApart(folder, data)))
            context.Succeed(BackupJob.Disk);
    }

    private void ListNow()
    {
        _large.EndDeferral();
        ListAfter(TimeSpan.Zero);
    }

    private void ListAfter(TimeSpan delay)
    {
        _timer?.Cancel();
        _timer = Scheduler.TellAfter(delay, Self, new ListingDue());
    }

    private sealed record CheckDue : INoSerializationVerificationNeeded;

    private sealed record ListingDue : INoSerializationVerificationNeeded;
}
