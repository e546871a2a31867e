using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Log;

/// <summary>
/// The writes that are not durable yet: as records in their order, for the segments, and as the resulting log,
/// for readers.
/// </summary>
internal sealed class WriteQueue
{
    private readonly Queue<object> _records = [];   // HardState, LogEntry, EndDoubt, or a base's EntryId.
    private readonly List<LogEntry> _entries = [];
    private bool _isEmptied;   // A queued base removes all entries before those queued after it.

    /// <summary>The ticket of the last write.</summary>
    public WriteTicket LastTicket { get; private set; }

    /// <summary>The queued base after which the log will start; null if there is none.</summary>
    public EntryId? Base { get; private set; }

    /// <summary>The first index with a queued entry; null if no entries are queued.</summary>
    public LogIndex? FirstIndex => _entries.Count > 0 ? _entries[0].Index : null;

    /// <summary>The last index after the queued writes; null if they do not change it.</summary>
    public LogIndex? Last => _entries.Count > 0 ? _entries[^1].Index : _isEmptied ? Base?.Index : null;

    public void Add(WriteLog write)
    {
        // Term and vote come first: an entry of a new term must not be on the disk without the term.
        if (write.HardState is { } state) _records.Enqueue(state);
        foreach (var entry in write.Entries) _records.Enqueue(entry);

        if (!write.Entries.IsEmpty)
        {
            var replaced = FirstIndex is { } from ? (int)long.Max(0, write.Entries.First.Index - from) : 0;
            if (replaced < _entries.Count) _entries.RemoveRange(replaced, _entries.Count - replaced);
            _entries.AddRange(write.Entries);
        }

        LastTicket = write.Ticket;
    }

    public void Add(EndDoubt end) => _records.Enqueue(end);

    /// <param name="compact">The new base.</param>
    /// <param name="segmented">The log's contents, which precede the queued writes.</param>
    public void Add(CompactLog compact, LogContents segmented)
    {
        LastTicket = compact.Ticket;
        var @base = compact.Base;
        if (@base.Index <= (Base ?? segmented.Base).Index) return;

        _records.Enqueue(@base);
        if (@base.Index < (Last ?? segmented.Last.Index) && TermAt(@base.Index, segmented) == @base.Term)
        {
            if (FirstIndex is { } from) _entries.RemoveRange(0, (int)long.Max(0, @base.Index.Next - from));
        }
        else
        {
            _entries.Clear();
            _isEmptied = true;
        }

        Base = @base;
    }

    /// <summary>Adds queued entries to those that were read from the log.</summary>
    public void Read(LogIndex from, LogIndex to, int bytesMax, List<LogEntry> entries)
    {
        foreach (var entry in _entries.Skip((int)(from - _entries[0].Index)))
        {
            bytesMax -= entry.Record.Length;
            if (entry.Index > to || (bytesMax < 0 && entries.Count > 0)) return;
            entries.Add(entry);
        }
    }

    /// <summary>
    /// Makes all queued writes durable. After a "no space" error the next call continues where this one
    /// stopped.
    /// </summary>
    public void WriteTo(SegmentedLog segmented)
    {
        while (_records.TryPeek(out var next))
        {
            switch (next)
            {
                case LogEntry entry: segmented.Append(entry); break;
                case HardState state: segmented.Append(state); break;
                case EntryId @base: segmented.Compact(@base); break;
                case EndDoubt: segmented.EndDoubt(); break;
            }

            _records.Dequeue();
        }

        segmented.Sync();
        _entries.Clear();
        (Base, _isEmptied) = (null, false);
    }

    /// <summary>
    /// Passes a queued base to the log, not durable yet, before the writes that need the space that it
    /// will free. This is only possible if it does not change the result: the log must contain the base,
    /// and no earlier write may affect the entries up to it. The base also stays in the queue, where it has
    /// no further effect.
    /// </summary>
    public void CompactAhead(SegmentedLog segmented)
    {
        LogIndex? lowest = null;
        EntryId? ahead = null;
        foreach (var record in _records)
        {
            if (record is LogEntry entry) lowest = LogIndex.Min(lowest ?? entry.Index, entry.Index);
            if (record is not EntryId @base) continue;
            if (@base.Index >= lowest || segmented.Contents.TermAt(@base.Index) != @base.Term) break;
            ahead = @base;
        }

        // The reserve has room for one base, and is kept for a base that frees space.
        if (ahead is { } first && segmented.FreesSegment(first)) segmented.Compact(first);
    }

    private Term? TermAt(LogIndex index, LogContents segmented) =>
        FirstIndex is { } from && index >= from ? _entries[(int)(index - from)].Term : segmented.TermAt(index);
}
