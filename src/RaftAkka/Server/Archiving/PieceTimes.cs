using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Divides entries into pieces, and dates those. The list and the status know only names, and a wrong clock
/// may have dated entries but no piece. So where the <see cref="ClockTrail"/> steps back, one piece ends
/// before the step and one after it, each with the time of its own entries.
/// </summary>
internal sealed class PieceTimes
{
    private ClockTrail _trail;
    private DateTimeOffset _named;   // The latest time in a name since the last dated entry.
    private DateTimeOffset _namedAtEnd;   // The same since the last entry of any kind.
    private DateTimeOffset _last;
    private Term _term;

    /// <param name="term">The term of the entry with which the history ends.</param>
    /// <param name="time">The time of its last piece, or of its beginning.</param>
    /// <param name="entries">The entries of that piece.</param>
    public PieceTimes(Term term, DateTimeOffset time, IReadOnlyList<LogEntry> entries) =>
        OnStored(term, time, entries);

    /// <summary>
    /// Whether a piece with a time needs a new entry. Only their times order the pieces of an idle log, so
    /// without one, a clock that has gone back would seem to have come first.
    /// </summary>
    public bool NeedsEntry(DateTimeOffset time) => _namedAtEnd - time > ClockReadings.Tolerance;

    /// <summary>The next piece for some entries. Ask again for those that it leaves.</summary>
    /// <param name="entries">The entries after the last piece.</param>
    /// <param name="confirmed">They include all writes before this time; null if that is unknown.</param>
    public (int Count, DateTimeOffset Time) Next(IReadOnlyList<LogEntry> entries, DateTimeOffset? confirmed)
    {
        var (trail, named) = (_trail, _named);
        for (var i = 0; i < entries.Count; i++)
        {
            if (entries[i].Time is not { } time) continue;
            if (trail.StepsBackAtEntry(time))
                return Before(trail.Latest) > named ? (i, Before(trail.Latest)) : (i + 1, Before(time));

            (trail, named) = (trail.AfterEntry(time), DateTimeOffset.MinValue);
        }

        if (confirmed is not { } now) return (entries.Count, TimeOfPart(entries));

        var hidesStep = trail.StepsBackAtPiece(now) && Before(trail.Latest) > named;
        return (entries.Count, hidesStep ? Before(trail.Latest) : now);
    }

    /// <summary>Call with each piece, and with the entries that it has added.</summary>
    public void OnStored(Term term, DateTimeOffset time, IReadOnlyList<LogEntry> entries)
    {
        foreach (var created in entries.Select(entry => entry.Time).OfType<DateTimeOffset>())
            (_trail, _named) = (_trail.AfterEntry(created), DateTimeOffset.MinValue);

        if (time > _named) _named = time;
        if (entries.Count > 0 || time > _namedAtEnd) _namedAtEnd = time;
        (_trail, _last, _term) = (_trail.AfterPiece(time), time, term);
    }

    // Later writes were acknowledged after an entry was created, perhaps in the same millisecond.
    private static DateTimeOffset Before(DateTimeOffset created) => created.AddMilliseconds(-1);

    private DateTimeOffset TimeOfPart(IReadOnlyList<LogEntry> entries)
    {
        if (entries.LastOrDefault(entry => entry.Time is not null) is not { Time: { } created } last)
            return _last;

        // Only the times of one leader can be compared.
        return last.Id.Term == _term && created <= _last ? _last : Before(created);
    }
}
