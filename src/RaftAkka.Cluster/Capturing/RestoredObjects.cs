using System.Reflection;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Capturing;

/// <summary>
/// Gives an object back what was overwritten or removed since its <see cref="ObjectState"/>. It copies only
/// the objects on the way to such a part, and changes no original. What was only filled stays.
/// </summary>
internal sealed class RestoredObjects
{
    private readonly Dictionary<object, object> _copies = new(Types.ByReference);
    private readonly List<CopiedField> _fields = [];

    /// <exception cref="Exception">A collection cannot be built from its items.</exception>
    public object Restore(ObjectState earlier)
    {
        _copies.Clear();
        return Restore(earlier, earlier.Value, earlier.Value!.GetType())!;
    }

    /// <summary>Gives the copies the values that were assigned to their originals afterwards.</summary>
    public void TakeLaterAssignments()
    {
        foreach (var (field, original, copy, value) in _fields)
            if (field.GetValue(original) is var now && !Equals(now, value)) field.SetValue(copy, now);
    }

    private static Type ItemTypeOf(object collection) =>
        collection.GetType().ArgumentsAs(typeof(IEnumerable<>))?[0] ?? typeof(object);

    private static object Rebuild(object collection, object?[] items, Type declared)
    {
        var type = collection.GetType();
        if (Containers.IsWrapper(type))
        {
            var constructor = type.GetConstructors().Single();
            return constructor.Invoke([Collect(constructor.GetParameters()[0].ParameterType)]);
        }

        var shape = ShapeCatalog.Foreign.Of(type);
        if (shape is { Container: { } container, Members: [] })
        {
            // The container knows in which order to add them, which is the reverse for a stack.
            var listed = Collect(container.Item.MakeArrayType());
            var target = collection is Array array ? array.Clone() : null;
            return shape.Collect([.. shape.ItemsOf(listed)], container.ComparerOf(collection), target);
        }

        // A query, or a view such as the values of a dictionary, is stored as its items.
        return ShapeCatalog.Foreign.Of(declared).IsCollectionInterface
            ? Collect(declared)
            : throw new NotSupportedException($"A {type.Display()} cannot be built from its items.");

        object Collect(Type into) => ShapeCatalog.Foreign.Of(into).Collect([.. items], null, null);
    }

    private object? Restore(ObjectState earlier, object? now, Type declared)
    {
        // An object that is reached twice has its parts only in the first place.
        if (earlier.Value is { } shared && _copies.TryGetValue(shared, out var known)) return known;

        var isOverwritten = earlier.CompareWith(now).HasFlag(ObjectChange.Overwritten);
        if (!isOverwritten && !earlier.IsStill(now)) return now;
        if (earlier is not { Parts: { } parts, Value: { } value })
            return isOverwritten ? earlier.EarlierValue : now;

        var copy = ObjectParts.FieldsOf(value) is { } fields
            ? RestoreFields(value, fields, parts)
            : RestoreItems(earlier, parts, declared);
        if (copy is null) return isOverwritten ? value : now;

        return _copies[value] = copy;
    }

    /// <returns>Null if the object has lost nothing.</returns>
    private object? RestoreFields(object value, FieldInfo[] fields, IReadOnlyList<ObjectState> parts)
    {
        var present = Array.ConvertAll(fields, field => field.GetValue(value));
        var restored = fields.Select((field, at) => Restore(parts[at], present[at], field.FieldType))
            .ToArray();
        if (restored.SequenceEqual(present, ReferenceEqualityComparer.Instance)) return null;

        var copy = Types.ShallowCopy(value);
        foreach (var (at, field) in fields.Index())
        {
            field.SetValue(copy, restored[at]);
            _fields.Add(new CopiedField(field, value, copy, present[at]));
        }

        return copy;
    }

    /// <returns>Null if the collection has lost nothing.</returns>
    private object? RestoreItems(ObjectState earlier, IReadOnlyList<ObjectState> parts, Type declared)
    {
        var itemType = ItemTypeOf(earlier.Value!);
        var items = parts.Select(part => Restore(part, part.Value, itemType)).ToArray();
        var isWhole = !earlier.FindChange().HasFlag(ObjectChange.Overwritten)
            && items.SequenceEqual(parts.Select(part => part.Value), ReferenceEqualityComparer.Instance);
        return isWhole ? null : Rebuild(earlier.Value!, items, declared);
    }

    /// <summary>A field of a copy, and the value that its original had when it was copied.</summary>
    private sealed record CopiedField(FieldInfo Field, object Original, object Copy, object? Value);
}
