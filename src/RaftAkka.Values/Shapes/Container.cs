using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace RaftAkka.Typed.Shapes;

/// <summary>A collection type: how to list its items, and how to make one of items.</summary>
/// <param name="Type">The collection type.</param>
/// <param name="Item">The type of its items; pairs for a dictionary.</param>
/// <param name="IsOrdered">Whether the order of the items is part of the value.</param>
internal sealed record Container(Type Type, Type Item, bool IsOrdered)
{
    private readonly PropertyInfo? _values = Type.GetProperty("ValueComparer");
    private readonly PropertyInfo? _comparer =
        Type.GetProperty("KeyComparer") ?? Type.GetProperty("Comparer");

    /// <summary>The items, in the order in which to add them.</summary>
    public Func<object, IEnumerable> Items { get; init; } = collection => (IEnumerable)collection;

    /// <summary>Adds an item to the result of <see cref="CreateEmpty"/>; null if nothing can.</summary>
    public Action<object, object?>? Add { get; init; }

    /// <summary>Makes the collection of its items and its comparer; null if items are added.</summary>
    public Func<List<object?>, object?, object>? Build { get; init; }

    /// <summary>Makes a collection with the same items at once; null if they must be added.</summary>
    public Func<object, object>? Copy { get; init; }

    /// <summary>Whether a collection of .NET finds one of its own items; null if it cannot search.</summary>
    public Func<object, object?, bool>? Finds { get; init; }

    /// <summary>The fields besides the items. They are not stored, so rebuilding must set them.</summary>
    public Slot[] Extras { get; init; } = [];

    public Type? ComparerType => _comparer?.PropertyType;

    /// <summary>The comparer of a collection; null if it behaves like the default one.</summary>
    public object? ComparerOf(object collection) => Unusual(_values, collection) is null
        ? Unusual(_comparer, collection)
        : throw new NotSupportedException(
            $"The ValueComparer of {Type.Display()} cannot be stored. Use the default one.");

    private static object? Unusual(PropertyInfo? property, object collection) =>
        property?.GetValue(collection) is { } one && !Comparers.IsDefault(one, property.PropertyType)
            ? one : null;

    /// <summary>Creates a collection, or a subclass of it without the items of its constructor.</summary>
    public object CreateEmpty(Type actual, object? comparer)
    {
        // Reflection does not call the constructor of an abstract class, such as KeyedCollection.
        if (Type.IsAbstract || (actual == Type && comparer is null))
            return Activator.CreateInstance(actual, nonPublic: true)!;

        var collection = RuntimeHelpers.GetUninitializedObject(actual);
        var constructor = Type.GetConstructor(Types.Own, comparer is null ? [] : [ComparerType!])!;
        constructor.Invoke(collection, comparer is null ? [] : [comparer]);
        return collection;
    }

    public static int[] LengthsOf(Array array) =>
        [.. Enumerable.Range(0, array.Rank).Select(array.GetLength)];

    /// <summary>Puts the items into an empty collection, or into an array of the right lengths.</summary>
    public object Fill(object collection, List<object?> items)
    {
        if (collection is not Array array)
        {
            foreach (var item in items) Add!(collection, item);
            return collection;
        }

        if (array.Rank == 1)
        {
            for (var at = 0; at < items.Count; at++) array.SetValue(items[at], at);
            return array;
        }

        var place = new int[array.Rank];
        foreach (var item in items)
        {
            array.SetValue(item, place);
            for (var at = place.Length - 1; ++place[at] == array.GetLength(at) && at > 0; at--) place[at] = 0;
        }

        return array;
    }
}
