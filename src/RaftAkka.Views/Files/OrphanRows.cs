using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace RaftAkka.Views.Files;

/// <summary>
/// The rows of a build whose foreign keys have no parent, because the parent's events are erased. The build
/// keeps them, so that their later events find them. At its end, they meet the delete rule of their foreign
/// key, as they did on the copies that had the parent when it was erased. They meet it earlier if a new
/// parent has their key, because a copy whose build has ended before that parent no longer has them.
/// </summary>
internal sealed class OrphanRows(SqliteConnection connection)
{
    // It tells the next start that the build has orphans, and names the table of each one removed so far.
    private const string Mark = "__RaftAkkaOrphans";

    /// <summary>Whether the file's transactions may leave orphans.</summary>
    public bool AreAllowed { get; private set; } =
        connection.Run("SELECT 1 FROM sqlite_master WHERE name = @p0", Mark) is not null;

    /// <summary>Lets the open transaction violate foreign keys. Their cascades still run.</summary>
    public static void Defer(SqliteConnection writer) => writer.Run("PRAGMA defer_foreign_keys = ON");

    /// <summary>SQLite forgets the deferred violations, so the transaction can commit with them.</summary>
    public static void Forgive(SqliteConnection writer) => writer.Run("PRAGMA defer_foreign_keys = OFF");

    /// <summary>Whether a foreign key may have caused an error.</summary>
    public bool IsViolation(Exception error) =>
        (error.GetBaseException() as SqliteException)?.SqliteExtendedErrorCode switch
        {
            raw.SQLITE_CONSTRAINT_FOREIGNKEY => true,

            // A key with RESTRICT fails with the same code as a trigger of the handler.
            raw.SQLITE_CONSTRAINT_TRIGGER => connection.Run(
                "SELECT 1 FROM sqlite_master t JOIN pragma_foreign_key_list(t.name) k "
                + "WHERE t.type = 'table' AND 'RESTRICT' IN (k.on_delete, k.on_update)") is not null,
            _ => false,
        };

    public void Allow()
    {
        using var transaction = connection.BeginTransaction();
        connection.Run($"CREATE TABLE {Mark} (Name)");
        foreach (var (number, key) in ForeignKey.AllOf(connection).Index())
            connection.Run(
                $"CREATE TRIGGER {Mark}{number} BEFORE INSERT ON {SqliteText.Quote(key.Parent)} "
                + $"WHEN NOT EXISTS ({key.ParentWithNewKey}) BEGIN {Removal(key, key.HasNewParent)}; END");
        transaction.Commit();
        AreAllowed = true;
    }

    /// <summary>Deletes the orphans, or clears their optional foreign keys, and allows no more.</summary>
    /// <returns>The number of such rows in each table that had some.</returns>
    public List<(string Table, long Count)> Remove()
    {
        if (!AreAllowed) return [];

        using var transaction = connection.BeginTransaction();
        Defer(connection);
        var keys = ForeignKey.AllOf(connection);

        // A deleted orphan can leave orphans of its own.
        long before;
        do
        {
            before = CountRemoved();
            foreach (var key in keys) connection.Run(Removal(key, key.IsViolated));
        }
        while (CountRemoved() > before);

        var counts = connection.Rows(
            $"SELECT Name, count(*) FROM {Mark} GROUP BY Name", row => (row.GetString(0), row.GetInt64(1)));
        var triggers = connection.Rows(
            $"SELECT name FROM sqlite_master WHERE name GLOB '{Mark}[0-9]*'", row => row.GetString(0));
        foreach (var trigger in triggers) connection.Run($"DROP TRIGGER {trigger}");
        connection.Run($"DROP TABLE {Mark}");
        Forgive(connection);
        transaction.Commit();
        AreAllowed = false;
        return counts;
    }

    private static string Removal(ForeignKey key, string condition) =>
        $"INSERT INTO {Mark} SELECT {SqliteText.Literal(key.Table)} FROM {SqliteText.Quote(key.Table)} "
        + $"WHERE {condition}; {key.DeleteRule} WHERE {condition}";

    private long CountRemoved() => (long)connection.Run($"SELECT count(*) FROM {Mark}")!;
}
