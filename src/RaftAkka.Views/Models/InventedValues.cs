using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RaftAkka.Views.Models;

/// <summary>
/// Finds values that each copy of a view would generate differently. It only reports those that it can prove.
/// </summary>
internal static class InventedValues
{
    private const string Differs = "would differ between instances";

    private const string WayOut = "If no query needs it, mark the context with [AllowNonDeterministic].";

    // Types mapped to JSON are exempt, because their generated key is only a position in an array.
    public static IEnumerable<string> InKeys(IModel model) =>
        from type in model.GetEntityTypes()
        where !type.IsMappedToJson()
        from key in type.GetDeclaredProperties()
        where key.ValueGenerated != ValueGenerated.Never && key.IsKey() && !key.IsForeignKey()
        select $"The key {key.DeclaringType.ShortName()}.{key.Name} is generated, so it could differ "
            + "between instances. Take it from the event, and mark it with "
            + "[DatabaseGenerated(DatabaseGeneratedOption.None)].";

    public static IEnumerable<string> InColumns(ModelSchema schema, GivenValues given)
    {
        foreach (var column in schema.Tables.SelectMany(table => table.Columns))
            if (column.DefaultValueSql is { } sql && SqlDefaults.Varies(sql))
                yield return $"The default of {column.Table}.{column.Name}, {sql}, {Differs}. Take the value "
                    + $"from the event. {WayOut}";
        foreach (var name in InventedAmong(given.Generated))
            yield return $"The value generator of {name} returns another value each time, so the rows "
                + $"{Differs}. Take the value from the event. {WayOut}";
        foreach (var name in InventedAmong(given.Defaults))
            yield return $"The default of {name} is another value at each start, so the rows {Differs}. Use "
                + $"a constant, or take the value from the event. {WayOut}";
        foreach (var name in InventedAmong(given.SeedRows.SelectMany(row => row)))
            yield return $"The seed data of {name} is another value at each start, so the rows {Differs}. "
                + $"Give it a constant in HasData. {WayOut}";
    }

    private static IEnumerable<string> InventedAmong(IEnumerable<GivenValue> values) =>
        values.Where(value => value.IsInvented).Select(value => value.Property).Distinct();
}
