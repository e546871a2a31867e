using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.State;

/// <summary>Looks for the keys of many prefixes at once.</summary>
internal static class PrefixSearch
{
    // Opening a scan costs about as much as scanning this many more bytes.
    private const int BytesPerScan = 256;

    /// <summary>Returns for each prefix whether no key begins with it.</summary>
    /// <param name="state">The state.</param>
    /// <param name="prefixes">
    /// None may begin with another. Keys must continue them as <see cref="Keys.EndOf"/> expects.
    /// </param>
    public static bool[] FindUnused(IStateReader state, IEnumerable<byte[]> prefixes)
    {
        var sorted = prefixes.Index().ToArray();
        sorted.AsSpan().Sort(static (left, right) => left.Item.AsSpan().SequenceCompareTo(right.Item));

        // One scan serves all prefixes, unless too many other keys lie between them.
        var isUnused = new bool[sorted.Length];
        var sharesScan = sorted is [var first, .., var last]
            && ISizedRanges.EstimateBytes(state, first.Item, Keys.EndOf(last.Item))
                <= sorted.Length * BytesPerScan;
        foreach (var some in sorted.Chunk(sharesScan ? sorted.Length : 1))
        {
            using var keys = state.Scan(some[0].Item, Keys.EndOf(some[^1].Item));
            var hasKey = keys.MoveNext();
            foreach (var (index, prefix) in some)
            {
                while (hasKey && keys.Key.SequenceCompareTo(prefix) < 0) hasKey = keys.MoveNext();
                isUnused[index] = !hasKey || !keys.Key.StartsWith(prefix);
            }
        }

        return isUnused;
    }
}
