using System.Globalization;
using Microsoft.Data.Sqlite;

namespace RaftAkka.Views.Translating;

/// <summary>Lets SQLite compare decimals as numbers, and times with an offset as instants.</summary>
internal static class Collations
{
    // EF Core sorts decimals with this name, so an index with the same collation serves its sorts.
    public const string Decimal = "EF_DECIMAL";
    public const string Instant = "RAFTAKKA_INSTANT";

    /// <summary>A query that returns a row if a file's schema names any other collation.</summary>
    public const string FindOthers = $"""
        SELECT 1 FROM sqlite_master
        WHERE replace(replace(sql, 'COLLATE "{Decimal}"', ''), 'COLLATE "{Instant}"', '') LIKE '%COLLATE%'
        """;

    public static string? For(Type stored) =>
        stored == typeof(decimal) ? Decimal : stored == typeof(DateTimeOffset) ? Instant : null;

    public static bool IsNoCase(string name) => name.Equals("NOCASE", StringComparison.OrdinalIgnoreCase);

    public static void AddTo(SqliteConnection connection)
    {
        connection.CreateCollation(Decimal, (left, right) => Compare(left, right, AsDecimal));
        connection.CreateCollation(Instant, (left, right) => Compare(left, right, AsInstant));
    }

    // An exception in a collation crashes the process, so a string that cannot be parsed sorts last.
    private static int Compare<T>(string left, string right, Func<string, T?> parse)
        where T : struct, IComparable<T> => (parse(left), parse(right)) switch
        {
            ({ } first, { } second) => first.CompareTo(second),
            (null, null) => string.CompareOrdinal(left, right),
            (null, _) => 1,
            (_, null) => -1,
        };

    private static decimal? AsDecimal(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            ? value
            : null;

    // Requires a date: without one, .NET would use today's, and an index would change its order overnight.
    private static DateTimeOffset? AsInstant(string text) => text is [_, _, _, _, '-', _, _, '-', ..]
        && DateTimeOffset.TryParse(
            text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var value)
            ? value
            : null;
}
