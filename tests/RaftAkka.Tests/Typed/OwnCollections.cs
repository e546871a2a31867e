using System.Collections;

namespace RaftAkka.Tests.Typed;

// Collections as applications and libraries write them.
internal sealed class HashTable<TKey, TValue> : IEnumerable<KeyValuePair<TKey, TValue>>
    where TKey : notnull
{
    private readonly List<KeyValuePair<TKey, TValue>>?[] _buckets = new List<KeyValuePair<TKey, TValue>>[8];
    private int _changes;
    private int _lastId;

    public string? Name { get; set; }

    public int NextId() => ++_lastId;

    public bool Has(TKey key) => _buckets[PlaceOf(key)]?.Exists(one => one.Key.Equals(key)) == true;

    public void Add(TKey key, TValue value)
    {
        (_buckets[PlaceOf(key)] ??= []).RemoveAll(one => one.Key.Equals(key));
        _buckets[PlaceOf(key)]!.Add(new(key, value));
        _changes++;
    }

    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() =>
        _buckets.SelectMany(one => one ?? []).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private int PlaceOf(TKey key) => key.GetHashCode() & (_buckets.Length - 1);
}

internal sealed class PersistentSet : IReadOnlyCollection<string>
{
    public static readonly PersistentSet Empty = new([[], [], [], []]);

    private readonly string[][] _buckets;

    private PersistentSet(string[][] buckets) => _buckets = buckets;

    public int Count => _buckets.Sum(one => one.Length);

    public bool Has(string item) => _buckets[item.GetHashCode() & 3].Contains(item);

    public PersistentSet Add(string item)
    {
        string[][] next = [.. _buckets];
        next[item.GetHashCode() & 3] = [.. next[item.GetHashCode() & 3], item];
        return new(next);
    }

    public IEnumerator<string> GetEnumerator() => _buckets.SelectMany(one => one).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}

internal sealed class BloomFilter
{
    private readonly bool[] _bits = new bool[4];

    public void Add(string item) => _bits[HashCode.Combine(item) & 3] = true;
}

internal sealed class Ranking(IComparer<int>? order = null) : IReadOnlyCollection<int>
{
    private readonly IComparer<int> _order = order ?? Comparer<int>.Default;
    private readonly List<int> _scores = [];

    public int Count => _scores.Count;

    public void Add(int score)
    {
        _scores.Add(score);
        _scores.Sort(_order);
    }

    public IEnumerator<int> GetEnumerator() => _scores.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}

internal sealed class Words(IEqualityComparer<string>? comparer = null) : IReadOnlyCollection<string>
{
    private readonly List<string>[] _buckets = [[], [], [], []];

    public IEqualityComparer<string> Comparer { get; } = comparer ?? EqualityComparer<string>.Default;

    public int Count => _buckets.Sum(one => one.Count);

    public bool Has(string word) => _buckets[Comparer.GetHashCode(word) & 3].Contains(word, Comparer);

    public void Add(string word) => _buckets[Comparer.GetHashCode(word) & 3].Add(word);

    public IEnumerator<string> GetEnumerator() => _buckets.SelectMany(one => one).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}

internal sealed class Rows(int total) : IReadOnlyCollection<string>
{
    private readonly List<string> _rows = [];

    public int Total => total;

    public int Count => _rows.Count;

    public void Add(string row) => _rows.Add(row);

    public IEnumerator<string> GetEnumerator() => _rows.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
