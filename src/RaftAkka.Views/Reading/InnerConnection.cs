using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace RaftAkka.Views.Reading;

/// <summary>
/// A nested query runs on an inner connection, which lacks what the application has given to its own one
/// after the opening: pragmas, temporary tables, attached files, collations and functions.
/// </summary>
internal static class InnerConnection
{
    // The temporary tables and views that hide one of the file.
    private const string Shadows =
        "SELECT group_concat(sql) FROM temp.sqlite_master "
        + "WHERE name COLLATE NOCASE IN (SELECT name FROM main.sqlite_master)";

    // The functions that replace one of SQLite, and whose name is in a text.
    private const string Replacements =
        "SELECT group_concat(name) FROM (SELECT name FROM pragma_function_list WHERE instr(@text, name) "
        + "GROUP BY name HAVING min(builtin) < max(builtin))";

    // The pragmas that change the rows of a query, each with a query for its value.
    private static readonly (string Name, string Value)[] Pragmas =
    [
        ("case_sensitive_like", "SELECT 'a' NOT LIKE 'A'"),
        ("reverse_unordered_selects", "PRAGMA reverse_unordered_selects"),
    ];

    /// <summary>Lets a command of an inner connection mean what it means on the application's own.</summary>
    /// <returns>False if only the application's connection can run it.</returns>
    public static bool TryPrepare(SqliteCommand command, QueryConnection outer)
    {
        var inner = (QueryConnection)command.Connection!;
        if (!Equals(Ask(outer, Shadows), Ask(inner, Shadows))) return false;

        foreach (var (name, value) in Pragmas)
            if (Ask(outer, value) is long wanted && !wanted.Equals(Ask(inner, value)))
                Ask(inner, $"PRAGMA {name} = {wanted}");

        var text = command.CommandText.ToLowerInvariant();
        if (!Equals(Ask(outer, Replacements, text), Ask(inner, Replacements, text))) return false;

        inner.TakeCollationsOf(outer);
        try
        {
            // This only compiles it. An error in the present rows must not be answered from older ones.
            command.Prepare();
            return true;
        }
        catch (SqliteException e) when (e.SqliteErrorCode == raw.SQLITE_ERROR)
        {
            return false;
        }
    }

    // A command from the connection itself would wait for the view.
    private static object? Ask(SqliteConnection connection, string sql, string text = "")
    {
        using var command = new SqliteCommand(sql, connection);
        command.Parameters.AddWithValue("@text", text);
        return command.ExecuteScalar();
    }
}
