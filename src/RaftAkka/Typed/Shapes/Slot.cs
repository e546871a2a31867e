using System.Text.Json.Serialization.Metadata;

namespace RaftAkka.Typed.Shapes;

/// <summary>A member of a type: a field, or a property that stands for ignored fields.</summary>
internal sealed class Slot(ShapeCatalog catalog, Type type)
{
    /// <summary>The name in the source code.</summary>
    public required string Name { get; init; }

    /// <summary>The name in the field format, unique within the type.</summary>
    public required string StoredName { get; init; }

    public required Func<object, object?> Get { get; init; }

    /// <summary>Null if only a constructor takes the value.</summary>
    public required Action<object, object?>? Set { get; init; }

    /// <summary>The property of plain JSON that shows the member; null if none does.</summary>
    public required JsonPropertyInfo? Json { get; init; }

    /// <summary>Whether this is a property, whose setter may need a constructed object.</summary>
    public bool IsSurrogate { get; init; }

    /// <summary>Whether the initializer may give another value on another server or day.</summary>
    public bool IsAmbient { get; init; }

    /// <summary>The getter that fills this field at its first call; null for ordinary fields.</summary>
    public Func<object, object?>? LazyGetter { get; init; }

    /// <summary>Whether a getter computes the field from other data.</summary>
    public bool IsCache { get; init; }

    public Type Type => type;

    public Shape Shape => field ??= catalog.Of(type, Json);

    /// <summary>Whether plain JSON passes the value to a setter or a constructor.</summary>
    public bool IsSetByJson => Json is { Set: not null } or { AssociatedParameter: not null };

    /// <summary>The value that the field has once its getter has run. The owner does not change.</summary>
    public object? GetFilled(object owner)
    {
        var value = Get(owner);
        if (LazyGetter is null || (value is not null && !type.IsValueType)) return value;

        var copy = Types.ShallowCopy(owner);
        LazyGetter(copy);
        return Get(copy);
    }
}
