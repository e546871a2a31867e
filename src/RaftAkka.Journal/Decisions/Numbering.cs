using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Decisions;

/// <summary>Numbers that an aggregate skips, because erased or lost events may have had them.</summary>
/// <param name="After">The number just before the skipped range.</param>
/// <param name="Through">The last skipped number.</param>
internal readonly record struct SkippedNumbers(long After, long Through)
{
    public bool Contains(long number) => number > After && number <= Through;
}

/// <summary>
/// How an aggregate numbers its events, so that a version never means two states. The next event's number
/// exceeds three values: the last event's number, the last number before an erase, and the offset at which
/// the journal resumed after its last data loss (a restore or a forced recovery).
/// </summary>
/// <remarks>
/// Each event takes an offset, so no number that follows this rule exceeds its event's offset. After a loss,
/// the journal resumes above all lost offsets, and so above all lost numbers of every id. That also keeps
/// versions below 2^53.
/// </remarks>
/// <param name="Erases">How often the id was erased.</param>
/// <param name="Skipped">In ascending order. The last range may come after the last event.</param>
internal sealed record Numbering(long Erases, IReadOnlyList<SkippedNumbers> Skipped)
{
    /// <summary>
    /// The numbering of an id without an erase or a loss, and of every id before feature level 7.
    /// </summary>
    public static readonly Numbering Plain = new(Erases: 0, []);

    /// <summary>A new event's number must exceed both this number and the last event's.</summary>
    public long Floor => Skipped is [.., var last] ? last.Through : 0;

    /// <summary>The <see cref="Floor"/> as a write checks it, which needs no scan.</summary>
    public static long FloorOf(EraseMark mark, Gaps gaps) =>
        Math.Max(mark.SequenceNr, gaps.All is [.., var last] ? last.Resumed : 0);

    /// <summary>
    /// Derives the skipped numbers from the id's index, so that a loss does not have to update every id.
    /// </summary>
    public static Numbering Read(IStateReader view, IdRecord? id, EraseMark mark, Gaps gaps)
    {
        if (FloorOf(mark, gaps) == 0) return mark.Erases == 0 ? Plain : new(mark.Erases, []);

        var (skipped, previous) = (new List<SkippedNumbers>(), 0L);
        foreach (var floor in gaps.All.Select(gap => gap.Resumed).Append(mark.SequenceNr).Order())
        {
            var after = Math.Max(previous, id?.ReadHighest(view, to: floor) ?? 0);
            if (after < floor) skipped.Add(new(after, floor));
            previous = floor;
        }

        return new(mark.Erases, skipped);
    }

    public bool Skips(long number) => Skipped.Any(range => range.Contains(number));

    /// <summary>How many events have a sequence number up to and including this one.</summary>
    public long CountTo(long number)
    {
        var count = number;
        for (var at = 0; at < Skipped.Count; at++)
            count -= Math.Clamp(number, Skipped[at].After, Skipped[at].Through) - Skipped[at].After;
        return count;
    }

    /// <summary>The sequence number of the nth event.</summary>
    public long NumberOf(long count) => Skipped.Aggregate(
        count, (number, range) => number > range.After ? number + (range.Through - range.After) : number);
}
