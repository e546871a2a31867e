using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Projections;

/// <summary>The slices from <c>First</c> to <c>End</c>, exclusive. Each persistence id is in one
/// slice.</summary>
internal readonly record struct Slices(int First, int End)
{
    public const int Count = 1024;

    public static readonly Slices All = new(0, Count);

    /// <summary>FNV-1a with 32 bits, modulo 1,024. Stored offsets rely on it, so it never changes.</summary>
    public static int Of(ReadOnlySpan<byte> id)
    {
        var hash = 2166136261;
        foreach (var next in id) hash = unchecked((hash ^ next) * 16777619);
        return (int)(hash % Count);
    }

    /// <summary>The range with only the slice of an id.</summary>
    public static Slices OfId(ReadOnlySpan<byte> id) => new(Of(id), Of(id) + 1);

    public static Slices OfWorker(long worker, int workers) =>
        new((int)(worker * Count / workers), (int)((worker + 1) * Count / workers));

    /// <summary>Writes the first slice and the offset of each range of slices with the same offset.</summary>
    public static Packer WriteOffsets(Packer fields, long[] offsets)
    {
        for (var slice = 0; slice < Count; slice++)
            if (slice == 0 || offsets[slice] != offsets[slice - 1])
                fields.Number(slice).Number(offsets[slice]);
        return fields;
    }

    public bool Contains(int slice) => slice >= First && slice < End;
}
