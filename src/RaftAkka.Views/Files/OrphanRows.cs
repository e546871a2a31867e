using Microsoft.Data.Sqlite;

namespace RaftAkka.Views.Files;

/// <summary>
/// The rows of a build whose foreign keys have no parent, because the parent's events are erased. The build
/// keeps them, so that their later events find them. At its end, they meet the delete rule of their foreign
/// key, as they did on the copies that had the parent when it was erased.
/// </summary>
internal sealed class OrphanRows(SqliteConnection connection)
{
    // The table has no rows. It tells the next start that the build has orphans to remove.
    private const string Mark = "__RaftAkkaOrphans";

    /// <summary>Whether the file's transactions may leave orphans.</summary>
    public bool AreAllowed { get; private set; } =
        connection.Run("SELECT 1 FROM sqlite_master WHERE name = @p0", Mark) is not null;

    /// <summary>Lets the open transaction violate foreign keys. Their cascades still run.</summary>
    public static void Defer(SqliteConnection writer) => writer.Run("PRAGMA defer_foreign_keys = ON");

    /// <summary>SQLite forgets the deferred violations, so the transaction can commit with them.</summary>
    public static void Forgive(SqliteConnection writer) => writer.Run("PRAGMA defer_foreign_keys = OFF");

    public void Allow()
    {
        connection.Run($"CREATE TABLE {Mark} (Unused)");
        AreAllowed = true;
    }

    /// <summary>Deletes the orphans, or clears their optional foreign keys, and allows no more.</summary>
    /// <returns>The number of such rows in each table that had some.</returns>
    public Dictionary<string, long> Remove()
    {
        var counts = new Dictionary<string, long>();
        if (!AreAllowed) return counts;

        using var transaction = connection.BeginTransaction();
        Defer(connection);
        var keys = connection.Rows(
            "SELECT DISTINCT t.name, k.id FROM sqlite_master t, pragma_foreign_key_list(t.name) k "
            + "WHERE t.type = 'table' AND t.name NOT IN (SELECT name FROM pragma_table_list WHERE wr)",
            row => (Table: row.GetString(0), Id: row.GetInt64(1)));

        // A deleted orphan can leave orphans of its own.
        long before;
        do
        {
            before = counts.Values.Sum();
            foreach (var (table, id) in keys)
                if (Remove(table, id) is > 0 and var count)
                    counts[table] = counts.GetValueOrDefault(table) + count;
        }
        while (counts.Values.Sum() > before);

        connection.Run($"DROP TABLE {Mark}");
        Forgive(connection);
        transaction.Commit();
        AreAllowed = false;
        return counts;
    }

    private long Remove(string table, long key)
    {
        var optional = connection.Rows(
            "SELECT c.name FROM pragma_foreign_key_list(@p0) k JOIN pragma_table_info(@p0) c "
            + "ON c.name = k.[from] WHERE k.id = @p1 AND k.on_delete <> 'CASCADE' AND NOT c.[notnull]",
            row => $"{SqliteText.Quote(row.GetString(0))} = NULL", table, key);
        var change = optional.Count == 0
            ? $"DELETE FROM {SqliteText.Quote(table)}"
            : $"UPDATE {SqliteText.Quote(table)} SET {string.Join(", ", optional)}";
        connection.Run(
            $"{change} WHERE _rowid_ IN (SELECT rowid FROM pragma_foreign_key_check(@p0) WHERE fkid = @p1)",
            table, key);
        return (long)connection.Run("SELECT changes()")!;
    }
}
