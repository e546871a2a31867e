using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue;

/// <summary>
/// Finds a key that a transaction puts, and also puts or deletes elsewhere. A revision changes a key only
/// once, but the branches of a transaction exclude each other, so both may change the same key.
/// </summary>
/// <remarks>
/// The changes are listed with each Then before its Else, and ranked with each Else before its Then. Two
/// changes can both run exactly if both orders agree on them. That takes n log n steps to check.
/// </remarks>
internal static class DuplicateKeys
{
    public static bool AreIn(Transaction transaction)
    {
        var changes = new List<Change>();
        Collect(transaction, changes);
        if (changes.Count < 2) return false;

        var keys = changes.Where(one => one.Puts).Select(one => one.First).ToList();
        keys.Sort(RangeReader.ByBytes);
        return FollowsPut(changes, keys) || (keys.Count < changes.Count
            && FollowsPut(Enumerable.Reverse(changes).Select(one => one with { Rank = -one.Rank }), keys));
    }

    private static void Collect(Transaction transaction, List<Change> changes)
    {
        var (start, middle, end) = (changes.Count, Add(transaction.Then), Add(transaction.Else));
        for (var at = start; at < end; at++)
            changes[at] = changes[at] with { Rank = changes[at].Rank + (at < middle ? end : start) - middle };

        int Add(IReadOnlyList<Operation> operations)
        {
            foreach (var operation in operations)
            {
                if (operation is Operation.NestedOperation nested) Collect(nested.Transaction, changes);
                else if (operation is Operation.PutOperation put)
                    changes.Add(new(put.Key, End: null, Puts: true, changes.Count));
                else if (operation is Operation.DeleteOperation delete)
                    changes.Add(new(delete.Keys.First, delete.Keys.End, Puts: false, changes.Count));
            }

            return changes.Count;
        }
    }

    // Whether a change has the key of a put that is earlier in the list and has a lower rank.
    private static bool FollowsPut(IEnumerable<Change> changes, List<ReadOnlyMemory<byte>> keys)
    {
        // A segment tree over the sorted keys, with the lowest rank of the puts so far.
        var lowest = new int[2 * keys.Count];
        Array.Fill(lowest, int.MaxValue);
        foreach (var (first, end, puts, rank) in changes)
        {
            var leaf = LeafOf(first);
            var after = puts ? leaf + 1 : end is { } bound ? LeafOf(bound) : lowest.Length;
            for (var (from, to) = (leaf, after); from < to; (from, to) = ((from + 1) / 2, to / 2))
                if ((from % 2 == 1 && lowest[from] < rank) || (to % 2 == 1 && lowest[to - 1] < rank))
                    return true;
            for (var node = leaf; puts && node > 0; node /= 2) lowest[node] = Math.Min(lowest[node], rank);
        }

        return false;

        int LeafOf(ReadOnlyMemory<byte> key) =>
            keys.Count + (keys.BinarySearch(key, RangeReader.ByBytes) is var at && at < 0 ? ~at : at);
    }

    private readonly record struct Change(
        ReadOnlyMemory<byte> First, ReadOnlyMemory<byte>? End, bool Puts, int Rank);
}
