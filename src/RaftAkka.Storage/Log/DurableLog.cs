using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Telemetry;

namespace RaftAkka.Log;

/// <summary>
/// One server's log, term and vote on disk, with a thread of its own. All writes that queue during one sync
/// share the next one. After a disk error or damage in the log the actor fails with a message for the
/// operator, and its supervisor must stop the node: unacknowledged writes are lost, and only a restart from
/// the disk is safe.
/// </summary>
internal sealed partial class DurableLog : UntypedActor
{
    private readonly Func<IDisk> _openDisk;
    private readonly LogSettings _settings;
    private readonly Func<bool> _hasSnapshots;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly WriteQueue _queue = new();
    private readonly SelfTick _flush = new("Flush");
    private readonly SelfTick _deletion = new("DeleteObsolete");

    // Closed when the actor stops.
    private IDisk? _disk;
    private SegmentedLog? _segmented;
    private ICancelable? _retry;
    private ICancelable? _nextCheck;

    private bool _lacksResources;
    private bool _hasLoggedDeletion;
    private string? _loggedProblem;
    private (LogIndex Through, long FirstNewSegment, LogIndex LastOldEntry) _purge;
    private bool _writing;   // Remains true after a failed write, so that PostStop does not write again.

    public DurableLog(Func<IDisk> openDisk, LogSettings settings, Func<bool> hasSnapshots) =>
        (_openDisk, _settings, _hasSnapshots) = (openDisk, settings, hasSnapshots);

    /// <summary>The props of a log, on the dispatcher <c>raft.log-dispatcher</c>.</summary>
    /// <param name="openDisk">
    /// Opens the log's directory. Called for <see cref="OpenLog"/>; the log closes the disk.
    /// </param>
    /// <param name="settings">The settings for the log's files.</param>
    /// <param name="hasSnapshots">
    /// Whether this server has snapshots, or parts of some. If so, it once had a log and must not create a
    /// new one. By default there are none.
    /// </param>
    public static Props Props(Func<IDisk> openDisk, LogSettings settings, Func<bool>? hasSnapshots = null)
    {
        var asks = hasSnapshots ?? (static () => false);
        return Akka.Actor.Props.Create(() => new DurableLog(openDisk, settings, asks)).WithDispatcher("raft.log-dispatcher");
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case OpenLog open: OnOpenLog(open); break;
            case ReserveDisk reserve: OnReserveDisk(reserve); break;
            default: Unhandled(message); break;
        }
    }

    protected override void PostStop()
    {
        _retry?.Cancel();
        _nextCheck?.Cancel();
        try
        {
            if (!_writing) _segmented?.Finish();
        }
        finally
        {
            CloseAll();
        }
    }

    private void CloseAll()
    {
        _segmented?.Dispose();
        _disk?.Dispose();
        (_segmented, _disk) = (null, null);
    }

    // Logs each problem only once, because it persists until the operator acts.
    private void LogProblem(ServerId server)
    {
        var problem = _disk?.Problem;
        if (problem is not null && problem != _loggedProblem) _log.Warning(
            LogId.DirectoryProblem, "raft {0}: {1}.", server, problem);
        _loggedProblem = problem ?? _loggedProblem;
    }

    private void WarnOfResources(ServerId server, DiskException cause)
    {
        if (_lacksResources) return;
        _lacksResources = true;
        _log.Warning(
            LogId.FileNotOpened, "raft {0}: a log file cannot be opened at the moment: {1}. No data is lost. Retrying "
            + "every {2}. {3}", server, cause.Message, _settings.NoSpaceRetryInterval, cause.Advice);
    }

    private void Writing(OpenedLog log, object message)
    {
        switch (message)
        {
            case WriteLog write: OnWriteLog(log, write); _flush.Schedule(Self); break;
            case CompactLog compact: OnCompactLog(log, compact); _flush.Schedule(Self); break;
            case EndDoubt end: _queue.Add(end); _flush.Schedule(Self); break;
            case SelfTick tick when tick == _flush: OnFlush(log); break;
            case MarkIfIdle: OnMarkIfIdle(log); break;
            case PurgeLog purge: OnPurgeLog(log, purge); break;
            case ListSegments: Sender.Tell(log.SegmentedLog.Segments); break;
            case FindSegment find: OnFindSegment(log, find, hasSpace: true); break;
            case CheckDirectory check: OnCheckDirectory(log, check); break;
            case SelfTick tick when tick == _deletion: OnDeleteObsolete(log); break;
            case ReadLog read: OnReadLog(log, read); break;
            case DeleteOldData: OnDeleteOldData(log); break;
            case ReserveDisk reserve: OnReserveDisk(reserve); break;
            default: Unhandled(message); break;
        }
    }

    private void OutOfSpace(OpenedLog log, object message)
    {
        switch (message)
        {
            case WriteLog write: OnWriteLog(log, write); break;   // Written by the retry.
            case CompactLog compact: OnCompactLog(log, compact); break;   // Written by the retry.
            case EndDoubt end: _queue.Add(end); break;   // Written by the retry.
            case RetryFlush: OnRetryFlush(log); break;
            case ListSegments: Sender.Tell(log.SegmentedLog.Segments); break;
            case FindSegment find: OnFindSegment(log, find, hasSpace: false); break;
            case CheckDirectory check: OnCheckDirectory(log, check); break;
            case PurgeLog purge: log.Server.Tell(new LogPurging(purge, null, "its log has no space")); break;
            case ReadLog read: OnReadLog(log, read); break;
            case DeleteOldData: OnDeleteOldData(log); break;
            case ReserveDisk reserve: OnReserveDisk(reserve); break;
            // The retry writes the mark and deletes old segments.
            case MarkIfIdle: break;
            case SelfTick tick: tick.Clear(); break;
            default: Unhandled(message); break;
        }
    }

    private void OnOpenLog(OpenLog open)
    {
        try
        {
            var opened = Open(ref open);
            var answer = Answer(opened);
            Become(message => Writing(opened, message));
            Sender.Tell(answer);
            Self.Tell(MarkIfIdle.Instance);
            SendDeletion(opened);   // The previous process may have stopped before it had deleted all obsolete segments.
            if (_settings.WatchesDirectory)
                Schedule(new CheckDirectory(new DirectoryWatch(_disk!, opened.SegmentedLog, opened.Errors)));
        }
        catch (UnusableLogException e) when (e.Owner is { } owner
            && owner == open.Identity with { Server = owner.Server } && open.AcceptsId?.Invoke(owner.Server) == true)
        {
            CloseAll();
            Sender.Tell(new LogHasOtherId(owner.Server));
        }
        catch (DiskException e) when (e.Failure == DiskFailure.OutOfResources)
        {
            CloseAll();
            WarnOfResources(open.Identity.Server, e);
            _retry = Context.System.Scheduler.TellAfter(_settings.NoSpaceRetryInterval, Self, open, Sender);
        }
    }

    private void OnCheckDirectory(OpenedLog log, CheckDirectory check)
    {
        check.Watch.ThrowIfDeleted();
        if (check.Watch.FindDeletedSegment(_settings.Heals) is { } deleted) Self.Tell(deleted);
        if (check.Watch.FindMove() is { } moved)
        {
            LogProblem(log.Name);
            log.Server.Tell(moved);
        }

        Schedule(check);
    }

    private void Schedule(CheckDirectory check) =>
        _nextCheck = Context.System.Scheduler.TellAfter(DirectoryWatch.Interval, Self, check);

    private void OnReserveDisk(ReserveDisk reserve)
    {
        try
        {
            using var ofClosedLog = _disk is null ? _openDisk() : null;
            Sender.Tell(new DiskReserved(SetAside.Prepare(_disk ?? ofClosedLog!, _settings, reserve)));
        }
        catch (DiskException e)
        {
            Sender.Tell(new DiskNotReserved($"{e.Message}. {e.Advice}"));
        }
    }

    private void OnDeleteOldData(OpenedLog log) => _settings.OldData?.Delete(failure => _log.Warning(
        LogId.FileNotDeleted, "raft {0}: the data that was set aside cannot be deleted: {1} Nothing needs it any more.",
        log.Name, failure.Message));

    // Clears SetsAside in the request, so that a retry does not set the new log aside too.
    private OpenedLog Open(ref OpenLog open)
    {
        var errors = new LogErrors(open.Identity, _disk?.Location ?? "");
        try
        {
            _disk = _openDisk();
            errors = new LogErrors(open.Identity, _disk.Location);
            if (open.SetsAside) SetAside.Run(_disk, _settings.OldData!, open.OldDataLabel);
            open = open with { SetsAside = false };
            if (!SegmentedLog.IsIn(_disk) && _hasSnapshots()) throw errors.SnapshotsWithoutLog();
            _segmented = SegmentedLog.Open(_disk, open.Identity, _settings, open.NewDisk);

            // End the reservation of the disk id before the log acknowledges anything. Otherwise a second log
            // could get the same id, and would lack what this one has acknowledged.
            if (_settings.OldData?.FindReserved() == _segmented.Disk) _settings.OldData.EndReservation();
            LogProblem(open.Identity.Server);
            var identity = open.Identity;
            var metrics = new ServerMetrics(identity.Cluster.Value, identity.Group.Value, identity.Server.Value);
            return new OpenedLog(identity.Server, Sender, _segmented, errors, metrics);
        }
        catch (UnusableLogException e) when (e.IsDamage)
        {
            _settings.RefuseForeign?.Invoke(open.Identity);
            throw;
        }
        catch (DiskException e) when (e.Failure is not (DiskFailure.Locked or DiskFailure.OutOfResources))
        {
            throw errors.NotOpened(e);
        }
    }

    private LogOpened Answer(OpenedLog log)
    {
        var contents = log.SegmentedLog.Contents;
        if (log.SegmentedLog.BytesCut > 0)
            _log.Warning(
                LogId.TornWriteRemoved,
                "raft {0}: removed {1} bytes from {2} on, which are an incomplete record without a sync mark after "
                + "it. Usually this is an unacknowledged write that a crash interrupted, for example a power "
                + "failure. It could also be an acknowledged write whose end the disk has lost; the log cannot "
                + "distinguish the two.",
                log.Name, log.SegmentedLog.BytesCut, log.SegmentedLog.Position);
        if (log.SegmentedLog.WasControlFileDamaged)
            _log.Warning(
                LogId.ControlFileDamaged, "raft {0}: replaced the damaged control file {1} in {2}. Without it the "
                + "server cannot tell whether its log is complete. Check the disk.",
                log.Name, ControlFile.Name, _disk!.Location);
        _log.Debug("raft {0}: the log in {1} is open: term {2}, base {3}, last entry {4}.",
            log.Name, _disk!.Location, contents.HardState.Term, contents.Base, contents.Last);

        var tail = OnDisk(log, () => log.SegmentedLog.ReadTail(_settings.TailBytesMax));
        return new LogOpened(contents.HardState, [.. contents.Terms], contents.Last, tail)
        {
            Base = contents.Base,
            Configurations = [.. contents.Configurations],
            LastLoss = contents.LastLoss,
            LatestDigest = contents.LatestDigest,
            Disk = log.SegmentedLog.Disk,
            IsNew = log.SegmentedLog.IsNew,
            Doubt = log.SegmentedLog.Doubt,
            Members = log.SegmentedLog.Control.Members,
            OldData = _settings.OldData?.Find(),
        };
    }

    /// <summary>An open log, and the server that gets the acknowledgements.</summary>
    private sealed record OpenedLog(ServerId Name, IActorRef Server, SegmentedLog SegmentedLog, LogErrors Errors, ServerMetrics Metrics)
    {
        /// <summary>The numbers of the damaged segments that the server is dropping.</summary>
        public HashSet<long> Dropping { get; } = [];
    }

    private sealed record CheckDirectory(DirectoryWatch Watch) : INoSerializationVerificationNeeded;

    private sealed class RetryFlush
    {
        public static readonly RetryFlush Instance = new();
    }

    private sealed class MarkIfIdle
    {
        public static readonly MarkIfIdle Instance = new();
    }
}
