using RaftAkka.Memory;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Server.State;

/// <summary>
/// The newest entries of the log, up to a number of bytes; older ones are read from disk. Entries that are
/// not durable remain regardless of their size, because a hanging disk cannot return them, and another server
/// may need them to take over.
/// </summary>
internal sealed class EntryCache(MemoryShare memory)
{
    /// <summary>The memory of an entry beside its record: its object, an array's header, and its place in the ring.</summary>
    public const int EntryOverheadBytes = 128;

    private LogEntry[] _ring = new LogEntry[1024];
    private int _start;
    private int _count;
    private long _bytes;

    /// <summary>The first cached index; undefined if the cache is empty.</summary>
    private LogIndex First => _ring[_start].Index;

    /// <summary>
    /// Adds entries. The first one replaces a cached entry with the same index, and all entries after that.
    /// </summary>
    /// <param name="entries">The new entries.</param>
    /// <param name="durable">The last index before the new entries up to which the log is durable.</param>
    public void Append(LogSlice entries, LogIndex durable)
    {
        if (entries.IsEmpty) return;
        if (_count > 0 && entries.First.Index < First) Clear();
        while (_count > 0 && At(_count - 1).Index >= entries.First.Index) DropLast();

        foreach (var entry in entries)
        {
            if (_count == _ring.Length) Grow();
            _ring[(_start + _count++) & (_ring.Length - 1)] = entry;
            _bytes += MemoryOf(entry);
        }

        while (_bytes > memory.Planned && _count > 1 && First <= durable) DropFirst();
    }

    /// <summary>
    /// Returns entries from an index on, at least one and otherwise within the limits; null if the first one
    /// is not cached.
    /// </summary>
    public LogSlice? Read(LogIndex from, LogIndex through, int slicesBytesMax, int countMax = int.MaxValue)
    {
        if (_count == 0 || from < First || from > At(_count - 1).Index) return null;

        var offset = (int)(from - First);
        var limit = (int)Math.Min(Math.Min(_count - offset, through - from + 1), countMax);
        var count = 0;
        var bytes = 0;
        while (count < limit)
        {
            bytes += At(offset + count).Record.Length;
            if (count > 0 && bytes > slicesBytesMax) break;
            count++;
        }

        var entries = new LogEntry[count];
        for (var i = 0; i < count; i++) entries[i] = At(offset + i);
        return LogSlice.Of(entries);
    }

    /// <summary>Removes the entries up to an index.</summary>
    public void DropThrough(LogIndex index)
    {
        while (_count > 0 && First <= index) DropFirst();
    }

    public void Clear()
    {
        Array.Clear(_ring);
        (_start, _count, _bytes) = (0, 0, 0);
    }

    private static int MemoryOf(LogEntry entry) => entry.Record.Length + EntryOverheadBytes;

    private LogEntry At(int offset) => _ring[(_start + offset) & (_ring.Length - 1)];

    private void DropFirst()
    {
        _bytes -= MemoryOf(_ring[_start]);
        _ring[_start] = null!;
        _start = (_start + 1) & (_ring.Length - 1);
        _count--;
    }

    private void DropLast()
    {
        var last = (_start + --_count) & (_ring.Length - 1);
        _bytes -= MemoryOf(_ring[last]);
        _ring[last] = null!;
    }

    // The length remains a power of two, so that a bit mask finds a position in the ring.
    private void Grow()
    {
        var larger = new LogEntry[_ring.Length * 2];
        for (var i = 0; i < _count; i++) larger[i] = At(i);
        (_ring, _start) = (larger, 0);
    }
}
