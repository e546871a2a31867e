using Microsoft.Data.Sqlite;

namespace RaftAkka.Views.Files;

/// <summary>Runs plain SQL, and tells SQLite's errors apart.</summary>
internal static class SqliteText
{
    private const int Corrupt = 11;
    private const int NotADatabase = 26;

    /// <summary>Opens a connection of its own. Its commits can get lost in a power cut, but only whole.</summary>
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

    public static bool IsDamage(Exception? error) => error is not null
        && (error is SqliteException { SqliteErrorCode: Corrupt or NotADatabase }
            || IsDamage(error.InnerException));
}
