using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Models;

/// <summary>Finds the columns on which a unique index, an alternate key or a check may depend.</summary>
internal static class ConstrainedColumns
{
    public static Dictionary<TableColumn, ColumnConstraint> Of(IModel model) =>
        model.GetRelationalModel().Tables.SelectMany(ColumnsOf).ToDictionary();

    private static IEnumerable<(TableColumn, ColumnConstraint)> ColumnsOf(ITable table)
    {
        var indexes = table.Indexes.Where(index => index.IsUnique).ToList();
        var keys = table.UniqueConstraints.Where(key => !key.GetIsPrimaryKey());
        List<IColumn> unique =
            [.. indexes.SelectMany(index => index.Columns), .. keys.SelectMany(key => key.Columns)];
        List<string?> texts =
            [.. indexes.Select(index => index.Filter), .. table.CheckConstraints.Select(check => check.Sql)];
        if (unique.Count + texts.Count == 0) yield break;

        texts.AddRange(table.Columns.Select(column => column.ComputedColumnSql));
        var sql = string.Join(' ', texts);
        foreach (var column in table.Columns)
        {
            var name = new TableColumn(table.Name, column.Name);
            if (Mentions(sql, column)) yield return (name, ColumnConstraint.Opaque);
            else if (unique.Contains(column))
                yield return (name, IsText(column) ? ColumnConstraint.UniqueText : ColumnConstraint.Opaque);
        }
    }

    // Nothing here parses SQL. A column too many only costs speed.
    private static bool Mentions(string sql, IColumn column) => Regex.IsMatch(
        sql, $@"(?<!\w){Regex.Escape(column.Name)}(?!\w)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    // EF Core may set a foreign key only when it saves, and SQLite a generated value.
    private static bool IsText(IColumn column) =>
        column is { StoreType: "TEXT", Collation: null } && column.PropertyMappings.All(mapping =>
            mapping is { TypeMapping.Converter: null, Property.ValueGenerated: ValueGenerated.Never }
            && mapping.Property.ClrType == typeof(string) && !mapping.Property.IsForeignKey());
}
