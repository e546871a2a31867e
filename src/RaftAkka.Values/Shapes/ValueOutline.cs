using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Describes a constant of the program, such as a default, so that a later release can compare its own
/// constant with it. Outlines are stored. They do not depend on the process, or on a collection's type.
/// </summary>
internal sealed class ValueOutline
{
    private const int PartsMax = 200;
    private const int DepthMax = 16;

    private int _parts;

    /// <returns>An undefined element if the value is too large, or has a cycle.</returns>
    public static JsonElement Of(object? value, Shape declared)
    {
        var outline = new ValueOutline();
        var json = outline.Describe(value, declared, depth: 0);
        return outline._parts > PartsMax ? default : JsonElement.Parse(json?.ToJsonString() ?? "null");
    }

    /// <summary>Whether two outlines mean the same. A member that only one of them has is ignored.</summary>
    public static bool Agree(JsonElement a, JsonElement b) => (a.ValueKind, b.ValueKind) switch
    {
        (JsonValueKind.Undefined, _) or (_, JsonValueKind.Undefined) => true,
        (JsonValueKind.Object, JsonValueKind.Object) => a.EnumerateObject()
            .All(one => !b.TryGetProperty(one.Name, out var other) || Agree(one.Value, other)),
        (JsonValueKind.Array, JsonValueKind.Array) => a.GetArrayLength() == b.GetArrayLength()
            && a.EnumerateArray().Zip(b.EnumerateArray()).All(pair => Agree(pair.First, pair.Second)),
        (JsonValueKind.Number, JsonValueKind.String) or (JsonValueKind.String, JsonValueKind.Number) =>
            a.ToString() == b.ToString(),
        _ => JsonElement.DeepEquals(a, b),
    };

    /// <summary>The members that hold data, and that are the same in every version of .NET.</summary>
    public static IEnumerable<Slot> DataOf(Shape shape)
    {
        var type = shape.Type;
        var isTuple = type.IsAssignableTo(typeof(ITuple)) || type.IsMadeFrom(typeof(KeyValuePair<,>));
        var position = shape.Union?.Cases.FirstOrDefault(one => one.Class == type)?.NumberName;
        return shape.Members
            .Where(one => one is { IsCache: false, Json: not { IsExtensionData: true } })
            .Where(one => one.StoredName != position)
            .Where(one => isTuple || one.Field is not { IsPublic: false, DeclaringType: { } owner }
                || !owner.IsOfDotNet())
            .OrderBy(one => one.StoredName, StringComparer.Ordinal);
    }

    /// <summary>The collection within a read-only wrapper of .NET; null for other types.</summary>
    public static Slot? WrappedBy(Shape shape) =>
        shape.Type.IsOfDotNet() && shape.Members is [{ Name: "Items" } items] ? items : null;

    private JsonNode? Describe(object? value, Shape declared, int depth)
    {
        if (depth > DepthMax) _parts = PartsMax;
        if (++_parts > PartsMax || declared.Normalize(value) is not { } held) return null;

        declared = declared.WithoutConverter;
        var shape = declared.Type == typeof(object) ? declared.Catalog.Of(held.GetType()) : declared.Of(held);
        if (shape.Scalar is { } scalar) return Describe(held, scalar);
        if (WrappedBy(shape) is { } wrapped) return Describe(wrapped.Get(held), wrapped.Shape, depth);
        if (shape.Container is { } container)
        {
            var items = shape.ItemsOf(held).Take(PartsMax).Select(at => Describe(at, shape.Item, depth + 1));
            if (container.IsOrdered) return new JsonArray([.. items]);

            return new JsonArray([.. items.OrderBy(item => item?.ToJsonString(), StringComparer.Ordinal)]);
        }

        var members = new JsonObject();
        var constant = shape.Union is null ? shape.Statics.ConstantName(held) : null;
        if (shape.Union is { } union) members["$case"] = union.CaseOf(held).StoredName;
        else if (declared.Subtypes is not []) members["$type"] = declared.NameOf(shape) ?? "";
        if (constant is not null) members["$static"] = constant;

        // Describe a nested static instance by name only: such instances may refer to each other, and each
        // has an outline of its own.
        if (constant is not null && depth > 0) return members;

        foreach (var member in DataOf(shape).Where(one => !one.IsAmbient))
            members[KeyOf(member)] = Describe(member.GetFilled(held), member.Shape, depth + 1);
        return members;
    }

    private static JsonNode? Describe(object value, Scalar scalar)
    {
        if (scalar.EnumText is { } names) return names.NamesOf(value);

        var text = scalar.Format(value);
        var isNumber =
            value is decimal || (scalar.Type.IsPrimitive && value is not char && char.IsDigit(text[^1]));
        return isNumber || value is bool ? JsonNode.Parse(text) : text;
    }

    // Normalizes the name, so that turning a field into a property is no change.
    private static string KeyOf(Slot member) => member.StoredName.TrimStart('_').ToLowerInvariant();
}
