using Microsoft.Data.Sqlite;

namespace RaftAkka.Views.Files;

/// <summary>Runs plain SQL, and tells SQLite's errors apart.</summary>
internal static class SqliteText
{
    private const int Corrupt = 11;
    private const int NotADatabase = 26;
    private const int PrimaryCode = 0xFF;

    /// <summary>Opens a connection without a pool. A power cut loses only whole commits.</summary>
    public static SqliteConnection Open(string path, SqliteOpenMode mode)
    {
        var text = new SqliteConnectionStringBuilder { DataSource = path, Mode = mode, Pooling = false };
        var connection = new SqliteConnection(text.ConnectionString);
        try
        {
            connection.Open();
            connection.Run("PRAGMA synchronous = NORMAL; PRAGMA journal_size_limit = 67108864");
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <returns>The first value of the first row; null if there is none.</returns>
    public static object? Run(this SqliteConnection connection, string sql, params object[] values)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (var (at, value) in values.Index()) command.Parameters.AddWithValue($"@p{at}", value);
        return command.ExecuteScalar();
    }

    /// <summary>Whether the last call on an open connection has met damage.</summary>
    public static bool HasMetDamage(this SqliteConnection connection) => connection.Handle is { } handle
        && (SQLitePCL.raw.sqlite3_errcode(handle) & PrimaryCode) is Corrupt or NotADatabase;

    public static bool IsDamage(Exception? error) => error is not null
        && (error is SqliteException { SqliteErrorCode: Corrupt or NotADatabase }
            || IsDamage(error.InnerException));
}
