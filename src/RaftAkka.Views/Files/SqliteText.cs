using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace RaftAkka.Views.Files;

/// <summary>Runs plain SQL, and tells SQLite's errors apart.</summary>
internal static class SqliteText
{
    private const int Corrupt = 11;
    private const int NotADatabase = 26;
    private const int PrimaryCode = 0xFF;

    /// <returns>The first value of the first row; null if there is none.</returns>
    public static object? Run(this SqliteConnection connection, string sql, params object[] values)
    {
        using var command = connection.Command(sql, values);
        return command.ExecuteScalar();
    }

    public static List<T> Rows<T>(
        this SqliteConnection connection, string sql, Func<SqliteDataReader, T> read, params object[] values)
    {
        using var command = connection.Command(sql, values);
        using var reader = command.ExecuteReader();
        var rows = new List<T>();
        while (reader.Read()) rows.Add(read(reader));
        return rows;
    }

    public static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    public static string Literal(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    private static SqliteCommand Command(this SqliteConnection connection, string sql, object[] values)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (var (at, value) in values.Index()) command.Parameters.AddWithValue($"@p{at}", value);
        return command;
    }

    /// <summary>Whether the last call on an open connection has met damage.</summary>
    public static bool HasMetDamage(this SqliteConnection connection) => connection.Handle is { } handle
        && (raw.sqlite3_errcode(handle) & PrimaryCode) is Corrupt or NotADatabase;

    /// <summary>Whether SQLite has failed for a reason that another copy would not have.</summary>
    public static bool IsOfThisMachine(Exception error) => error.GetBaseException() is SqliteException
    {
        SqliteErrorCode: raw.SQLITE_FULL or raw.SQLITE_IOERR or raw.SQLITE_NOMEM or raw.SQLITE_CANTOPEN
            or Corrupt or NotADatabase,
    };

    public static bool IsDamage(Exception? error) => error is not null
        && (error is SqliteException { SqliteErrorCode: Corrupt or NotADatabase }
            || IsDamage(error.InnerException));
}
