using System.Diagnostics.CodeAnalysis;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Protocol.Rules;

/// <summary>
/// The term of each entry in a log. Only the first entry of each term is stored, a few numbers for a log of
/// millions of entries, so that Log Matching (§5.3) needs no disk access. A snapshot replaces the entries up
/// to a base (§7), after which only the base's term is known.
/// </summary>
internal sealed class LogTerms
{
    /// <summary>The most terms in <see cref="Outline"/>.</summary>
    internal const int OutlineMax = 16;

    private readonly List<EntryId> _runs;

    // The outline up to the base. It is not persisted, so after a restart or a snapshot installation it has
    // only the base.
    private EntryId[] _compacted;

    /// <summary>The terms of an empty log.</summary>
    public LogTerms() : this([], EntryId.Zero)
    {
    }

    /// <summary>The terms of a recovered log that starts with entry 1.</summary>
    /// <param name="runs">The first entry of each term, in order.</param>
    /// <param name="last">The last entry.</param>
    public LogTerms(IEnumerable<EntryId> runs, EntryId last) : this(EntryId.Zero, runs, last)
    {
    }

    /// <summary>The terms of a recovered log.</summary>
    /// <param name="base">The last entry that a snapshot replaced.</param>
    /// <param name="runs">The first entry of each term after the base, in order.</param>
    /// <param name="last">The last entry; the base if there are no entries after it.</param>
    public LogTerms(EntryId @base, IEnumerable<EntryId> runs, EntryId last) =>
        (Base, _runs, Last, _compacted) = (@base, [.. runs], last, [@base]);

    /// <summary>
    /// The last entry that a snapshot replaced. The log's entries start after it. <see cref="EntryId.Zero"/>
    /// if the log starts with entry 1.
    /// </summary>
    public EntryId Base { get; private set; }

    /// <summary>The last entry; <see cref="Base"/> if there are no entries after it.</summary>
    public EntryId Last { get; private set; }

    /// <summary>
    /// The earliest known entry of each of the latest terms, including terms before the base. From the first
    /// listed entry on, every log entry has the term of the nearest listed entry at or before it.
    /// </summary>
    /// <remarks>
    /// The terms before the base are forgotten at a restart, and when a snapshot is installed. A follower
    /// cannot notice that a leader contradicts its committed entries if the outline does not reach them.
    /// </remarks>
    internal EntryId[] Outline() => OutlineThrough(Last.Index);

    /// <summary>The term of the entry or base at an index; null if there is none.</summary>
    public Term? TermAt(LogIndex index)
    {
        if (index == Base.Index) return Base.Term;
        return TryFindRun(index, out var run) ? _runs[run].Term : null;
    }

    /// <summary>Whether the log contains this entry. This includes the base, but no entry before it.</summary>
    public bool Holds(EntryId id) => TermAt(id.Index) == id.Term;

    /// <summary>The first entry after the base with the same term as the entry at an index.</summary>
    public EntryId RunAt(LogIndex index) =>
        TryFindRun(index, out var run)
            ? _runs[run]
            : throw new ArgumentOutOfRangeException(
                nameof(index), $"no entry at {index}; the log starts after {Base} and ends with {Last}");

    /// <summary>
    /// The last entry whose term is at most <paramref name="term"/>, including the base; <see
    /// cref="EntryId.Zero"/> if there is none.
    /// </summary>
    public EntryId LastOfTermAtMost(Term term)
    {
        for (var run = _runs.Count - 1; run >= 0; run--)
            if (_runs[run].Term <= term)
                return run == _runs.Count - 1 ? Last : new EntryId(_runs[run].Term, _runs[run + 1].Index.Previous);
        return Base.Term <= term ? Base : EntryId.Zero;
    }

    /// <summary>
    /// Removes the entries up to a new base, which a snapshot replaces. If the log contains the base, the
    /// entries after it remain; otherwise all are removed. Has no effect if the log already starts there or
    /// later.
    /// </summary>
    public void CompactTo(EntryId @base)
    {
        if (@base.Index <= Base.Index) return;

        _compacted = Holds(@base) ? OutlineThrough(@base.Index) : [@base];
        if (Last.Index <= @base.Index || !Holds(@base))
        {
            _runs.Clear();
            Last = @base;
        }
        else
        {
            TryFindRun(@base.Index.Next, out var run);
            _runs.RemoveRange(0, run);
            _runs[0] = new EntryId(_runs[0].Term, LogIndex.Max(_runs[0].Index, @base.Index.Next));
        }

        Base = @base;
    }

    /// <summary>
    /// Appends entries. The first one replaces an existing entry with the same index, and all entries after
    /// that.
    /// </summary>
    /// <exception cref="ArgumentException">There would be a gap, or an entry at or before the base.</exception>
    public void Append(LogSlice entries)
    {
        ArgumentNullException.ThrowIfNull(entries);
        if (entries.IsEmpty) return;
        if (entries.First.Index > Last.Index.Next)
            throw new ArgumentException($"a gap between {Last} and {entries}", nameof(entries));
        if (entries.First.Index <= Base.Index)
            throw new ArgumentException($"{entries} starts before the log, which starts after {Base}", nameof(entries));

        while (_runs.Count > 0 && _runs[^1].Index >= entries.First.Index) _runs.RemoveAt(_runs.Count - 1);
        foreach (var entry in entries)
            if (_runs.Count == 0 || _runs[^1].Term != entry.Term) _runs.Add(entry.Id);
        Last = entries.Last.Id;
    }

    private EntryId[] OutlineThrough(LogIndex last) =>
    [
        .. _compacted.Concat(_runs).Where(first => first.Index > LogIndex.Zero && first.Index <= last)
            .DistinctBy(first => first.Term).TakeLast(OutlineMax),
    ];

    private bool TryFindRun(LogIndex index, [NotNullWhen(true)] out int run)
    {
        run = -1;
        if (index > Last.Index || _runs.Count == 0 || index < _runs[0].Index) return false;

        // Nearly all calls concern the newest terms.
        run = _runs.Count - 1;
        while (_runs[run].Index > index) run--;
        return true;
    }
}
