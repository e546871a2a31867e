using System.Globalization;
using System.Text.RegularExpressions;
using RaftAkka.Backups;

namespace RaftAkka.Settings;

/// <summary>
/// Parses the point in time to restore, from a setting or an option. People copy it from logs, databases and
/// backup names, so every unambiguous format is accepted.
/// </summary>
internal static partial class RestoreTimes
{
    public const string Expected =
        "latest, or a time with its zone, such as 2026-03-01T12:00:00Z, or a position from 'backups list'";

    // The formats of HTTP, git, date(1) in three locales, systemd and browsers, after the zone name has been
    // replaced by an offset.
    private static readonly string[] WithNames =
    [
        "ddd, d MMM yyyy HH:mm:ss zzz", "ddd MMM d HH:mm:ss yyyy zzz", "ddd MMM d HH:mm:ss zzz yyyy",
        "ddd MMM d h:mm:ss tt zzz yyyy", "ddd d MMM yyyy h:mm:ss tt zzz", "ddd d MMM HH:mm:ss zzz yyyy",
        "ddd yyyy-MM-dd HH:mm:ss zzz", "d MMM yyyy, HH:mm:ss zzz",
    ];

    /// <returns>
    /// Null if invalid. A time needs a zone, because servers and operators may be in different zones.
    /// </returns>
    public static RestoreGoal? GoalOf(string text)
    {
        var tidy = Tidy(text);
        if (tidy == "LATEST") return new RestoreGoal.Latest();

        var time = YearFirst(tidy) ?? WithName(tidy);
        return time is { } moment ? new RestoreGoal.Time(moment) : RestoreGoal.Position.Parse(text);
    }

    /// <summary>A sentence, with a leading space, that says what is wrong with an invalid text.</summary>
    public static string FaultOf(string text) => Spelling().Match(Tidy(text)).Groups switch
    {
        _ when Quotes.NoteOn(text) is not "" and var quoted => quoted,
        _ when text.Contains('@', StringComparison.Ordinal) =>
            " A position is GROUP/HISTORY@INDEX, once for each group, with commas between them.",
        [{ Success: false }, ..] => " Write the year first, and end with Z for UTC, or with an offset.",
        var parts when !parts["hour"].Success => " It has no time of day.",
        var parts when parts["zone"].Length == 0 =>
            " It has no zone: add Z for UTC, or an offset such as +01:00.",
        var parts when OffsetOf(parts["zone"].Value) is null =>
            $" '{parts["zone"]}' is no clear zone: write Z for UTC, or an offset such as +01:00.",
        _ => " There is no such date or time.",
    };

    public static IEnumerable<string> Mistakes(string? text, string name)
    {
        if (text is not null && GoalOf(text) is null)
            yield return $"{name} is '{MessageText.Line(text)}'; expected off, {Expected}.{FaultOf(text)}";
    }

    private static string Tidy(string text) =>
        string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            .Replace('\u2212', '-').ToUpperInvariant();

    private static DateTimeOffset? YearFirst(string text)
    {
        var parts = Spelling().Match(text).Groups;
        if (!parts["hour"].Success || OffsetOf(parts["zone"].Value) is not { } offset) return null;

        // Entries have whole milliseconds, so further digits change nothing.
        var (second, fraction) = (parts["second"].Value.PadLeft(2, '0'), parts["fraction"].Value + "0000000");
        return Parse(
            $"{parts["year"]}-{parts["month"]}-{parts["day"]} {parts["hour"]}:{parts["minute"]}:{second}."
                + $"{fraction[..7]} {offset}",
            ["yyyy-M-d H:mm:ss.fffffff zzz"]);
    }

    private static DateTimeOffset? WithName(string text) => Parse(
        text.Replace("UTC", "+00:00", StringComparison.Ordinal)
            .Replace("GMT", "+00:00", StringComparison.Ordinal),
        WithNames);

    private static DateTimeOffset? Parse(string text, string[] formats) => DateTimeOffset.TryParseExact(
        text, formats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time) ? time : null;

    // Other zone names are refused: CST and IST each mean several zones, and POSIX reads UTC+1 as an hour
    // behind UTC.
    private static string? OffsetOf(string zone) => zone is "Z" or "UTC" or "GMT" ? "+00:00"
        : Offset().Match(zone) is { Success: true, Groups: var parts }
            ? $"{parts["hours"]}:{parts["minutes"].Value.PadLeft(2, '0')}"
            : null;

    [GeneratedRegex("""
        ^(?<year>[0-9]{4})
        ( [-/](?<month>[0-9]{1,2})[-/](?<day>[0-9]{1,2})
          ([T\ ](?<hour>[0-9]{1,2}):(?<minute>[0-9]{2})(:(?<second>[0-9]{2})([.,](?<fraction>[0-9]*))?)?)?
        | (?<month>[0-9]{2})(?<day>[0-9]{2})
          T(?<hour>[0-9]{2})(?<minute>[0-9]{2})((?<second>[0-9]{2})\.?(?<fraction>[0-9]*))? )
        \ ?(?<zone>([-+A-Z][-+:/_\ A-Z0-9]*)?)$
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Spelling();

    // Allows a zone name after the offset, as Go writes it.
    [GeneratedRegex("^(?<hours>[-+][0-9]{2}|[-+][0-9](?![0-9]))(:?(?<minutes>[0-9]{2}))?( [A-Z]{3,5})?$")]
    private static partial Regex Offset();
}
