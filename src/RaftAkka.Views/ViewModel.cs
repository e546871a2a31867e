using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RaftAkka.Views;

/// <summary>What the model of EF Core means for the rows of a view.</summary>
internal static class ViewModel
{
    private const string ClockOrChance = "CURRENT_(TIME|DATE)|'now'|random|unixepoch";

    /// <summary>Names the values that each copy would invent for itself.</summary>
    public static IEnumerable<string> Mistakes(IModel model)
    {
        // Within JSON, a key is only a position.
        var tables = model.GetEntityTypes().Where(type => !type.IsMappedToJson());
        foreach (var property in tables.SelectMany(type => type.GetDeclaredProperties()))
        {
            var name = $"{property.DeclaringType.ShortName()}.{property.Name}";
            var isGenerated = property.ValueGenerated != ValueGenerated.Never;
            if (isGenerated && property.IsKey() && !property.IsForeignKey())
                yield return $"The key {name} is generated, so it could differ from copy to copy. Take it "
                    + "from the event, and mark it with [DatabaseGenerated(DatabaseGeneratedOption.None)].";
            if (Regex.IsMatch(property.GetDefaultValueSql() ?? "", ClockOrChance, RegexOptions.IgnoreCase))
                yield return $"The default of {name} would differ from copy to copy. Take it from the event.";
        }
    }

    /// <summary>
    /// Has what the tables' SQL does not show: the members within JSON, the types that share a column type,
    /// and the numbers of enums.
    /// </summary>
    public static IEnumerable<string> Describe(IModel model) =>
        model.GetEntityTypes().SelectMany(Describe).Order(StringComparer.Ordinal);

    private static IEnumerable<string> Describe(ITypeBase type) => type.GetProperties()
        .Select(property => $"{type.ShortName()}.{property.Name} {property.ClrType} {MembersOf(property)}")
        .Concat(type.GetComplexProperties().SelectMany(complex => Describe(complex.ComplexType)));

    private static string MembersOf(IProperty property)
    {
        var type = property.GetElementType()?.ClrType ?? property.ClrType;
        type = Nullable.GetUnderlyingType(type) ?? type;
        var names = type.IsEnum ? Enum.GetNames(type) : [];
        return string.Join(',', names.Select(name => $"{name}={Enum.Parse(type, name):D}"));
    }
}
