using System.Text;

namespace RaftAkka.Persistence.Catalog;

/// <summary>Selects persistence ids by their longest prefix. It is part of a catalog's entry.</summary>
/// <param name="Prefixes">The prefixes of the ids that are read.</param>
/// <param name="Foreign">Longer prefixes of other aggregates, such as <c>order-line-</c>.</param>
internal sealed record IdFilter(string[] Prefixes, string[] Foreign)
{
    private readonly byte[][] _own = Array.ConvertAll(Prefixes, Encoding.UTF8.GetBytes);
    private readonly byte[][] _foreign = Array.ConvertAll(Foreign, Encoding.UTF8.GetBytes);

    public bool Reads(ReadOnlySpan<byte> id) => LongestIn(_own, id) > LongestIn(_foreign, id);

    private static int LongestIn(byte[][] prefixes, ReadOnlySpan<byte> id)
    {
        var longest = -1;
        foreach (var prefix in prefixes)
            if (prefix.Length > longest && id.StartsWith(prefix)) longest = prefix.Length;
        return longest;
    }
}
