using System.Text.RegularExpressions;

namespace RaftAkka.Settings;

/// <summary>Finds paths that a file system accepts, but that their author has not meant.</summary>
internal static partial class PathRules
{
    /// <summary>The rest of a sentence about an unusable path; null if the path is usable.</summary>
    /// <param name="path">The path as written.</param>
    /// <param name="home">The directory of a relative path; empty for the working directory.</param>
    /// <remarks>An odd path that exists is usable, because it may hold data.</remarks>
    public static string? Mistake(string path, string home = "") =>
        string.IsNullOrWhiteSpace(path) ? "is empty. If it comes from a variable, set that."
        : Doubt(path) is { } doubt && !Path.Exists(Path.Combine(home, path)) ? doubt
        : null;

    /// <summary>The rest of a sentence about an odd path; null for an ordinary one.</summary>
    public static string? Doubt(string path) => path switch
    {
        _ when path.Any(char.IsControl) =>
            @"has a control character. In quotes, a backslash starts an escape: write '/' or '\\'.",
        _ when path.Contains('\uFFFD', StringComparison.Ordinal) => "is not valid UTF-8. Convert it.",
        [var first, ..] when Quotes.IsQuote(first) => Quotes.Mistake,
        ['~', ..] => "starts with '~', which only a shell expands. Write the full path.",
        _ when Variable().IsMatch(path) =>
            "has a variable that was not expanded. In HOCON, write it outside the quotes: ${HOME}\"/raft\".",
        _ when path.EndsWith(';') || path.Contains(" ;", StringComparison.Ordinal) =>
            "has a ';' as a part of its name. Remove it; a comment starts with '#'.",
        [_, ':', '/' or '\\', ..] or ['\\', '\\', ..] when !OperatingSystem.IsWindows() =>
            "is a path of Windows. Write one of this system.",
        _ => null,
    };

    [GeneratedRegex(@"\$[{(]|(^|/)\$[A-Za-z_]|%[A-Za-z_]{3,}%")]
    private static partial Regex Variable();
}
