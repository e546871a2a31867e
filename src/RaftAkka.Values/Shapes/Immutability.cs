using System.Reflection;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Determines whether a type's values are immutable, so that a reference to one is as good as a copy. When in
/// doubt, the type counts as mutable.
/// </summary>
internal static class Immutability
{
    /// <summary>All instance fields of a type, including those of its base types.</summary>
    public static IEnumerable<FieldInfo> FieldsOf(Type type) =>
        type.WithBases().SelectMany(one => one.GetFields(Types.Own));

    public static bool IsImmutable(Type type, HashSet<Type>? seen = null)
    {
        // Comparable scalars (numbers, strings and times) are immutable. A type that was already seen counts
        // as immutable here, so that a recursive type is judged by its other fields.
        if (Scalar.Of(type) is not null && type.IsAssignableTo(typeof(IComparable))) return true;
        if (type.IsPrimitive || type == typeof(Uri) || !(seen ??= []).Add(type)) return true;
        if (Nullable.GetUnderlyingType(type) is { } underlying) return IsImmutable(underlying, seen);
        if (type is { IsGenericType: true, IsNested: false }   // Not their builders, which are nested types.
            and { Namespace: "System.Collections.Immutable" or "System.Collections.Frozen" })
            return type.GetGenericArguments().All(item => IsImmutable(item, seen));
        if (type.IsInterface || type.IsArray || type.IsPointer || type == typeof(object)) return false;

        // A Nest<T> may have a field of type Nest<List<T>>, and so on for ever.
        if (type.IsGenericType && type.Nesting() > 16) return false;

        // Checking the known subtypes is enough, because the codec accepts no others.
        var subtypes = DerivedTypes.Of(type);
        if ((type.IsAbstract && subtypes.Count == 0) || !subtypes.All(one => IsImmutable(one.Type, seen))) return false;

        // The fields of a struct change only with the variable that contains it.
        return FieldsOf(type).All(field => (field.IsInitOnly || type.IsValueType) && IsImmutable(field.FieldType, seen));
    }
}
