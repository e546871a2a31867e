using System.Buffers;

namespace RaftAkka.Settings;

/// <summary>
/// Names the quotes that have become a part of a value. A file of environment variables passes its quotes on,
/// and HOCON does so with all but straight double ones.
/// </summary>
internal static class Quotes
{
    /// <summary>The rest of a sentence about such a value.</summary>
    public const string Mistake = $"has a quote as a part of its value. {Cure}";

    private const string Cure =
        "Remove the quotes: an environment variable needs none, and HOCON takes only straight double ones.";

    private static readonly SearchValues<char> Marks = SearchValues.Create("'\"«»‘’‚‛“”„");

    public static bool IsQuote(char one) => Marks.Contains(one);

    /// <summary>Sentences for the end of an invalid value's refusal; empty if it has no quotes.</summary>
    public static string NoteOn(string? text) =>
        text?.Trim() is [var first, .., var last] && IsQuote(first) && IsQuote(last)
            ? $" Its quotes are a part of the value. {Cure}"
            : "";
}
