using System.Reflection;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Finds out whether the values of a type can never change, so that a reference to one is a consistent copy.
/// If in doubt, they can.
/// </summary>
internal static class Immutability
{
    /// <summary>All instance fields of a type, including those of its base types.</summary>
    public static IEnumerable<FieldInfo> FieldsOf(Type type) =>
        type.WithBases().SelectMany(one => one.GetFields(Types.Own));

    public static bool IsImmutable(Type type, HashSet<Type>? seen = null)
    {
        // Numbers, texts and times have an order. A type that refers to itself is as immutable as its rest.
        if (Scalar.Of(type) is not null && type.IsAssignableTo(typeof(IComparable))) return true;
        if (type.IsPrimitive || type == typeof(Uri) || !(seen ??= []).Add(type)) return true;
        if (Nullable.GetUnderlyingType(type) is { } underlying) return IsImmutable(underlying, seen);
        if (type is { IsGenericType: true, IsNested: false }   // Not their builders, which are nested types.
            and { Namespace: "System.Collections.Immutable" or "System.Collections.Frozen" })
            return type.GetGenericArguments().All(item => IsImmutable(item, seen));
        if (type.IsInterface || type.IsArray || type.IsPointer || type == typeof(object)) return false;

        // A Nest<T> may have a field of type Nest<List<T>>, and so on for ever.
        if (type.IsGenericType && type.Nesting() > 16) return false;

        // The codec only accepts the known subtypes.
        var subtypes = DerivedTypes.Of(type);
        if ((type.IsAbstract && subtypes.Count == 0) || !subtypes.All(one => IsImmutable(one.Type, seen))) return false;

        // The fields of a struct change only with the variable that contains it.
        return FieldsOf(type).All(field => (field.IsInitOnly || type.IsValueType) && IsImmutable(field.FieldType, seen));
    }
}
