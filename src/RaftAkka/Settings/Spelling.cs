namespace RaftAkka.Settings;

/// <summary>Finds the intended word for a misspelt one.</summary>
internal static class Spelling
{
    /// <summary>Whether words differ only in style: read-index, ReadIndex, READ_INDEX.</summary>
    public static bool IsSame(string one, string other) => Letters(one).SequenceEqual(Letters(other));

    /// <summary>The known word that is most similar to a misspelt one; null if none is similar.</summary>
    public static string? Nearest(string word, IEnumerable<string> known)
    {
        var best = known.Order(StringComparer.Ordinal).Select(name => (Name: name, Distance: Distance(word, name)))
            .DefaultIfEmpty((Name: "", Distance: int.MaxValue)).MinBy(candidate => candidate.Distance);
        return best.Distance <= Math.Max(2, word.Length / 4) ? best.Name : null;
    }

    /// <summary>The Levenshtein distance: the number of characters to add, remove or change.</summary>
    public static int Distance(string from, string to)
    {
        var previous = Enumerable.Range(0, to.Length + 1).ToArray();
        for (var i = 0; i < from.Length; i++)
        {
            var current = new int[to.Length + 1];
            current[0] = i + 1;
            for (var j = 0; j < to.Length; j++)
                current[j + 1] = Math.Min(
                    Math.Min(current[j], previous[j + 1]) + 1, previous[j] + (from[i] == to[j] ? 0 : 1));
            previous = current;
        }

        return previous[^1];
    }

    private static IEnumerable<char> Letters(string word) =>
        word.Where(letter => letter is not ('-' or '_')).Select(char.ToUpperInvariant);
}
