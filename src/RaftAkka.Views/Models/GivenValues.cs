using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RaftAkka.Views.Models;

/// <summary>A value that the model itself puts into a row.</summary>
/// <param name="Property">Such as <c>Order.Status</c>.</param>
/// <param name="Text">The value in words; null if it comes from a clock or from chance.</param>
internal sealed record GivenValue(string Property, string? Text)
{
    public bool IsInvented => Text is null;

    public override string ToString() => $"{Property} {Text ?? "varies"}";
}

/// <summary>
/// Reads the defaults, the generated values and the seed data of a model. It reads each value twice, to learn
/// which of them each start invents anew.
/// </summary>
internal sealed class GivenValues
{
    private readonly ValueText _text = new();

    /// <param name="model">The model for design time, which has the seed data.</param>
    /// <param name="again">The same model, created once more.</param>
    public GivenValues(IModel model, IModel again)
    {
        foreach (var type in model.GetEntityTypes())
        {
            var twin = again.FindEntityType(type.Name) ?? type;
            AddMembers(type, twin);
            AddSeeds(type, twin);
        }
    }

    public List<GivenValue> Defaults { get; } = [];

    /// <summary>A trial of each value generator that needs no row.</summary>
    public List<GivenValue> Generated { get; } = [];

    public List<GivenValue[]> SeedRows { get; } = [];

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

    private void AddMembers(ITypeBase type, ITypeBase twin)
    {
        foreach (var property in type.GetDeclaredProperties())
        {
            if (TryGenerate(property) is { } generated) Generated.Add(generated);
            if (!property.TryGetDefaultValue(out var value)) continue;

            var other = twin.FindProperty(property.Name) ?? property;
            Defaults.Add(Compare(property, value, other.TryGetDefaultValue(out var second) ? second : value));
        }

        foreach (var complex in type.GetDeclaredComplexProperties())
            AddMembers(complex.ComplexType, (twin.FindComplexProperty(complex.Name) ?? complex).ComplexType);
    }

    private void AddSeeds(IEntityType type, IEntityType twin)
    {
        var others = twin.GetSeedData().ToList();
        foreach (var (index, row) in type.GetSeedData().Index())
        {
            var other = others.ElementAtOrDefault(index) ?? row;
            var values = new List<GivenValue>();
            foreach (var property in type.GetProperties())
            {
                if (!row.TryGetValue(property.Name, out var value)) continue;

                var second = other.TryGetValue(property.Name, out var found) ? found : value;
                var name = $"{type.ShortName()}.{property.Name}";
                values.Add(Compare(property, value, second) with { Property = name });
            }

            SeedRows.Add([.. values]);
        }
    }

    private GivenValue? TryGenerate(IProperty property)
    {
        if (property.GetValueGeneratorFactory() is not { } create) return null;

        try
        {
            return Compare(property, Generate(), Generate());
        }
        catch (Exception)
        {
            // It computes the value from the row, which this trial does not have.
            return null;
        }

        object? Generate()
        {
            var generator = create(property, property.DeclaringType);
            return generator.GeneratesTemporaryValues ? null : generator.Next(null!);
        }
    }

    private GivenValue Compare(IProperty property, object? value, object? second)
    {
        var converter = property.GetTypeMapping().Converter;
        var stored = Store(value);

        // A converter may encrypt the same value differently each time. Then only its input can be compared.
        var (text, secondText) = _text.Of(stored) == _text.Of(Store(value))
            ? (_text.Of(stored), _text.Of(Store(second)))
            : (_text.Of(value), _text.Of(second));
        var isInvented = text != secondText || IsReadFromClock(value) || IsReadFromClock(stored);
        var name = $"{property.DeclaringType.ShortName()}.{property.Name}";
        return new GivenValue(name, isInvented ? null : text);

        object? Store(object? one) => converter?.ModelClrType.IsInstanceOfType(one) == true
            ? converter.ConvertToProvider(one)
            : one;
    }
}
