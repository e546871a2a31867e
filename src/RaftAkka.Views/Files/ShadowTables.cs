using Microsoft.Data.Sqlite;

namespace RaftAkka.Views.Files;

/// <summary>
/// Clears the tables that SQLite keeps for itself. They hold parts of deleted rows within rows that still
/// exist, so <c>VACUUM</c> would copy those.
/// </summary>
internal static class ShadowTables
{
    /// <returns>Whether the file has such tables, in which case clearing them has deleted rows.</returns>
    public static bool Clear(SqliteConnection connection)
    {
        var tables = TablesOf(connection);
        using var transaction = connection.BeginTransaction();
        foreach (var (name, table) in tables.Where(pair => pair.Value.IsVirtual))
        {
            bool Has(string shadow) => tables.ContainsKey($"{name}_{shadow}");
            var quoted = SqliteText.Quote(name);
            if (Has("segdir") || (Has("idx") && Has("data")))
                ClearFullText(connection, quoted, hasOwnText: Has("content"));
            else if (Has("node") && Has("parent"))
                ClearRTree(connection, quoted, table.Sql);
        }

        // ANALYZE stores samples of each index's keys there.
        if (tables.ContainsKey("sqlite_stat4")) connection.Run("DELETE FROM sqlite_stat4");
        transaction.Commit();
        return tables.ContainsKey("sqlite_stat4") || tables.Values.Any(table => table.IsVirtual);
    }

    // In FTS3, FTS4 and FTS5, a delete only adds a marker, which repeats the words. A merge drops both. An
    // index of another table's text must not be rebuilt, because the handler may have left rows out.
    private static void ClearFullText(SqliteConnection connection, string table, bool hasOwnText) =>
        connection.Run($"INSERT INTO {table}({table}) VALUES (@p0)", hasOwnText ? "rebuild" : "optimize");

    // A node keeps the coordinates of a deleted row until another row overwrites them.
    private static void ClearRTree(SqliteConnection connection, string table, string definition) =>
        connection.Run(
            $"CREATE TABLE __RaftAkkaRows AS SELECT * FROM {table}; DROP TABLE {table}; {definition}; "
            + $"INSERT INTO {table} SELECT * FROM __RaftAkkaRows; DROP TABLE __RaftAkkaRows");

    private static Dictionary<string, (bool IsVirtual, string Sql)> TablesOf(SqliteConnection connection)
    {
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT name, rootpage = 0, sql FROM sqlite_master WHERE type = 'table'";
        using var reader = command.ExecuteReader();
        var tables = new Dictionary<string, (bool, string)>(StringComparer.Ordinal);
        while (reader.Read()) tables[reader.GetString(0)] = (reader.GetBoolean(1), reader.GetString(2));
        return tables;
    }
}
