namespace RaftAkka.Simulation.Exhaustive;

/// <summary>The servers of a model, <c>a</c> first: an immutable array that compares by value.</summary>
internal readonly record struct Row<T>(T[] All) where T : notnull
{
    public T this[int slot] => All[slot];

    public Row<T> With(int slot, T server)
    {
        T[] servers = [.. All];
        servers[slot] = server;
        return new Row<T>(servers);
    }

    public bool Equals(Row<T> other) => All.AsSpan().SequenceEqual(other.All, EqualityComparer<T>.Default);

    public override int GetHashCode()
    {
        var hash = new HashCode();
        foreach (var server in All) hash.Add(server);
        return hash.ToHashCode();
    }

    public override string ToString() => string.Join(" | ", All);
}

/// <summary>The servers of a model are named by letters. All generations of one share its slot.</summary>
internal static class Row
{
    public static ServerId Name(int slot) => new($"{(char)('a' + slot)}");

    public static int Slot(ServerId id) => id.Value[0] - 'a';

    public static Member Member(int slot) => new(Name(slot), $"{Name(slot)}:1");

    public static List<T[]> Subsets<T>(IEnumerable<T> items)
    {
        List<T[]> subsets = [[]];
        foreach (var item in items)
            subsets = [.. subsets, .. subsets.Select(T[] (subset) => [.. subset, item])];
        return subsets;
    }
}
