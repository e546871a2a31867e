using System.Globalization;

namespace RaftAkka.Settings;

/// <summary>The moment to restore, as a setting or an option has it.</summary>
internal static class RestoreTimes
{
    public const string Expected = "latest, or a time with its zone, such as 2026-03-01T12:00:00Z";

    private static readonly string[] Formats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", "yyyy-MM-dd'T'HH:mmzzz"];

    /// <param name="text">The text. A time without a zone is invalid: servers and operators differ in it.</param>
    /// <param name="time">The time; null for the latest moment.</param>
    public static bool TryParse(string text, out DateTimeOffset? time)
    {
        time = null;
        if (text == "latest") return true;

        var withOffset = text.EndsWith('Z') ? $"{text[..^1]}+00:00" : text;
        if (!DateTimeOffset.TryParseExact(
            withOffset, Formats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var parsed))
            return false;

        time = parsed;
        return true;
    }

    public static IEnumerable<string> Mistakes(string? text, string name)
    {
        if (text is not null && !TryParse(text, out _))
            yield return $"{name} is '{MessageText.Line(text)}'; expected off, {Expected}.";
    }
}
