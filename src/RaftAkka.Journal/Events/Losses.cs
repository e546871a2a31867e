using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Events;

/// <summary>
/// Leaves a gap in the offsets after a restore or a forced recovery, and rejects writers that have seen lost
/// events.
/// </summary>
internal sealed class Losses(
    IStateWriter state, Counters counters, IdTable ids, EventCommands events,
    Action<KnownId, long> onRenumbered)
{
    // A time in 2005. A clock that shows an earlier time was never set, and its value may be a lost offset.
    private const long ClockMin = 1L << 50;

    /// <param name="now">The leader's time, in microseconds since 1970.</param>
    /// <param name="committed">
    /// The last offset that was certainly committed. Another leader may have assigned the later offsets to
    /// other events, so the events that have those offsets here move past the gap.
    /// </param>
    /// <param name="othersAfter">
    /// Returns, in ascending order, the offsets after a given one of other items that must keep their order
    /// among the events.
    /// </param>
    /// <returns>The gap, and the former offsets of the events and items that have moved.</returns>
    public (Gap Gap, List<long> Moved) AddGap(
        long now, long committed, Func<long, IEnumerable<long>> othersAfter)
    {
        // Resume at the current time: a journal stores less than one event per microsecond, so the time is
        // above all lost offsets, and differs for each restore. If the journal is ahead of the clock, skip a
        // fraction of the remaining offsets instead (so they never run out), plus a hash of the time.
        var last = Math.Max(counters.LastOffset, Math.Max(counters.LastId, counters.LastUpload));
        var step = Math.Max((Gaps.Limit - last) >> 12, 1);
        var hash = unchecked((ulong)(now ^ last) * 0x9E3779B97F4A7C15);
        var resumed = now > Math.Max(last, ClockMin) && now <= Gaps.OffsetMax
            ? now
            : last + step + (long)((hash ^ (hash >> 32)) % (ulong)step);
        var start = counters.Gaps.All is [.., var earlier] ? earlier.Resumed : 0;
        var gap = new Gap(Math.Clamp(committed, start, counters.LastOffset), resumed, counters.LastId);
        counters.AddGap(gap);
        counters.LastId = counters.LastUpload = resumed;

        var (moved, others) = (new List<long>(), new Queue<long>(othersAfter(gap.Survived)));
        using var doubtful = state.Scan(
            new Keys(stackalloc byte[Keys.ShortBytes]).Offset(gap.Survived + 1),
            new Keys(stackalloc byte[Keys.ShortBytes]).Offset(resumed + 1));
        while (doubtful.MoveNext())
        {
            MoveOthersBefore(Keys.Position(doubtful.Key));
            var next = EventFields.OfRecord(doubtful.Value, out var name);
            if (events.Move(name, next, Keys.Position(doubtful.Key), gap) is not { } id) continue;

            if (events.BelongsToAggregate(id)) onRenumbered(id, next.SequenceNr);
            KeepHighest(id, gap, next.SequenceNr - 1);
            moved.Add(Keys.Position(doubtful.Key));
        }

        MoveOthersBefore(long.MaxValue);
        return (gap, moved);

        void MoveOthersBefore(long offset)
        {
            for (; others.TryPeek(out var other) && other < offset; counters.LastOffset++)
                moved.Add(others.Dequeue());
        }
    }

    /// <summary>Call before each command of an actor.</summary>
    /// <returns>Null if the command may be applied.</returns>
    public JournalRefusal? Check(ActorCommand command)
    {
        if (counters.Gaps.All is not [.., var last]) return null;

        var id = ids.Find(command.Id.Span);
        if (command.KnownOffset is { } known && counters.Gaps.HasLossSince(known))
        {
            var first = counters.Gaps.All.FirstOrDefault(gap => gap.Resumed > known, last);
            return new HistoryLost(HighestAt(first, id), counters.LastOffset);
        }

        if (command is not WriteEvents write) return null;

        // Catches lost events for clients of 0.2.0, and for actors whose snapshots are in other stores.
        if (ids.Lacks(write.Id.Span, write.Known)) return new WriterConflict(id?.Highest ?? 0);

        if (id is not null) BeforeWrite(id);
        return null;
    }

    /// <summary>Call before an id gets new events.</summary>
    public void BeforeWrite(KnownId id)
    {
        if (counters.Gaps.All is [.., var last]) KeepHighest(id, last, id.Highest);
    }

    // An id's first write after a data loss records its highest surviving sequence number, so that handling
    // the loss does not have to visit every id.
    private void KeepHighest(KnownId id, Gap gap, long highest)
    {
        if (id.Record.Number > gap.Resumed || id.KeptAt == gap.Resumed) return;

        var key = new Keys(stackalloc byte[Keys.ShortBytes]).Survivor(id.Record.Number, gap.Resumed);
        using var value = new Packer();
        if (state.Find(key) is null) state.Put(key, value.Number(highest).Written);
        id.KeptAt = gap.Resumed;
    }

    private long HighestAt(Gap gap, KnownId? id)
    {
        if (id is null || id.Record.Number > gap.Resumed) return 0;

        using var kept = state.Scan(
            new Keys(stackalloc byte[Keys.ShortBytes]).Survivor(id.Record.Number, gap.Resumed),
            new Keys(stackalloc byte[Keys.ShortBytes]).Survivor(id.Record.Number, long.MaxValue));
        return kept.MoveNext() ? new Unpacker(kept.Value).Number() : id.Highest;
    }
}
