using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Log;

/// <summary>Reading entries back from the disk and from the write queue.</summary>
internal sealed partial class DurableLog
{
    private void OnReadLog(OpenedLog log, ReadLog read)
    {
        try
        {
            Sender.Tell(new LogRead(read.From, LogSlice.Of([.. Entries(log, read)]), read.Token));
        }
        catch (DiskException e) when (e.Failure == DiskFailure.OutOfResources)
        {
            // The entries are on the disk. Retry when a file can be opened again.
            WarnOfResources(log.Name, e);
            Context.System.Scheduler.TellAfter(_settings.NoSpaceRetryInterval, Self, read, Sender);
        }
    }

    private List<LogEntry> Entries(OpenedLog log, ReadLog read)
    {
        var entries = new List<LogEntry>();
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

        return entries;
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
