using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RaftAkka.Views.Models;

/// <summary>
/// Names the parts of a model that need a save after each event. SQLite applies a constraint only to saved
/// rows, so a batch could hide a violation or a cascade. EF Core gives an owned object to only one of the
/// rows that share it within a save. It leaves a column with a default out of the save while the value is 0
/// or null, even if a later event has set that, or the row replaces a removed one.
/// </summary>
internal static class BatchObstacles
{
    public static IEnumerable<string> Of(IModel model)
    {
        foreach (var type in model.GetEntityTypes())
        {
            if (type.IsOwned()) yield return $"the owned type {type.ShortName()}";
            else if (type.GetForeignKeys().Any()) yield return $"a foreign key of {type.ShortName()}";
        }

        foreach (var table in model.GetRelationalModel().Tables)
        {
            foreach (var index in table.Indexes.Where(index => index.IsUnique))
                yield return $"the unique index {index.Name}";
            foreach (var key in table.UniqueConstraints.Where(key => !key.GetIsPrimaryKey()))
                yield return $"the unique index of the alternate key {key.Name}";
            foreach (var check in table.CheckConstraints) yield return $"the check {check.Name}";
            foreach (var column in table.Columns.Where(IsFilledBySave))
                yield return $"the default or computed column {table.Name}.{column.Name}";
        }
    }

    private static bool IsFilledBySave(IColumn column) =>
        column.PropertyMappings.Any(mapping => mapping.Property.ValueGenerated != ValueGenerated.Never)
        && (column.TryGetDefaultValue(out _)
            || (column.DefaultValueSql ?? column.ComputedColumnSql) is not null);
}
