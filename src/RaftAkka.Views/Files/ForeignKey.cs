using Microsoft.Data.Sqlite;

namespace RaftAkka.Views.Files;

/// <summary>One foreign key in a view's file, as parts of SQL.</summary>
/// <param name="Table">The table that has the key.</param>
/// <param name="Id">Its number within that table.</param>
/// <param name="Parent">The table that it refers to.</param>
/// <param name="Columns">Its columns.</param>
internal sealed record ForeignKey(string Table, long Id, string Parent, List<ForeignKey.Column> Columns)
{
    // A key that names no columns of its parent refers to the primary key.
    private const string ColumnsOfAll = """
        SELECT t.name, k.id, k.[table], k.[from], p.name,
            k.on_delete <> 'CASCADE' AND NOT c.[notnull] AND NOT c.hidden
        FROM sqlite_master t
        JOIN pragma_foreign_key_list(t.name) k
        JOIN pragma_table_xinfo(t.name) c ON c.name = k.[from]
        JOIN pragma_table_xinfo(k.[table]) p
            ON iif(k.[to] IS NULL, p.pk = k.seq + 1, p.name = k.[to] COLLATE NOCASE)
        WHERE t.type = 'table' AND t.name NOT IN (SELECT name FROM pragma_table_list WHERE wr)
        """;

    /// <summary>What happens to a row without its parent: a statement that lacks its condition.</summary>
    public string DeleteRule => Columns.FindAll(column => column.IsCleared) is [_, ..] cleared
        ? $"UPDATE {SqliteText.Quote(Table)} SET "
            + string.Join(", ", cleared.Select(column => $"{column.Name} = NULL"))
        : $"DELETE FROM {SqliteText.Quote(Table)}";

    /// <summary>The condition for a row whose parent is missing.</summary>
    public string IsViolated =>
        $"_rowid_ IN (SELECT rowid FROM pragma_foreign_key_check({SqliteText.Literal(Table)}) "
        + $"WHERE fkid = {Id})";

    /// <summary>In a trigger of the parent table, the condition for a row that refers to NEW.</summary>
    public string HasNewParent =>
        string.Join(" AND ", Columns.Select(column => $"{column.Name} = NEW.{column.InParent}"));

    /// <summary>In such a trigger, a query for the parent that already has the key of NEW.</summary>
    public string ParentWithNewKey => $"SELECT 1 FROM {SqliteText.Quote(Parent)} WHERE "
        + string.Join(" AND ", Columns.Select(column => $"{column.InParent} = NEW.{column.InParent}"));

    public static List<ForeignKey> AllOf(SqliteConnection connection) =>
    [
        .. connection
            .Rows(ColumnsOfAll, row => (
                Key: (Table: row.GetString(0), Id: row.GetInt64(1), Parent: row.GetString(2)),
                Column: new Column(
                    Name: SqliteText.Quote(row.GetString(3)),
                    InParent: SqliteText.Quote(row.GetString(4)),
                    IsCleared: row.GetBoolean(5))))
            .GroupBy(
                row => row.Key, row => row.Column,
                (key, columns) => new ForeignKey(key.Table, key.Id, key.Parent, [.. columns])),
    ];

    /// <param name="Name">Its quoted name.</param>
    /// <param name="InParent">The quoted name of the column that it refers to.</param>
    /// <param name="IsCleared">Whether it is optional, and its key does not cascade.</param>
    internal sealed record Column(string Name, string InParent, bool IsCleared);
}
