using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RaftAkka.Views.Models;

/// <summary>Names the values that each copy would invent for itself. It names none without a proof.</summary>
/// <param name="model">The model for design time, which has the seed data.</param>
/// <param name="again">The same model, created once more.</param>
internal sealed class InventedValues(IModel model, IModel again)
{
    private const string Differs = "would differ between instances";

    private readonly ValueText _text = new();

    public IEnumerable<string> Mistakes(ModelSchema schema)
    {
        foreach (var type in model.GetEntityTypes())
        {
            var twin = again.FindEntityType(type.Name) ?? type;
            foreach (var mistake in MistakesOfMembers(type, twin).Concat(MistakesOfSeeds(type, twin)))
                yield return mistake;
        }

        foreach (var column in schema.Tables.SelectMany(table => table.Columns))
            if (column.DefaultValueSql is { } sql && SqlDefaults.Varies(sql))
                yield return $"The default of {column.Table}.{column.Name}, {sql}, {Differs}. Take it from "
                    + "the event.";
    }

    // A static field reads the clock only once, so both models agree. No constant has a time within the life
    // of this process, to a fraction of a millisecond.
    private static bool IsReadFromClock(object? value)
    {
        var time = value switch
        {
            DateTime plain => plain.ToUniversalTime(),
            DateTimeOffset zoned => zoned.UtcDateTime,
            _ => default,
        };
        if (time.Ticks % TimeSpan.TicksPerMillisecond == 0) return false;

        using var process = Process.GetCurrentProcess();
        return time >= process.StartTime.ToUniversalTime().AddSeconds(-1) && time <= DateTime.UtcNow;
    }

    private IEnumerable<string> MistakesOfMembers(ITypeBase type, ITypeBase twin)
    {
        foreach (var property in type.GetDeclaredProperties())
        {
            // Within JSON, a key is only a position.
            var name = $"{type.ShortName()}.{property.Name}";
            if (property.ValueGenerated != ValueGenerated.Never && property.IsKey()
                && !property.IsForeignKey() && !type.IsMappedToJson())
                yield return $"The key {name} is generated, so it could differ between instances. Take it "
                    + "from the event, and mark it with [DatabaseGenerated(DatabaseGeneratedOption.None)].";
            else if (GeneratorVaries(property))
                yield return $"The value generator of {name} returns another value each time, so the rows "
                    + $"{Differs}. Take the value from the event.";

            if (property.TryGetDefaultValue(out var value)
                && twin.FindProperty(property.Name) is { } other && other.TryGetDefaultValue(out var second)
                && Varies(property, value, second))
                yield return $"The default of {name} is another value at each start, so the rows {Differs}. "
                    + "Use a constant, or take the value from the event.";
        }

        foreach (var complex in type.GetDeclaredComplexProperties())
        {
            var other = twin.FindComplexProperty(complex.Name) ?? complex;
            foreach (var mistake in MistakesOfMembers(complex.ComplexType, other.ComplexType))
                yield return mistake;
        }
    }

    private IEnumerable<string> MistakesOfSeeds(IEntityType type, IEntityType twin)
    {
        var rows = type.GetSeedData().Zip(twin.GetSeedData()).ToList();
        return type.GetProperties()
            .Where(property => rows.Exists(row => row.First.TryGetValue(property.Name, out var value)
                && row.Second.TryGetValue(property.Name, out var second) && Varies(property, value, second)))
            .Select(property => $"The seed data of {type.ShortName()}.{property.Name} is another value at "
                + $"each start, so the rows {Differs}. Give it a constant in HasData.");
    }

    // A converter may drop the difference, or may encrypt the same value differently each time.
    private bool Varies(IProperty property, object? value, object? second)
    {
        var converter = property.GetTypeMapping().Converter;
        var (stored, storedAgain) = (Store(value), Store(second));
        return IsReadFromClock(stored)
            || (_text.Of(value) != _text.Of(second) && _text.Of(stored) != _text.Of(storedAgain));

        object? Store(object? one) => converter?.ModelClrType.IsInstanceOfType(one) == true
            ? converter.ConvertToProvider(one)
            : one;
    }

    private bool GeneratorVaries(IProperty property)
    {
        if (property.GetValueGeneratorFactory() is not { } create) return false;

        try
        {
            return Varies(property, Generate(), Generate());
        }
        catch (Exception)
        {
            // It computes the value from the row, which this trial does not have.
            return false;
        }

        object? Generate()
        {
            var generator = create(property, property.DeclaringType);
            return generator.GeneratesTemporaryValues ? null : generator.Next(null!);
        }
    }
}
