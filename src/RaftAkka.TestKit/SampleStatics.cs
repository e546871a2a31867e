using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.TestKit;

/// <summary>
/// The static instances in one sample, with their fields. The sample's bytes and its value in the test both
/// only name such an instance, so a second file keeps what its fields were, with one line for each instance.
/// </summary>
internal sealed class SampleStatics(string samplePath, IEnumerable<ValuePart> parts)
{
    private const string Separator = " = ";

    private readonly string _path = Path.ChangeExtension(samplePath, ".statics");

    private readonly string[] _lines =
    [
        .. parts.Where(part => part.StaticName is not null)
            .Select(part => NameOf(part) + Separator + ContentOf(part, []))
            .Distinct().Order(StringComparer.Ordinal),
    ];

    public string FileName => Path.GetFileName(_path);

    public bool IsEmpty => _lines is [];

    public bool IsSaved => File.Exists(_path);

    public void Save() => File.WriteAllLines(_path, _lines);

    /// <returns>Null if each instance has the fields that the file has for it.</returns>
    public string? FindChange()
    {
        var saved = File.ReadAllLines(_path);
        if (_lines.Except(saved).FirstOrDefault()?.Split(Separator, 2) is not [var name, var now])
            return null;

        var before = saved.Except(_lines)
            .FirstOrDefault(line => line.StartsWith(name + Separator, StringComparison.Ordinal));
        return $"the static instance {name} is {now}, but was "
            + $"{before?.Split(Separator, 2)[1] ?? "not in the sample"}. It is stored by name, so old events "
            + "change with it. Undo the change, and give the new value another name. If you mean to change "
            + $"old events, delete {FileName}, and run the test again.";
    }

    // An instance in another class already has that class in its name.
    private static string NameOf(ValuePart part) => part.StaticName!.Contains('.')
        ? part.StaticName
        : $"{DerivedTypes.NameOf(part.Shape.Type)}.{part.StaticName}";

    private static string TextOf(object? value, Shape declared, object[] outer) =>
        ValuePart.Of(value, declared) switch
        {
            null => "null",
            { StaticName: not null } part => NameOf(part),
            _ when outer.Contains(value!, Types.ByReference) => "cycle",
            { Shape: { Union: null, Container: null } } part =>
                declared.NameOf(part.Shape) + ContentOf(part, outer),
            var part => ContentOf(part, outer),
        };

    private static string ContentOf(ValuePart part, object[] outer)
    {
        var (value, shape) = part;
        if (shape.Scalar is { } scalar) return JsonSerializer.Serialize(scalar.Format(value));
        if (shape.HasListedWriter || shape.Kind == ShapeKind.Converted)
            return JsonSerializer.Serialize(value, shape.WritingContract);

        object[] path = [.. outer, value];
        var unionCase = shape.Union?.CaseOf(value);
        var members = shape.Members
            .Where(one => !one.IsCache && !one.IsAmbient && one.StoredName != unionCase?.NumberName)
            .Select(one => $"{one.StoredName}: {TextOf(one.GetFilled(value), one.Shape, path)}")
            .Order(StringComparer.Ordinal);
        var items = shape.Container is null
            ? []
            : shape.ItemsOf(value).Select(item => TextOf(item, shape.Item, path));
        if (shape.Container is { IsOrdered: false }) items = items.Order(StringComparer.Ordinal);

        return $"{unionCase?.StoredName}{{ {string.Join(", ", members.Concat(items))} }}";
    }
}
