using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Models;

/// <summary>Finds the columns on which a unique index, an alternate key or a check may depend.</summary>
internal static class ConstrainedColumns
{
    public static HashSet<TableColumn> Of(IModel model) =>
    [
        .. model.GetRelationalModel().Tables
            .SelectMany(table => ColumnsOf(table).Select(column => new TableColumn(table.Name, column.Name))),
    ];

    private static IEnumerable<IColumn> ColumnsOf(ITable table)
    {
        var indexes = table.Indexes.Where(index => index.IsUnique).ToList();
        var keys = table.UniqueConstraints.Where(key => !key.GetIsPrimaryKey());
        List<IColumn> unique =
            [.. indexes.SelectMany(index => index.Columns), .. keys.SelectMany(key => key.Columns)];
        List<string?> texts =
            [.. indexes.Select(index => index.Filter), .. table.CheckConstraints.Select(check => check.Sql)];
        if (unique.Count + texts.Count == 0) return [];

        // Nothing here parses SQL. A column too many only costs speed.
        texts.AddRange(table.Columns.Select(column => column.ComputedColumnSql));
        return unique.Concat(table.Columns.Where(column =>
            texts.Exists(sql => sql?.Contains(column.Name, StringComparison.OrdinalIgnoreCase) == true)));
    }
}
