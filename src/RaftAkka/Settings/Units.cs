using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftAkka.Settings;

/// <summary>
/// Reads booleans, durations and sizes, for HOCON, the application's configuration and the command line.
/// </summary>
internal static partial class Units
{
    public const string OfBooleans = "on or off (or true, false, yes, no)";
    public const string OfDurations = "ms, s, m, h, d";
    public const string OfSizes = "B, KiB, MiB, GiB, kB, MB, GB; case-sensitive";

    private const int LengthMax = 100;
    private const string Term =
        @"\+?(?<number>(?>[0-9]+\.?[0-9]*|\.[0-9]+)(?>[eE][+-]?[0-9]+)?)\s*(?<unit>(?>\p{L}*))\s*";

    // A longer duration is a mistake, and would overflow later.
    private const long TicksMax = 10_000 * TimeSpan.TicksPerDay;

    private static readonly (string Letter, string OfTen, string OfTwo)[] Prefixes =
    [
        ("k", "kilo", "kibi"), ("M", "mega", "mebi"), ("G", "giga", "gibi"),
        ("T", "tera", "tebi"), ("P", "peta", "pebi"), ("E", "exa", "exbi"),
    ];

    /// <summary>Reads on, true, yes, off, false or no, in any case.</summary>
    public static bool TryBoolean(string text, out bool isOn)
    {
        var word = text.Trim().ToUpperInvariant();
        isOn = word is "ON" or "TRUE" or "YES";
        return isOn || word is "OFF" or "FALSE" or "NO";
    }

    /// <summary>Reads <c>90 s</c>, <c>1.5 minutes</c>, <c>1m30s</c> or <c>00:01:30</c>.</summary>
    /// <param name="text">The text.</param>
    /// <param name="duration">The duration, which is not negative.</param>
    /// <param name="defaultUnit">The unit of a bare number; by default only 0 needs none.</param>
    public static bool TryDuration(
        string text, [NotNullWhen(true)] out TimeSpan? duration, string defaultUnit = "")
    {
        var terms = Terms(Clock().Replace(text.Trim(), "0${d}d ${h}h ${m}m ${s}s"));
        if (terms is [(var number, "")]) terms = [(number, number == "0" ? "s" : defaultUnit)];

        var ticks = terms.Aggregate(
            (decimal?)0, (sum, term) => sum + Product(term.Number, TicksOf(term.Unit), TicksMax));
        duration = terms.Length > 0 && ticks <= TicksMax ? TimeSpan.FromTicks((long)ticks.Value) : null;
        return duration is not null;
    }

    /// <summary>Reads a size, in whole bytes. <c>M</c> and <c>MiB</c> are 2^20, <c>MB</c> is 10^6.</summary>
    public static bool TryBytes(string text, out long bytes)
    {
        bytes = 0;
        if (Terms(text.Trim()) is not [var (number, unit)]) return false;

        // A fraction of a larger unit is rounded down, as in 0.1 GiB. A fraction of a byte, as in 1.500, is
        // refused.
        var product = Product(number, BytesOf(unit), long.MaxValue);
        bytes = (long)(product ?? 0);
        return bytes == product || (bytes > 0 && BytesOf(unit) > 1);
    }

    /// <summary>Reads a whole number, also in JSON's forms <c>5e5</c> and <c>2.0</c>.</summary>
    public static bool TryWhole(string text, out int number)
    {
        // Refuse 500.000, which means half a million in much of the world.
        number = 0;
        return !text.TrimEnd().EndsWith(".000", StringComparison.Ordinal)
            && int.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out number);
    }

    public static string Duration(TimeSpan duration)
    {
        if (duration.Days > 1 && duration.Ticks % TimeSpan.TicksPerDay == 0)
            return string.Create(CultureInfo.InvariantCulture, $"{duration.Days} d");

        var milliseconds = duration.TotalMilliseconds;
        return milliseconds % 1_000 == 0 && milliseconds != 0
            ? string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1_000} s")
            : string.Create(CultureInfo.InvariantCulture, $"{milliseconds} ms");
    }

    public static string Bytes(long bytes)
    {
        var (number, unit) = bytes switch
        {
            >= 1 << 20 when bytes % (1 << 20) == 0 => (bytes >> 20, "MiB"),
            >= 1 << 10 when bytes % (1 << 10) == 0 => (bytes >> 10, "KiB"),
            _ => (bytes, "B"),
        };
        return string.Create(CultureInfo.InvariantCulture, $"{number} {unit}");
    }

    private static (string Number, string Unit)[] Terms(string text)
    {
        if (text.Length > LengthMax) return [];
        var groups = Sum().Match(text).Groups;
        return [.. groups["number"].Captures.Zip(groups["unit"].Captures, (n, u) => (n.Value, u.Value))];
    }

    private static decimal? Product(string text, decimal? factor, long max) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && number <= max / factor
            ? number * factor
            : null;

    private static decimal? TicksOf(string unit) => unit.ToLowerInvariant() switch
    {
        _ when unit == "M" => null,   // Many programs read it as months.
        "ns" or "nano" or "nanos" or "nanosecond" or "nanoseconds" => 0.01m,
        "us" or "µs" or "μs" or "micro" or "micros" or "microsecond" or "microseconds" => 10,
        "ms" or "msec" or "milli" or "millis" or "millisecond" or "milliseconds" => 10_000,
        "s" or "sec" or "secs" or "second" or "seconds" => TimeSpan.TicksPerSecond,
        "m" or "min" or "mins" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
        "h" or "hr" or "hrs" or "hour" or "hours" => TimeSpan.TicksPerHour,
        "d" or "day" or "days" => TimeSpan.TicksPerDay,
        "w" or "week" or "weeks" => 7 * TimeSpan.TicksPerDay,
        _ => null,
    };

    private static decimal? BytesOf(string unit)
    {
        var word = unit.ToLowerInvariant();
        if (word.EndsWith("bytes", StringComparison.Ordinal)) word = word[..^1];
        if (word is "" or "b" or "byte") return 1;

        var (powerOfTen, powerOfTwo) = (1L, 1L);
        foreach (var (letter, ofTen, ofTwo) in Prefixes)
        {
            (powerOfTen, powerOfTwo) = (powerOfTen * 1000, powerOfTwo * 1024);
            var small = letter.ToLowerInvariant();

            // Only this form is case-sensitive, because Mb may mean bits, and KB may mean 1,024 bytes.
            if (unit == $"{letter}B" || word == $"{ofTen}byte") return powerOfTen;
            if (word == small || word == $"{small}i" || word == $"{small}ib" || word == $"{ofTwo}byte")
                return powerOfTwo;
        }

        return null;
    }

    [GeneratedRegex($"^(?>{Term})+$")]
    private static partial Regex Sum();

    // Used instead of TimeSpan.Parse, which would read 24:00:00 as 24 days.
    [GeneratedRegex(@"^((?<d>[0-9]+)[.:])?(?<h>[0-9]+):(?<m>[0-5]?[0-9]):(?<s>[0-5]?[0-9](\.[0-9]+)?)$")]
    private static partial Regex Clock();
}
