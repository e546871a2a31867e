using Akka.Actor;
using RaftAkka.Backups;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Takes and verifies one full backup at a time, on its own thread, so that log shipping continues meanwhile.
/// It first makes a linearizable read, so that the snapshot lies within the history. It then gets the
/// snapshot, and waits until the shipped log reaches it, so that no full backup is ahead of the log. Finally
/// it uploads the snapshot, and reads it back.
/// </summary>
internal sealed class FullBackups(ArchivingContext context, SnapshotStore store, SnapshotLoan loan)
    : UntypedActor
{
    private IActorRef _shipper = ActorRefs.Nobody;
    private HistoryId? _shippedTo;
    private Job? _job;

    public static Props Props(ArchivingContext context, SnapshotStore store, SnapshotLoan loan) =>
        Akka.Actor.Props.Create(() => new FullBackups(context, store, loan))
            .WithDispatcher(SnapshotWriter.Dispatcher);

    private static IScheduler Scheduler => Context.System.Scheduler;

    protected override void PostStop() => _job?.Close();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case TakeFullBackup take:
                _job = new Job(Sender, take.History, loan);
                context.Server.Tell(ValidatedQueries.Barrier);
                break;
            case VerifyFullBackup(var name):
                _job = new Job(Sender, name.History, loan) { Name = name };
                Run(_job, new FullBackupFile(context, name).Verify());
                break;
            case QueriesAnswered: context.Server.Tell(RequestBackupSnapshot.Instance); break;
            case ProposalRefused refused when refused.Facts.Length > 0: Fail(refused.Facts); break;
            case ProposalRefused: End(hasFailed: false); break;   // The server no longer leads.
            case BackupSnapshotFailed failed: Fail($"This server has no snapshot: {failed.Problem}"); break;
            case BackupSnapshot found: Attempt(_job!, () => OnSnapshot(_job!, found.Snapshot)); break;
            case ShippingBegun begun: (_shipper, _shippedTo) = (Sender, begun.History); break;
            case Shipped shipped: OnShipped(shipped.Piece); break;
            case ShippingEnded: OnShippingEnded(); break;
            case Step(var job) when job == _job: Attempt(job, () => OnStep(job)); break;
            case CommitState state: Pause(_job!, state); break;
            case LogOverdue(var job) when job == _job && job.Steps is null:
                Fail("The backup of the log has not reached its snapshot in time");
                break;
            case Step or LogOverdue: break;
            default: Unhandled(message); break;
        }
    }

    private void OnSnapshot(Job job, StoredSnapshot snapshot)
    {
        if (job.History != _shippedTo)
        {
            End(hasFailed: false);
            return;
        }

        job.Snapshot = snapshot;
        job.Recalled = loan.Begin(snapshot.Last.Index);
        job.Source = store.Export(snapshot);
        job.Name = new FullBackupName(
            context.Settings.Group, job.History, snapshot.Last, BackupName.Truncate(Scheduler.Now));

        // Limit the wait for the log, because the open snapshot holds disk space.
        job.Timer = Scheduler.TellAfter(context.Health.ListingInterval, Self, new LogOverdue(job));
        _shipper.Tell(new ShipNow());
    }

    private void OnShipped(PieceName piece)
    {
        if (_job is not { Steps: null, Name: { } name } job) return;
        if (piece.Last.Index < name.Last.Index || piece.Time < name.Time) return;

        // Date the backup with the piece's time, so that any clock error in a full backup's date also shows
        // in the log.
        job.Name = name with { Time = piece.Time };
        Run(job, UploadAndVerify(job, new FullBackupFile(context, job.Name)));
    }

    // Cancels only a job that is waiting for the log. A job without a name must still receive the server's
    // reply, or the next job would get it. An upload continues, or with a slow target and frequent elections
    // no full backup would ever finish.
    private void OnShippingEnded()
    {
        _shippedTo = null;
        context.Health.Forget(BackupJob.FullBackup);
        if (_job is { Name: not null, Steps: null }) End(hasFailed: false);
    }

    private static IEnumerable<long> UploadAndVerify(Job job, FullBackupFile file)
    {
        foreach (var step in file.Upload(job.Source!, job.Snapshot!.TotalBytes, job.Recalled))
            yield return step;
        job.ReleaseSnapshot();
        foreach (var step in file.Verify()) yield return step;
    }

    private void Run(Job job, IEnumerable<long> steps)
    {
        job.Steps = steps.GetEnumerator();
        job.Pace = new BackupPace(job.Name!.Last.Index, context.Settings.BackupInterval);
        Self.Tell(new Step(job));
    }

    private void OnStep(Job job)
    {
        if (job.Source is not null) job.Recalled.ThrowIfCancellationRequested();
        var began = Scheduler.HighResMonotonicClock;
        if (job.Steps!.MoveNext())
        {
            job.Bytes = job.Steps.Current;
            job.Pace!.OnStep(Scheduler.HighResMonotonicClock - began);
            context.Server.Tell(new AskCommitState());
            return;
        }

        context.Log.Info(
            LogId.FullBackupVerified, "raft {0}: the full backup {1} in {2} is verified ({3} bytes)",
            context.Settings.Server, job.Name, context.Target.Location, job.Bytes);
        context.Succeed(BackupJob.FullBackup);
        loan.OnVerified();
        End(hasFailed: false, verified: job.Name);
    }

    private void Pause(Job job, CommitState state)
    {
        var pause = loan.IsUrgent ? TimeSpan.Zero : job.Pace!.PauseAt(state.Commit.Index);
        job.Timer?.Cancel();
        if (pause == TimeSpan.Zero) Self.Tell(new Step(job));
        else job.Timer = Scheduler.TellAfter(pause, Self, new Step(job));
    }

    private void Attempt(Job job, Action step)
    {
        var hasSucceeded = context.Attempt(BackupJob.FullBackup, () =>
        {
            try
            {
                step();
            }
            catch (Exception) when (
                job.Source is not null && job.Recalled.IsCancellationRequested
                && !context.Stopping.IsCancellationRequested)
            {
                context.Log.Info(
                    LogId.BackupFailed,
                    "raft {0}: a purge needs the snapshot of the full backup {1}, so that begins again",
                    context.Settings.Server, job.Name);
                End(hasFailed: false);
            }
            catch (DiskException e) when (job.Snapshot is { } snapshot)
            {
                // The server replaces a damaged snapshot.
                context.Server.Tell(new SnapshotNotSent(snapshot, To: null, e.Message));
                throw;
            }
        });
        if (!hasSucceeded) End(hasFailed: true);
    }

    private void Fail(string facts)
    {
        context.Fail(BackupJob.FullBackup, facts);
        End(hasFailed: true);
    }

    private void End(bool hasFailed, FullBackupName? verified = null)
    {
        _job!.Close();
        var failure = hasFailed ? context.Health.FailureOf(BackupJob.FullBackup) ?? "It has failed." : null;
        _job.Requester.Tell(new FullBackupEnded(verified, failure));
        _job = null;
        if (_shippedTo is null) context.Health.Forget(BackupJob.FullBackup);   // The next leader tries again.
    }

    private sealed record Step(Job Job) : INoSerializationVerificationNeeded;

    private sealed record LogOverdue(Job Job) : INoSerializationVerificationNeeded;

    private sealed class Job(IActorRef requester, HistoryId history, SnapshotLoan loan)
    {
        public IActorRef Requester => requester;

        public HistoryId History => history;

        public StoredSnapshot? Snapshot { get; set; }

        public IOutgoingSnapshot? Source { get; set; }

        /// <summary>Ends the upload when a purge has waited too long for the snapshot.</summary>
        public CancellationToken Recalled { get; set; }

        public FullBackupName? Name { get; set; }

        public ICancelable? Timer { get; set; }

        public IEnumerator<long>? Steps { get; set; }

        public BackupPace? Pace { get; set; }

        public long Bytes { get; set; }

        public void ReleaseSnapshot()
        {
            Source?.Dispose();
            Source = null;
            loan.End();
        }

        public void Close()
        {
            Timer?.Cancel();
            Steps?.Dispose();
            ReleaseSnapshot();
        }
    }
}
