using System.Collections.Immutable;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.TestKit.Disks;

/// <summary>Sorted keys and values in memory. A copy costs nothing.</summary>
internal class SimulatedState : IStateWriter
{
    private static readonly ImmutableSortedSet<Pair> None = ImmutableSortedSet.Create<Pair>(
        Comparer<Pair>.Create((one, other) => one.Key.AsSpan().SequenceCompareTo(other.Key)));

    private ImmutableSortedSet<Pair> _pairs = None;

    public byte[]? Find(ReadOnlySpan<byte> key) =>
        _pairs.TryGetValue(new Pair([.. key], []), out var found) ? [.. found.Value] : null;

    public IStateCursor Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending = false)
    {
        var (first, end) = (PositionOf(from), before.IsEmpty ? _pairs.Count : PositionOf(before));
        return new Cursor(_pairs, descending ? end : first - 1, descending ? -1 : 1, end - first);
    }

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        OnWrite();
        var pair = new Pair([.. key], [.. value]);
        _pairs = _pairs.Remove(pair).Add(pair);
    }

    public void Delete(ReadOnlySpan<byte> key)
    {
        OnWrite();
        _pairs = _pairs.Remove(new Pair([.. key], []));
    }

    public void DeleteRange(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before)
    {
        OnWrite();
        var first = PositionOf(from);
        for (var left = PositionOf(before) - first; left > 0; left--) _pairs = _pairs.Remove(_pairs[first]);
    }

    public void AddAll(IStateCursor pairs)
    {
        while (pairs.MoveNext()) _pairs = _pairs.Add(new Pair([.. pairs.Key], [.. pairs.Value]));
    }

    public SimulatedState Copy() => new() { _pairs = _pairs };

    /// <summary>Called before each change, which an exception prevents.</summary>
    protected virtual void OnWrite()
    {
    }

    // Of the first key that is not lower.
    private int PositionOf(ReadOnlySpan<byte> key) =>
        _pairs.IndexOf(new Pair([.. key], [])) is var at && at >= 0 ? at : ~at;

    private sealed record Pair(byte[] Key, byte[] Value);

    private sealed class Cursor(ImmutableSortedSet<Pair> pairs, int at, int step, int left) : IStateCursor
    {
        public ReadOnlySpan<byte> Key => pairs[at].Key;

        public ReadOnlySpan<byte> Value => pairs[at].Value;

        public bool MoveNext()
        {
            if (left <= 0) return false;

            (at, left) = (at + step, left - 1);
            return true;
        }

        public void Dispose()
        {
        }
    }
}
