using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RaftAkka.Views.Models;

/// <summary>
/// Names the values that each copy would invent for itself. It names none without a proof. Release 0.4.0 ran
/// models with most of them, and no query needs to read such a column, so those are only warnings.
/// </summary>
internal sealed class InventedValues
{
    private const string Differs = "would differ between instances";

    // No release has accepted the default of an entity that varies and has one of these words.
    private const string RefusedSql = "CURRENT_(TIME|DATE)|'now'|random|unixepoch";

    public InventedValues(IModel model, ModelSchema schema, GivenValues given)
    {
        // Within JSON, a key is only a position.
        List<IProperty> properties =
        [
            .. model.GetEntityTypes().Where(type => !type.IsMappedToJson())
                .SelectMany(type => type.GetDeclaredProperties()),
        ];
        foreach (var key in properties.Where(IsGeneratedKey))
            Mistakes.Add(
                $"The key {key.DeclaringType.ShortName()}.{key.Name} is generated, so it could differ "
                + "between instances. Take it from the event, and mark it with "
                + "[DatabaseGenerated(DatabaseGeneratedOption.None)].");

        AddSqlDefaults(schema, properties);
        foreach (var name in InventedAmong(given.Generated))
            Warnings.Add(
                $"The value generator of {name} returns another value each time, so the rows {Differs}. Take "
                + "the value from the event.");
        foreach (var name in InventedAmong(given.Defaults))
            Warnings.Add(
                $"The default of {name} is another value at each start, so the rows {Differs}. Use a "
                + "constant, or take the value from the event.");
        foreach (var name in InventedAmong(given.SeedRows.SelectMany(row => row)))
            Warnings.Add(
                $"The seed data of {name} is another value at each start, so the rows {Differs}. Give it a "
                + "constant in HasData.");
    }

    /// <summary>The view does not start with these.</summary>
    public List<string> Mistakes { get; } = [];

    public List<string> Warnings { get; } = [];

    private static bool IsGeneratedKey(IProperty property) =>
        property.ValueGenerated != ValueGenerated.Never && property.IsKey() && !property.IsForeignKey();

    private static IEnumerable<string> InventedAmong(IEnumerable<GivenValue> values) =>
        values.Where(value => value.IsInvented).Select(value => value.Property).Distinct();

    private void AddSqlDefaults(ModelSchema schema, List<IProperty> ofEntities)
    {
        foreach (var column in schema.Tables.SelectMany(table => table.Columns))
        {
            if (column.DefaultValueSql is not { } sql || !SqlDefaults.Varies(sql)) continue;

            var isRefused = Regex.IsMatch(sql, RefusedSql, RegexOptions.IgnoreCase)
                && ofEntities.Exists(property => property.GetDefaultValueSql() == sql);
            (isRefused ? Mistakes : Warnings).Add(
                $"The default of {column.Table}.{column.Name}, {sql}, {Differs}. Take it from the event.");
        }
    }
}
