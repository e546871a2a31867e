using System.Security.Cryptography;
using RaftAkka.Client;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Moving;

/// <summary>The destination of a <see cref="JournalCopy"/>.</summary>
internal interface IRawTarget
{
    /// <summary>The target's current records, with the events first, in offset order.</summary>
    IEnumerable<RawRecord> Read();

    /// <summary>The record as <see cref="Read"/> will return it. Throws if it cannot be kept.</summary>
    RawRecord? Admit(RawRecord record) => record;

    /// <summary>Stores records, which no application sees before <see cref="Commit"/>.</summary>
    void Write(IEnumerable<RawRecord> records);

    void Commit();
}

/// <summary>
/// Copies by comparing source and target three times. The first pass finds what cannot be copied, and the
/// second writes what the target lacks. The third must find no difference, which also shows that the source
/// has not changed. So a copy needs no progress marker to continue.
/// </summary>
/// <param name="source">The records, with the events first. Each enumeration reads them again.</param>
/// <param name="target">The destination.</param>
/// <param name="token">Interrupts the copy.</param>
internal sealed class JournalCopy(IEnumerable<RawRecord> source, IRawTarget target, CancellationToken token)
{
    private long _ids;
    private long _events;
    private long _snapshots;

    /// <summary>Gives a copy its own thread, because it blocks for a long time.</summary>
    public static Task<T> Start<T>(Func<T> copy) =>
        Task.Factory.StartNew(copy, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <returns>The numbers of written events, of the source's ids, and of written snapshots.</returns>
    /// <exception cref="InvalidOperationException">The copy cannot be exact.</exception>
    public (long Events, long Ids, long Snapshots) Run()
    {
        var outcome = "Nothing was copied.";
        try
        {
            // This pass only checks. The source may still change before the next one.
            _ = Missing(Foreign).LongCount();

            outcome = "The copy is unfinished, so no application can use what it has written.";
            target.Write(Counted(Missing(Changed)));
            if (Missing(Changed).FirstOrDefault() is { } missing) throw Changed($"{missing}");
        }
        catch (Exception e) when (e is InvalidDataException or ArgumentException)
        {
            throw new InvalidOperationException($"{e.Message} {outcome}", e);
        }
        catch (CommandNotAppliedException e)
        {
            throw new CommandNotAppliedException($"{e.Message} {outcome} Run it again to continue.", e);
        }

        target.Commit();
        return (_events, _ids, _snapshots);
    }

    private static InvalidDataException Foreign(string record) => new(
        $"The target has data that is not from the source as it is now; they differ in {record}. Copy into "
        + "an empty target, while no application uses either.");

    private static InvalidDataException Changed(string record) => new(
        $"After a second reading, the source differs from the copy in {record}. Stop all applications that "
        + "use either, and run the copy again. If it stops at the same record, check that a file has no "
        + "contradiction there, and that a table can hold it.");

    // Splits a record for comparison. A counter in the target may lag behind the source's; all other records
    // must have equal hashes.
    private static (long Counter, Guid Hash) Summarize(RawRecord record) => record switch
    {
        RawId id => (id.HighestSequenceNr, default),
        RawLastOffset last => (last.Offset, default),
        _ => (0, new Guid(SHA256.HashData(record.ToJson()).AsSpan(0, 16))),
    };

    private IEnumerable<RawRecord> Counted(IEnumerable<RawRecord> records)
    {
        foreach (var record in records)
        {
            if (record is RawEvent) _events++;
            if (record is RawSnapshot) _snapshots++;
            yield return record;
        }
    }

    // The target is read to its end before the first record is returned, so the caller may write to it.
    private IEnumerable<RawRecord> Missing(Func<string, Exception> differs)
    {
        using var stored = target.Read().GetEnumerator();
        var others = new Dictionary<string, (long Counter, Guid Hash)>(StringComparer.Ordinal);
        var (hasMore, lastOffset) = (stored.MoveNext(), 0L);
        foreach (var record in Admitted())
        {
            if (hasMore && stored.Current is RawEvent old)
            {
                if (!old.ToJson().AsSpan().SequenceEqual(record.ToJson())) throw differs($"{old}");

                hasMore = stored.MoveNext();
                continue;
            }

            for (; hasMore; hasMore = stored.MoveNext(), token.ThrowIfCancellationRequested())
            {
                others[$"{stored.Current}"] = Summarize(stored.Current);
                if (stored.Current is RawLastOffset last) lastOffset = last.Offset;
            }

            if (record is RawEvent next && next.Offset <= lastOffset) throw differs($"{next}");
            if (record is not RawEvent && others.Remove($"{record}", out var has))
            {
                var wanted = Summarize(record);
                if (has.Hash != wanted.Hash || has.Counter > wanted.Counter) throw differs($"{record}");
                if (has == wanted) continue;
            }

            yield return record;
        }

        if (others.Count > 0) throw differs(others.Keys.First());
    }

    private IEnumerable<RawRecord> Admitted()
    {
        // Tracks the sequence numbers of each id's events. A later RawId record must cover the highest one.
        var demands = new Dictionary<string, List<(long After, long To)>>(StringComparer.Ordinal);
        var others = new HashSet<string>(StringComparer.Ordinal);
        (var offset, var resumed, var lastOffset, _ids) = (0L, 0L, -1L, 0);
        foreach (var record in source)
        {
            token.ThrowIfCancellationRequested();
            var isValid = record switch
            {
                RawEvent next => next.Offset > offset && (offset = next.Offset) <= Gaps.OffsetMax
                    && next.SequenceNr > 0
                    && next.Tags.All(tag => tag is not null),
                RawLastOffset last => lastOffset < 0 && (lastOffset = last.Offset) <= Gaps.OffsetMax,
                RawAggregate aggregate => aggregate.Keys.All(key => key is not null),
                RawErasedKeys hashes => hashes.Keys.All(key => key is not null),
                RawCatalogEntry entry => entry is { Revision: >= 0, Offset: >= 0 },
                RawErase erase => erase.Offset > 0 && erase.Offset <= lastOffset,
                RawGap gap => gap.Survived >= resumed && (resumed = gap.Resumed) > gap.Survived,
                _ => record is RawId { HighestSequenceNr: > 0 } or RawSnapshot { SequenceNr: >= 0 }
                    or RawReminder or RawProjection or RawView or RawPauses,
            };
            if (!isValid)
                throw new InvalidDataException(
                    $"In the source, {record} is invalid: offsets must rise from 1 and end by 2^53 - 2^48, "
                    + "sequence numbers be positive, and tags be texts. Correct it there.");

            if (!(record is RawEvent stored ? TryTake(demands, stored) : others.Add($"{record}")))
                throw new InvalidDataException($"In the source, {record} occurs twice. Correct it there.");
            if (record is RawId id)
            {
                _ids++;
                if (demands.GetValueOrDefault(id.PersistenceId)?[^1].After <= id.HighestSequenceNr)
                    demands.Remove(id.PersistenceId);
            }

            if (target.Admit(record) is { } admitted) yield return admitted;
        }

        if (lastOffset < Math.Max(offset, resumed))
            throw new InvalidDataException("The source's last offset is missing or too low. Correct it.");
        if (demands.Count > 0)
            throw new InvalidDataException(
                $"The source has events of \"{demands.Keys.First()}\" above its highest sequence number. If "
                + "an erase was interrupted, finish it with 'raftakka-journal purge'; else correct it.");
    }

    // Marks the event's sequence number as used; false if it already was. Each id keeps the ranges of its
    // unused numbers, because its events may come in any order.
    private static bool TryTake(Dictionary<string, List<(long After, long To)>> ids, RawEvent next)
    {
        var free = ids.GetValueOrDefault(next.PersistenceId) ?? [(0, long.MaxValue)];
        var number = next.SequenceNr;
        var at = free.FindLastIndex(range => range.After < number);
        if (at < 0 || number > free[at].To) return false;

        if (free[at].After < number - 1) free.Insert(at, (free[at++].After, number - 1));
        (free[at], ids[next.PersistenceId]) = ((number, free[at].To), free);
        return true;
    }
}
