using RaftAkka.Memory;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Rules;

namespace RaftAkka.Server.State;

/// <summary>The server's view of its log: the terms of all entries, and a cache of the newest entries.</summary>
internal sealed class ServerLog(LogTerms terms, MemoryShare cacheMemory)
{
    private readonly EntryCache _cache = new(cacheMemory);

    public LogTerms Terms { get; } = terms;

    public EntryId Last => Terms.Last;

    /// <summary>The last entry that a snapshot replaced.</summary>
    public EntryId Base => Terms.Base;

    /// <summary>Caches entries that are already in the log.</summary>
    public void Remember(LogSlice tail) => _cache.Append(tail, Last.Index);

    /// <summary>
    /// Appends entries. The first one replaces an existing entry with the same index, and all entries after
    /// that.
    /// </summary>
    /// <param name="entries">The new entries.</param>
    /// <param name="durable">The last index before the new entries up to which the log is durable.</param>
    public void Append(LogSlice entries, LogIndex durable)
    {
        Terms.Append(entries);
        _cache.Append(entries, durable);
    }

    /// <summary>Removes the entries up to a new base: see <see cref="LogTerms.CompactTo"/>.</summary>
    public void CompactTo(EntryId @base)
    {
        Terms.CompactTo(@base);
        if (Last == Base) _cache.Clear();
        else _cache.DropThrough(Base.Index);
    }

    /// <summary>The id of the entry at an index, which must be in the log or be the base.</summary>
    public EntryId IdAt(LogIndex index) => new(
        Terms.TermAt(index) ?? throw new ArgumentOutOfRangeException(
            nameof(index), $"no entry at {index}; the log starts after {Base} and ends with {Last}"),
        index);

    /// <summary>Returns cached entries, at least one; null if they must be read from disk.</summary>
    public LogSlice? TryRead(LogIndex from, LogIndex through, int bytesMax, int countMax = int.MaxValue) =>
        _cache.Read(from, through, bytesMax, countMax);
}
