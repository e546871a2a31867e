using System.Globalization;
using Microsoft.Data.Sqlite;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Checking;

/// <summary>The rows of a file as texts, with those of tables that its handler has created.</summary>
internal sealed class FileRows(SqliteConnection connection)
{
    // This leaves out the shadow tables of a full-text index, whose pages depend on where transactions end.
    private const string Tables =
        "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type IN ('table', 'virtual') "
        + "AND name NOT GLOB 'sqlite_*' AND name NOT GLOB '__RaftAkka*'";

    // A table without a key can have a row several times.
    private readonly Dictionary<string, int> _counts = connection.Rows(Tables, row => row.GetString(0))
        .SelectMany(table => RowsOf(connection, table)).CountBy(row => row).ToDictionary();

    /// <summary>The rows that another file lacks, sorted.</summary>
    public List<string> Except(FileRows other) =>
    [
        .. _counts.Where(row => row.Value > other._counts.GetValueOrDefault(row.Key))
            .Select(row => row.Key).Order(StringComparer.Ordinal),
    ];

    private static List<string> RowsOf(SqliteConnection connection, string table) =>
        connection.Rows($"SELECT * FROM {SqliteText.Quote(table)}", row =>
        {
            var columns = Enumerable.Range(0, row.FieldCount)
                .Select(column => $"{row.GetName(column)} = {Literal(row.GetValue(column))}");
            return $"{table}: {string.Join(", ", columns)}";
        });

    private static string? Literal(object value) => value switch
    {
        DBNull => "NULL",
        string text => SqliteText.Literal(text),
        byte[] bytes => $"x'{Convert.ToHexString(bytes)}'",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture),
    };
}
