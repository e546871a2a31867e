using System.Collections;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Implemented by attributes that let a reader skip a message's member that it does not know.
/// </summary>
internal interface IMarksIgnorable;

/// <summary>A member of a type: a field, or a property that is stored in place of ignored fields.</summary>
internal sealed class Slot(ShapeCatalog catalog, Type type)
{
    private bool? _isIgnorable;

    /// <summary>The name in the source code.</summary>
    public required string Name { get; init; }

    /// <summary>The name in the field format, unique within the type.</summary>
    public required string StoredName { get; init; }

    public required Func<object, object?> Get { get; init; }

    /// <summary>Null if only a constructor takes the value.</summary>
    public required Action<object, object?>? Set { get; init; }

    /// <summary>The JSON property that exposes the member; null if none does.</summary>
    public required JsonPropertyInfo? Json { get; init; }

    /// <summary>Whether this is a property, whose setter may need a constructed object.</summary>
    public bool IsSurrogate => Field is null;

    /// <summary>Whether the initializer may give another value on another server or day.</summary>
    public bool IsAmbient { get; init; }

    /// <summary>The getter that fills this field at its first call; null for ordinary fields.</summary>
    public Func<object, object?>? LazyGetter { get; init; }

    /// <summary>Whether a getter computes the field from other data.</summary>
    public bool IsCache { get; init; }

    /// <summary>Null for a property.</summary>
    public FieldInfo? Field { get; init; }

    /// <summary>The field that holds the value of a property; null if that is not known.</summary>
    public Slot? Behind { get; init; }

    /// <summary>
    /// Whether a reader checks that the property's getter returns the value that was stored.
    /// </summary>
    public bool IsChecked { get; init; }

    /// <summary>
    /// Whether the property is computed, and its value in data from release 0.1.1 cannot be used for a
    /// comparison.
    /// </summary>
    public bool MayDiffer { get; init; }

    /// <summary>Whether this is a property whose accessors only read and write its own field.</summary>
    public bool IsAutomatic { get; init; }

    /// <summary>Whether the property has no setter, so a read populates the object from its getter.</summary>
    public bool IsFilled { get; init; }

    public Slot Holder => Behind ?? this;

    /// <summary>Whether a setter or a constructor takes the value of a property.</summary>
    public bool IsPassed => IsSurrogate && (Set is not null || Json?.AssociatedParameter is not null);

    public bool IsComputed => IsSurrogate && !IsPassed && Behind is null;

    public Type Type => type;

    public Shape Shape => field ??= catalog.Of(type, Json);

    /// <summary>Whether plain JSON passes the value to a setter or a constructor.</summary>
    public bool IsSetByJson => Json is { Set: not null } or { AssociatedParameter: not null };

    /// <summary>
    /// Whether plain JSON may omit the member even though the writer's version of the type had it.
    /// </summary>
    public bool MayBeOmitted(ValueRole role) => Json is not { Options: var options }
        ? role != ValueRole.State
        : Json.ShouldSerialize is not null || Json.IsExtensionData
            || options.DefaultIgnoreCondition != JsonIgnoreCondition.Never
            || (!IsSetByJson && (options.IgnoreReadOnlyProperties || options.IgnoreReadOnlyFields));

    /// <summary>
    /// Whether a reader without the member may skip it, even if its value is not the default.
    /// </summary>
    public bool IsIgnorable(ValueRole role) =>
        role == ValueRole.Message && (_isIgnorable ??= HasAttribute(typeof(IMarksIgnorable)));

    /// <summary>Whether the field or its property has an attribute.</summary>
    public bool HasAttribute(Type attribute)
    {
        var properties = Field?.DeclaringType!.GetProperties(Types.Own).Where(one => one.Name == Name) ?? [];
        ICustomAttributeProvider?[] places = [Field, Json?.AttributeProvider, .. properties];
        return places.Any(place => place?.IsDefined(attribute, inherit: true) == true);
    }

    public bool IsField(MemberInfo used) => Field?.HasSameMetadataDefinitionAs(used) == true;

    /// <summary>Whether a property of the given type can expose the field's value, or its items.</summary>
    public bool Fits(Type shown) => shown.IsAssignableFrom(type) || (Shape.Container is { } all
        && shown.IsAssignableTo(typeof(IEnumerable<>).MakeGenericType(all.Item)));

    /// <summary>
    /// Whether the getter returns the given value, ignoring comparers; null if that is unknown.
    /// </summary>
    public bool? Shows(object owner, object? value)
    {
        if (!IsChecked || (IsPassed && Shape.Container is { IsOrdered: true, ComparerType: not null }))
            return null;

        object? shown = null;
        return Construction.Try(() => shown = Get(owner)) && (Shape.Scalar is not null
            ? ValueDiff.AreSame(shown, value, Shape)
            : Equals(shown, value) || ValueHash.Of(shown!, Shape) == ValueHash.Of(value!, Shape));
    }

    /// <summary>
    /// Clears and returns the object behind a get-only property, so that a read can populate it and keep its
    /// comparer. Returns null if the object cannot be populated.
    /// </summary>
    public object? Emptied(object owner)
    {
        object? kept = null;
        var isReadOnly = Shape.IsCollectionInterface && type.ArgumentsAs(typeof(ICollection<>)) is null;
        if (Shape.Kind != ShapeKind.Composite || isReadOnly) return null;

        Behind?.LazyGetter?.Invoke(owner);
        Construction.Try(() => kept = Holder.Get(owner));
        if (kept is null || catalog.Of(kept.GetType()) is not { Contract.CreateObject: not null } actual)
            return null;

        // A ReadOnlyMemory has an empty default, but no way to add to it.
        if (actual.Container is { Add: null } && actual.Type.ArgumentsAs(typeof(ICollection<>)) is null)
            return null;

        if (kept is IEnumerable) actual.Clear?.Invoke(kept, null);
        return kept;
    }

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
