namespace RaftAkka.Persistence.Formats;

/// <summary>The offsets that a restore or a forced recovery has lost. Both bounds are exclusive.</summary>
/// <param name="Survived">The journal's last offset after the loss.</param>
/// <param name="Resumed">The offset before the next event. The positions of ids continue there, too.</param>
/// <param name="SurvivedId">The position of the last id that survived.</param>
internal readonly record struct Gap(long Survived, long Resumed, long SurvivedId = long.MaxValue)
{
    public string Explanation =>
        $"The journal was restored or recovered, and has lost its events after offset {Survived}, or given "
        + "them new offsets. This reader had got further, so it stops. Undo what it took from them and "
        + $"continue after offset {Survived}, or let it start from the beginning";
}

/// <summary>The end of a journal, its gaps in ascending order, and the offset of an id's erase.</summary>
internal sealed record Gaps(long LastOffset, long LastId, IReadOnlyList<Gap> All, long ErasedAt = 0)
{
    /// <summary>No offset reaches this one, so JSON numbers and doubles hold them exactly.</summary>
    public const long Limit = 1L << 53;

    /// <summary>The highest offset that a clock or an import may set. The rest is for later gaps.</summary>
    public const long OffsetMax = Limit - (1L << 48);

    public static Gaps Read(long lastOffset, long lastId, Unpacker fields)
    {
        var all = new List<Gap>();
        while (fields.HasMore) all.Add(new Gap(fields.Number(), fields.Number(), fields.Number()));
        return new Gaps(lastOffset, lastId, all);
    }

    public Packer WriteAll(Packer fields) => All.Aggregate(
        fields, (to, gap) => to.Number(gap.Survived).Number(gap.Resumed).Number(gap.SurvivedId));

    /// <summary>
    /// Returns the last gap if a reader's position is beyond the journal's end. Such a position was lost too,
    /// perhaps after an earlier restore whose clock was ahead.
    /// </summary>
    public Gap? Behind(long position, long end) =>
        position > end && position < Limit && All is [.., var last] ? last : null;

    /// <summary>Whether the journal was restored or recovered since it had this last offset.</summary>
    public bool HasLossSince(long offset) =>
        All is [.., var last] && (offset < last.Resumed || offset > LastOffset);

    /// <summary>The gap that strictly contains a position of a source; null if there is none.</summary>
    public Gap? Around(long position, Source source)
    {
        foreach (var gap in All)
            if (position > (source == Source.Ids ? gap.SurvivedId : gap.Survived) && position < gap.Resumed)
                return gap;
        return null;
    }

    /// <summary>The gap in which a position that a reader has seen was lost; null if there is none.</summary>
    public Gap? ThatTook(long position, Source source) =>
        Around(position, source) ?? Behind(position, source == Source.Ids ? LastId : LastOffset);
}
