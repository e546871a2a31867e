using Microsoft.Data.Sqlite;

namespace RaftAkka.Views.Files;

/// <summary>
/// Clears SQLite's internal tables, such as those behind full-text indexes. Their live rows contain parts of
/// deleted rows, which <c>VACUUM</c> would copy.
/// </summary>
internal static class ShadowTables
{
    /// <returns>True if the file has virtual tables or sqlite_stat4, so it needs another VACUUM.</returns>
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

    // In FTS3, FTS4 and FTS5, a delete only adds a tombstone that repeats the indexed words. A merge drops
    // both the entry and the tombstone. An index over another table's text is only merged ("optimize"), not
    // rebuilt, because the handler may have left rows out of it.
    private static void ClearFullText(SqliteConnection connection, string table, bool hasOwnText) =>
        connection.Run($"INSERT INTO {table}({table}) VALUES (@p0)", hasOwnText ? "rebuild" : "optimize");

    // Recreates the table, because an R-tree node keeps a deleted row's coordinates until they are
    // overwritten.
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
