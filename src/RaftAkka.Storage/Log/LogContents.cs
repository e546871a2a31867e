using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Log;

/// <summary>The position of an entry's record.</summary>
internal readonly record struct EntryPosition(long Segment, int Offset);

/// <summary>
/// The state that a log's records add up to: term, vote, and the positions of the log's entries. It needs
/// four bytes of memory per entry after the base.
/// </summary>
internal sealed class LogContents
{
    private readonly List<SegmentEntries> _segments = [];
    private readonly List<EntryId> _terms = [];
    private readonly List<(LogIndex Index, ReadOnlyMemory<byte> Bytes)> _configurations = [];

    /// <summary>Creates the state before the first record of the first segment.</summary>
    /// <param name="base">The base in the segment's header.</param>
    /// <param name="last">
    /// The last entry before the segment. The segment that held it has been deleted.
    /// </param>
    public LogContents(EntryId @base, EntryId last) =>
        (Base, Last, DeletedThrough) = (@base, last, last.Index);

    /// <summary>The latest term and vote.</summary>
    public HardState HardState { get; private set; }

    /// <summary>
    /// The last entry that a snapshot replaced; <see cref="EntryId.Zero"/> if there is none.
    /// </summary>
    public EntryId Base { get; private set; }

    /// <summary>The last entry; <see cref="Base"/> if there are no entries after it.</summary>
    public EntryId Last { get; private set; }

    /// <summary>
    /// The last index of the log's entries that were in deleted segments. After all records are read, it must
    /// not exceed the base, because a snapshot must have replaced these entries.
    /// </summary>
    public LogIndex DeletedThrough { get; private set; }

    /// <summary>The first entry of each term after the base, in order.</summary>
    public IReadOnlyList<EntryId> Terms => _terms;

    /// <summary>The configurations from recovery, in the order of their entries.</summary>
    public IReadOnlyList<(LogIndex Index, ReadOnlyMemory<byte> Bytes)> Configurations => _configurations;

    /// <summary>
    /// The highest number of any <c>SkipRevisions</c> command that recovery has read; 0 if none.
    /// </summary>
    public long LastLoss { get; set; }

    /// <summary>
    /// The last digest that recovery has read. It stays valid even if its entry was overwritten.
    /// </summary>
    public LoggedDigest? LatestDigest { get; set; }

    /// <summary>The first segment with an entry of the log; null if there are no entries.</summary>
    public long? FirstSegment => _segments.Count > 0 ? _segments[0].Number : null;

    /// <summary>The entries of the log in each segment, in order, without segments that have none.</summary>
    public IEnumerable<(long Number, LogIndex First, LogIndex Last)> Segments =>
        _segments.Select(segment => (segment.Number, segment.First, segment.End.Previous));

    /// <summary>Why a term and vote cannot follow the current ones; null if they can.</summary>
    public string? Objection(HardState next)
    {
        if (next.Term < HardState.Term) return $"term {next.Term} cannot follow term {HardState.Term}";

        var votesAgain = next.Term == HardState.Term && HardState.Vote is not null
            && next.Vote != HardState.Vote;
        return votesAgain
            ? $"the vote of term {next.Term} was for {HardState.Vote} and cannot change"
            : null;
    }

    /// <summary>Why an entry cannot be appended or replace another one; null if it can.</summary>
    public string? Objection(EntryId entry)
    {
        if (entry.Index <= Base.Index)
            return $"entry {entry} cannot be in a log that starts after {Base}";
        if (entry.Index > Last.Index.Next)
            return $"entry {entry} cannot follow a log that ends with {Last}";

        var before = TermAt(entry.Index.Previous);
        return entry.Term < before ? $"entry {entry} cannot follow an entry of term {before}" : null;
    }

    /// <summary>
    /// Why the log cannot start after a base and end with <paramref name="last"/>; null if it can.
    /// </summary>
    public string? ObjectionToBase(EntryId @base, EntryId last)
    {
        if (@base.Index <= Base.Index || @base.Term < Base.Term)
            return $"the base {@base} cannot follow the base {Base}";
        if (last == @base) return null;   // No entries remain, so any base is possible.

        var holds = last == Last && @base.Index < Last.Index
            && (TermAt(@base.Index) is not { } term || term == @base.Term);   // Null if the entry is deleted.
        return holds ? null : $"a log that ends with {Last} cannot end with {last} after the base {@base}";
    }

    /// <summary>The term of an entry or of the base; null if it does not exist or is deleted.</summary>
    public Term? TermAt(LogIndex index)
    {
        if (index == Base.Index) return Base.Term;
        if (index == Last.Index) return Last.Term;
        if (index > Last.Index) return null;
        for (var i = _terms.Count - 1; i >= 0; i--)   // Almost always the last term.
            if (_terms[i].Index <= index) return _terms[i].Term;
        return null;
    }

    public void Set(HardState state) => HardState = state;

    /// <summary>Adds an entry. It replaces the entry with the same index and all after that.</summary>
    public void Add(EntryId entry, EntryPosition place)
    {
        if (entry.Index <= Last.Index) Truncate(entry.Index);
        if (_terms.Count == 0 || _terms[^1].Term < entry.Term) _terms.Add(entry);
        if (_segments.Count == 0 || _segments[^1].Number != place.Segment)
            _segments.Add(new SegmentEntries(place.Segment, entry.Index, []));

        _segments[^1].Offsets.Add(place.Offset);
        Last = entry;
    }

    /// <summary>Call if the entry that was just added is a configuration.</summary>
    public void AddConfiguration(byte[] bytes) => _configurations.Add((Last.Index, bytes));

    /// <summary>
    /// Moves the start of the log to after a base. If <paramref name="last"/> is the base itself, no entries
    /// remain; otherwise it is the last entry, and the entries after the base remain.
    /// </summary>
    public void Compact(EntryId @base, EntryId last)
    {
        (Base, Last) = (@base, last);
        _configurations.RemoveAll(known => known.Index <= @base.Index || known.Index > last.Index);
        if (last == @base)
        {
            _terms.Clear();
            _segments.Clear();
            DeletedThrough = LogIndex.Min(DeletedThrough, @base.Index);
            return;
        }

        var first = @base.Index.Next;
        while (_terms.Count > 1 && _terms[1].Index <= first) _terms.RemoveAt(0);
        if (_terms.Count > 0 && _terms[0].Index < first) _terms[0] = new EntryId(_terms[0].Term, first);

        while (_segments.Count > 0 && _segments[0].End <= first) _segments.RemoveAt(0);
        if (_segments.Count == 0 || _segments[0].First >= first) return;
        var (number, start, offsets) = _segments[0];
        _segments[0] = new SegmentEntries(number, first, offsets[(int)(first - start)..]);
    }

    /// <summary>The position of an existing entry.</summary>
    public EntryPosition Locate(LogIndex index)
    {
        var (low, high) = (0, _segments.Count - 1);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            if (_segments[middle].First <= index) low = middle;
            else high = middle - 1;
        }

        var segment = _segments[low];
        return new EntryPosition(segment.Number, segment.Offsets[(int)(index - segment.First)]);
    }

    private void Truncate(LogIndex from)
    {
        DeletedThrough = LogIndex.Min(DeletedThrough, from.Previous);
        _configurations.RemoveAll(known => known.Index >= from);
        while (_terms.Count > 0 && _terms[^1].Index >= from) _terms.RemoveAt(_terms.Count - 1);
        while (_segments.Count > 0 && _segments[^1].First >= from) _segments.RemoveAt(_segments.Count - 1);
        if (_segments.Count == 0) return;

        var (_, first, offsets) = _segments[^1];
        var kept = (int)Math.Min(offsets.Count, from - first);
        offsets.RemoveRange(kept, offsets.Count - kept);
    }

    private sealed record SegmentEntries(long Number, LogIndex First, List<int> Offsets)
    {
        /// <summary>The index after the last entry.</summary>
        public LogIndex End => First + Offsets.Count;
    }
}
