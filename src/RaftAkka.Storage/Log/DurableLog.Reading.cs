using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Telemetry;

namespace RaftAkka.Log;

/// <summary>Reading entries back from the disk and from the write queue.</summary>
internal sealed partial class DurableLog
{
    // A segment that is missing or unreadable for fewer attempts is not given up.
    private const int ReadFailuresMax = 10;

    private void OnReadLog(OpenedLog log, ReadLog read)
    {
        var entries = new List<LogEntry>();
        try
        {
            ReadInto(entries, log, read);
            Sender.Tell(new LogRead(read.From, LogSlice.Of([.. entries]), read.Token));
        }
        catch (DiskException e) when (e.Failure == DiskFailure.OutOfResources)
        {
            // The entries are on the disk. Retry when a file can be opened again.
            WarnOfResources(log.Name, e);
            Context.System.Scheduler.TellAfter(_settings.NoSpaceRetryInterval, Self, read, Sender);
        }
        catch (Exception e) when (e is DiskException or UnusableLogException { IsDamage: true }
            && read.From + entries.Count <= read.Replaceable)
        {
            OnNotRead(log, read, read.From + entries.Count, e);
        }
    }

    // The read is repeated until it succeeds, or the log starts after its entries.
    private void OnNotRead(OpenedLog log, ReadLog read, LogIndex entry, Exception cause)
    {
        var segment = log.SegmentedLog.Contents.Locate(entry).Segment;
        if (cause is UnusableLogException || read.Failures >= ReadFailuresMax)
            Self.Tell(new FindSegment(segment, ReadFailure.Of(cause), Drops: true) { IsFromRead = true });
        else if (read.Failures == 0)
            _log.Warning(
                LogId.FileNotOpened, "raft {0}: entry {1} cannot be read at the moment: {2}. The server "
                + "retries, and replaces the entry by a snapshot if the error remains. Check the disk.",
                log.Name, entry, cause.GetBaseException().Message);

        Context.System.Scheduler.TellAfter(
            _settings.NoSpaceRetryInterval, Self, read with { Failures = read.Failures + 1 }, Sender);
    }

    private void ReadInto(List<LogEntry> entries, OpenedLog log, ReadLog read)
    {
        var to = LogIndex.Min(read.To, LastIndex(log));
        if (read.From > (_queue.Base ?? log.SegmentedLog.Contents.Base).Index && read.From <= to)
        {
            // Queued entries replace the log's entries from the first queued index on.
            var waitsFrom = _queue.FirstIndex ?? to.Next;
            var bytes = read.From < waitsFrom
                ? OnDisk(log, () => log.SegmentedLog.Read(
                    read.From, LogIndex.Min(to, waitsFrom.Previous), read.BytesMax, entries))
                : 0;
            var next = read.From + entries.Count;
            if (next >= waitsFrom && next <= to) _queue.Read(next, to, read.BytesMax - bytes, entries);
        }
    }

    private LogIndex LastIndex(OpenedLog log) => _queue.Last ?? log.SegmentedLog.Contents.Last.Index;

    private static T OnDisk<T>(OpenedLog log, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (DiskException e) when (e.Failure != DiskFailure.OutOfResources)
        {
            throw log.Errors.NotRead(e);
        }
    }
}
