using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Telemetry;
using RaftAkka.UserCode;

namespace RaftAkka.Snapshots;

/// <summary>
/// Opens the snapshot directory and writes captured state, on its own thread and one snapshot at a time,
/// while the server continues. If the disk is full or the state machine cannot write its state, only this
/// snapshot fails. A broken disk fails the actor, and its supervisor must stop the node.
/// </summary>
internal sealed class SnapshotWriter(SnapshotStore store) : UntypedActor
{
    /// <summary>The actor's dispatcher; see <c>reference.conf</c>.</summary>
    public const string Dispatcher = "raft.snapshot-dispatcher";

    /// <summary>The time until a snapshot is opened again after the process had no free file descriptor.</summary>
    public static readonly TimeSpan ResourcesRetryInterval = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private ICancelable _retry = Cancelable.CreateCanceled();
    private bool _lacksResources;
    private StateKind _recordedKind;

    /// <summary>The props of a writer.</summary>
    /// <param name="store">The snapshot store, which the writer opens when the server asks for it.</param>
    public static Props Props(SnapshotStore store) =>
        Akka.Actor.Props.Create(() => new SnapshotWriter(store)).WithDispatcher(Dispatcher);

    protected override void PostStop()
    {
        _retry.Cancel();
        store.State.Stop();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case OpenSnapshots open: OnOpenSnapshots(open); break;
            default: Unhandled(message); break;
        }
    }

    private void Writing(ServerId server, object message)
    {
        switch (message)
        {
            case WriteSnapshot write: OnWriteSnapshot(server, write); break;
            case FlushState flush: OnFlushState(server, flush); break;
            case WriteCheckpoint write: OnWriteCheckpoint(server, write); break;
            case VerifySnapshot verify: OnVerifySnapshot(verify); break;
            case PruneSnapshots prune: Prune(server, () => store.Prune(prune.Keep, prune.InUse)); break;
            case DeleteOlder older: Prune(server, () => store.DeleteOlder(older.Than)); break;
            case SetSnapshotAside damaged: Prune(server, () => store.SetAside(damaged.Last)); break;
            case PurgeState purge: Sender.Tell(purge.Continue(store)); break;
            case MarkOutvoted mark: OnMarkOutvoted(server, mark); break;
            case RecordKind record: OnRecordKind(server, record); break;
            default: Unhandled(message); break;
        }
    }

    private void OnOpenSnapshots(OpenSnapshots open)
    {
        var server = open.Identity.Server;
        StoredSnapshot? newest;
        try
        {
            newest = Open(open);
        }
        catch (DiskException e) when (e.Failure == DiskFailure.OutOfResources)
        {
            if (!_lacksResources)
                _log.Warning(
                    LogId.FileNotOpened,
                    "raft {0}: the snapshots cannot be opened at the moment: {1}. No data is lost. Retrying every {2}. {3}",
                    server, e.Message, ResourcesRetryInterval, e.Advice);
            _lacksResources = true;
            _retry = Context.System.Scheduler.TellAfter(ResourcesRetryInterval, Self, open, Sender);
            return;
        }

        foreach (var finding in store.Findings) _log.Warning(LogId.DirectoryProblem, "{0}", finding);
        if (newest is not null) _log.Debug("raft {0}: found the {1}.", server, newest);

        _recordedKind = store.Found.RecordedKind;
        Become(message => Writing(server, message));
        Sender.Tell(store.Found with { Newest = newest });
    }

    private StoredSnapshot? Open(OpenSnapshots open)
    {
        try
        {
            return store.Open(open.Identity, open.Heals, open.MayFetch);
        }
        catch (DiskException e) when (e.Failure is not (DiskFailure.Locked or DiskFailure.OutOfResources))
        {
            throw new DiskException(
                $"raft {open.Identity.Server}: the snapshots could not be opened: {e.Message}.\n"
                + $"The node does not start. {e.Advice} Then start the node again.",
                e.Failure, e);
        }
    }

    // An old snapshot only costs space. If it cannot be deleted now, the next attempt deletes it.
    private void Prune(ServerId server, Action prune)
    {
        try
        {
            prune();
        }
        catch (DiskException e)
        {
            _log.Warning(
                LogId.FileNotDeleted, "raft {0}: an old snapshot could not be deleted: {1}. Retrying after the next "
                + "snapshot. {2}", server, e.Message, e.Advice);
        }
        catch (StorageException e)
        {
            _log.Warning(
                LogId.FileNotDeleted, "raft {0}: an old checkpoint could not be deleted: {1}. Retrying after the "
                + "next snapshot. {2}", server, e.Message, StateErrors.LacksFiles(e) ? StateErrors.RaiseLimit : "Check the disk.");
        }
    }

    private void OnMarkOutvoted(ServerId server, MarkOutvoted mark)
    {
        try
        {
            OutvotedMarker.Set(store.Disk, mark.Index, mark.History);
        }
        catch (DiskException e)
        {
            _log.Warning(
                LogId.DirectoryProblem, "raft {0}: the verdict on its state could not be stored: {1}. Run "
                + "'raftakka verify' after the next start of this server. {2}", server, e.Message, e.Advice);
        }
    }

    private void OnRecordKind(ServerId server, RecordKind record)
    {
        _recordedKind = record.Kind;
        EnsureKindMarker(server);
    }

    private void EnsureKindMarker(ServerId server)
    {
        try
        {
            KindMarker.Create(store.Disk, _recordedKind);
        }
        catch (DiskException e)
        {
            _log.Warning(
                LogId.DirectoryProblem, "raft {0}: the kind of its cluster's state machine could not be stored: "
                + "{1}. Retrying after the next snapshot or start. {2}", server, e.Message, e.Advice);
        }
    }

    private void OnVerifySnapshot(VerifySnapshot verify)
    {
        string? problem = null;
        try
        {
            store.Verify(verify.Snapshot);
        }
        catch (DamagedSnapshotException e)
        {
            problem = $"{e.Message} It is kept as {SnapshotFileNames.SetAsideOf(verify.Snapshot.Last)}";
        }
        catch (DiskException e) when (e.Failure == DiskFailure.OutOfResources)
        {
            // That says nothing about the snapshot.
            Context.System.Scheduler.TellAfter(TimeSpan.FromSeconds(1), Self, verify, Sender);
            return;
        }
        catch (Exception e) when (e is DiskException or UnusableLogException)
        {
            problem = e.Message;
        }

        Sender.Tell(new SnapshotVerified(verify.Snapshot, problem));
    }

    private void OnWriteSnapshot(ServerId server, WriteSnapshot write)
    {
        object outcome;
        try
        {
            var snapshot = Write(write);
            _log.Info(LogId.SnapshotWritten, "raft {0}: wrote the {1}.", server, snapshot);
            outcome = new SnapshotWritten(snapshot);
            EnsureKindMarker(server);   // The disk may have been full, or the directory deleted.
        }
        catch (NotWrittenException e)
        {
            _log.Warning(LogId.SnapshotFailed, e.InnerException, "raft {0}: {1}", server, e.Message);
            outcome = new SnapshotNotWritten(e.Message);
        }
        finally
        {
            Dispose(server, write.Sessions);
            Dispose(server, write.Machine);
        }

        Sender.Tell(outcome);
    }

    private void OnFlushState(ServerId server, FlushState flush)
    {
        try
        {
            flush.Copy.Flush();
            Sender.Tell(new StateFlushed(flush.Copy));
        }
        catch (ObjectDisposedException)
        {
            Sender.Tell(new StateFlushed(flush.Copy));   // A snapshot from the leader has replaced it.
        }
        catch (StorageException e) when (e.IsDiskFull)
        {
            RefuseCheckpoint(server, e);
        }
    }

    private void OnWriteCheckpoint(ServerId server, WriteCheckpoint write)
    {
        CheckpointManifest manifest;
        try
        {
            manifest = store.Checkpoint(write.Copy, write.Head.Last);
        }
        catch (IOException e) when (e is StorageException { IsDiskFull: true } or DiskException { IsTemporary: true }
            or StorageException { InnerException: DiskException { IsTemporary: true } })
        {
            Dispose(server, write.Sessions);
            Sender.Tell(CheckpointEnded.Instance);
            RefuseCheckpoint(server, e);
            return;
        }

        Sender.Tell(CheckpointEnded.Instance);
        try
        {
            store.JournalEnd.Sync();
        }
        catch (DiskException e)
        {
            _log.Warning(
                LogId.DirectoryProblem, "raft {0}: the journal's last offset could not be stored: {1}. Until "
                + "it is, 'recover' on this server may give out offsets twice.", server, e.Message);
        }

        OnWriteSnapshot(
            server, new WriteSnapshot(write.Head with { CheckpointBytes = manifest.Bytes }, write.Sessions, manifest));
    }

    private void RefuseCheckpoint(ServerId server, IOException cause)
    {
        var facts = $"a checkpoint could not be taken: {cause.Message}. The log grows until one succeeds."
            + (cause is StorageException { IsDiskFull: true } ? " Free space on this server's disk." : "")
            + (StateErrors.LacksFiles(cause) ? $" {StateErrors.RaiseLimit}" : "");
        _log.Warning(LogId.SnapshotFailed, "raft {0}: {1}", server, facts);
        Sender.Tell(new SnapshotNotWritten(facts));
    }

    // This is user code. An exception here does not affect the snapshot.
    private void Dispose(ServerId server, ISnapshotSource source)
    {
        try
        {
            source.Dispose();
        }
        catch (Exception e)
        {
            _log.Warning(
                LogId.SnapshotFailed,
                UserFailure.Printable(e), "raft {0}: the state machine threw when its captured state was disposed ({1}). This "
                + "does not affect the snapshot or the server, but may leak memory. Fix the state machine.",
                server, UserFailure.Describe(e));
        }
    }

    private StoredSnapshot Write(WriteSnapshot write)
    {
        try
        {
            using var file = store.Begin(write.Head);
            WriteSection(file, SnapshotSection.Sessions, write.Sessions);
            WriteSection(file, SnapshotSection.Machine, write.Machine);
            return file.Commit();
        }
        catch (DiskException e) when (e.IsTemporary)
        {
            throw new NotWrittenException(
                (e.Failure == DiskFailure.NoSpace ? "no space for" : "no resources for")
                + $" the snapshot of {write.Head.Last}: {e.Message}. Its incomplete file is deleted, at the latest before the "
                + $"next snapshot. The log grows until one succeeds. {e.Advice}", e);
        }
        catch (DiskException e)
        {
            throw new DiskException(
                $"raft {store.Server}: the snapshot of {write.Head.Last} could not be written: {e.Message}.\n"
                + "The node stops, because it cannot trust this disk for the log either. "
                + $"{e.Advice} Then start the node again: it recovers the data on the disk.", DiskFailure.Broken, e);
        }
    }

    private static void WriteSection(SnapshotFileWriter file, SnapshotSection section, ISnapshotSource source)
    {
        try
        {
            source.WriteTo(file.Begin(section));
            file.ThrowIfFailed();
        }
        catch (Exception e) when (e is not DiskException)
        {
            // The state machine may have caught or wrapped the disk's exception. Report the original one.
            file.ThrowIfFailed();
            throw new NotWrittenException(
                $"the state machine could not write its snapshot ({UserFailure.Describe(e)}). The server "
                + "continues, and its log grows until the next snapshot succeeds. Fix the state "
                + "machine.", UserFailure.Printable(e));
        }
    }

    /// <summary>The snapshot failed, but the node can continue.</summary>
    private sealed class NotWrittenException(string message, Exception inner) : Exception(message, inner);
}
