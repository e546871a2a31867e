using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Telemetry;

namespace RaftAkka.Log;

/// <summary>Writing: one sync for all queued writes, and retries while the disk is full.</summary>
internal sealed partial class DurableLog
{
    private void OnWriteLog(OpenedLog log, WriteLog write)
    {
        CheckOrder(log, write.Ticket);
        if (!write.Entries.IsEmpty && write.Entries.First.Index > LastIndex(log).Next)
            throw log.Errors.InvalidWrite(
                $"entry {write.Entries.First.Id} cannot follow index {LastIndex(log)}");

        _queue.Add(write);
    }

    private void OnCompactLog(OpenedLog log, CompactLog compact)
    {
        CheckOrder(log, compact.Ticket);
        if (compact.Members is { } members)
            TryOnDisk(() => log.SegmentedLog.Control.Keep(members), log.Errors.NotWritten);
        _queue.Add(compact, log.SegmentedLog.Contents);
    }

    // Only whole segments can be deleted, and they also hold the entries that later leaders have replaced.
    private void OnPurgeLog(OpenedLog log, PurgeLog purge)
    {
        var segmented = log.SegmentedLog;
        var noSpace = purge.Through <= _purge.Through ? null : TryOnDisk(
            () => _purge = (purge.Through, segmented.EndSegment(), segmented.Contents.Last.Index),
            log.Errors.NotWritten);
        var remains = segmented.HasSegmentsBefore(_purge.FirstNewSegment);
        var problem = noSpace?.Message ?? OldDataProblem();
        log.Server.Tell(new LogPurging(purge, remains ? _purge.LastOldEntry : null, problem));
    }

    private string? OldDataProblem()
    {
        try
        {
            return _settings.OldData?.Find() is { } place
                ? $"its data from before a repair is still in {place}, which it deletes when it has caught up"
                : null;
        }
        catch (DiskException e)
        {
            return $"its data from before a repair could not be listed: {e.Message}";
        }
    }

    private void OnFindSegment(OpenedLog log, FindSegment find, bool hasSpace)
    {
        var hasTimer = !find.IsRepeated && log.Dropping.Contains(find.Number);
        if (hasTimer && !find.IsUrgent) return;

        var (segmented, contents) = (log.SegmentedLog, log.SegmentedLog.Contents);
        if (find.Drops && hasSpace)
        {
            if (find.Number == segmented.Segments.Active) TryOnDisk(() => segmented.EndSegment(), log.Errors.NotWritten);
            SendDeletion(log);
        }

        var last = contents.Segments.Where(segment => segment.Number <= find.Number)
            .Select(segment => segment.Last).LastOrDefault(contents.Base.Index);
        var exists = segmented.HasSegmentsBefore(find.Number + 1);
        log.Server.Tell(new SegmentFound(find, exists ? last : null));
        if (hasTimer) return;

        if (!exists || !find.Drops)
        {
            log.Dropping.Remove(find.Number);
            return;
        }

        // Each report lets the server take its next step, until the segment is gone.
        log.Dropping.Add(find.Number);
        Context.System.Scheduler.TellAfter(
            _settings.NoSpaceRetryInterval, Self, find with { IsRepeated = true });
    }

    private void CheckOrder(OpenedLog log, WriteTicket ticket)
    {
        if (ticket <= _queue.LastTicket)
            throw log.Errors.InvalidWrite($"ticket {ticket.Value} came after {_queue.LastTicket.Value}");
    }

    // All writes that were in the mailbox when the first one arrived share one sync.
    private void OnFlush(OpenedLog log)
    {
        _flush.Clear();
        if (TryFlush(log) is not { } noSpace)
        {
            Self.Tell(MarkIfIdle.Instance);
            SendDeletion(log);
            return;
        }

        log.Server.Tell(new LogOutOfSpace(log.Errors.OutOfSpace(noSpace)));
        Become(message => OutOfSpace(log, message));
        ScheduleRetry();
    }

    private void OnRetryFlush(OpenedLog log)
    {
        if (TryFlush(log) is not null)
        {
            ScheduleRetry();
            return;
        }

        log.Server.Tell(new LogHasSpace());
        Become(message => Writing(log, message));
        Self.Tell(MarkIfIdle.Instance);
        SendDeletion(log);
    }

    /// <returns>Null if everything is durable and acknowledged; otherwise the disk's temporary error.</returns>
    private DiskException? TryFlush(OpenedLog log)
    {
        var noSpace = TryWrite(log);
        if (noSpace is not null && TryFreeSpace(log)) noSpace = TryWrite(log);
        if (noSpace is not null) return noSpace;

        _lacksResources = false;

        // This comes last, because the server runs on this thread after this message, and must not wait for
        // other disk operations.
        log.Server.Tell(new LogWritten(_queue.LastTicket));
        return null;
    }

    private DiskException? TryWrite(OpenedLog log)
    {
        if (!ServerMetrics.ObservesSyncs) return TryOnDisk(() => _queue.WriteTo(log.SegmentedLog), log.Errors.NotWritten);

        var clock = Context.System.Scheduler;
        var began = clock.HighResMonotonicClock;
        var noSpace = TryOnDisk(() => _queue.WriteTo(log.SegmentedLog), log.Errors.NotWritten);
        if (noSpace is null) log.Metrics.Synced(clock.HighResMonotonicClock - began);
        return noSpace;
    }

    // Compaction frees space, so it must not wait behind writes that need space. It overtakes them.
    private bool TryFreeSpace(OpenedLog log)
    {
        var noSpace = TryOnDisk(() =>
        {
            _queue.CompactAhead(log.SegmentedLog);
            log.SegmentedLog.Sync();
        }, log.Errors.NotWritten);
        if (noSpace is not null || !log.SegmentedLog.HasObsoleteSegments) return false;

        while (noSpace is null && log.SegmentedLog.HasObsoleteSegments)
            noSpace = TryOnDisk(() => log.SegmentedLog.DeleteOldest(isSpaceNeeded: true), log.Errors.NotDeleted);
        return true;
    }

    // Deletes one segment at a time, after the messages that arrived meanwhile, so that no write waits for
    // all deletions.
    private void OnDeleteObsolete(OpenedLog log)
    {
        _deletion.Clear();
        if (!log.SegmentedLog.HasObsoleteSegments) return;
        if (TryOnDisk(() => log.SegmentedLog.DeleteOldest(isSpaceNeeded: false), log.Errors.NotDeleted) is { } refused)
        {
            // Every write triggers another attempt, but only the first failure is logged.
            if (!_hasLoggedDeletion)
                _log.Warning(
                    LogId.FileNotDeleted, "raft {0}: an old log segment could not be deleted: {1}. Retrying with the next "
                    + "writes. {2}", log.Name, refused.Message, refused.Advice);
            _hasLoggedDeletion = true;
            return;
        }

        _hasLoggedDeletion = false;
        SendDeletion(log);
    }

    private void SendDeletion(OpenedLog log)
    {
        if (log.SegmentedLog.HasObsoleteSegments) _deletion.Schedule(Self);
    }

    /// <returns>Null if the operation succeeded; otherwise the disk's temporary error.</returns>
    private DiskException? TryOnDisk(Action change, Func<DiskException, DiskException> broken)
    {
        _writing = true;
        DiskException? noSpace = null;
        try
        {
            change();
        }
        catch (DiskException e) when (e.IsTemporary)
        {
            noSpace = e;
        }
        catch (DiskException e)
        {
            throw broken(e);
        }

        _writing = false;
        return noSpace;
    }

    private void ScheduleRetry() =>
        _retry = Context.System.Scheduler.TellAfter(_settings.NoSpaceRetryInterval, Self, RetryFlush.Instance);

    private void OnMarkIfIdle(OpenedLog log)
    {
        if (_flush.IsScheduled) return;   // The next write includes the mark.
        TryOnDisk(log.SegmentedLog.WriteMark, log.Errors.NotWritten);
    }
}
