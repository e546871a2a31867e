using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Numerics;
using System.Reflection;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Finds out whether the values of a type can never change, so that a reference to one is a consistent copy.
/// If in doubt, they can.
/// </summary>
internal static class Immutability
{
    private static readonly FrozenSet<Type> Simple = FrozenSet.Create<Type>(
        typeof(string), typeof(decimal), typeof(DateTime), typeof(DateTimeOffset), typeof(TimeSpan), typeof(DateOnly),
        typeof(TimeOnly), typeof(Guid), typeof(Uri), typeof(Version), typeof(BigInteger), typeof(Int128), typeof(UInt128));

    public static bool IsImmutable(Type type) => IsImmutable(type, []);

    /// <summary>All instance fields of a type, including those of its base types.</summary>
    public static IEnumerable<FieldInfo> FieldsOf(Type type)
    {
        const BindingFlags own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        for (var at = type; at is not null && at != typeof(object) && at != typeof(ValueType); at = at.BaseType)
            foreach (var field in at.GetFields(own)) yield return field;
    }

    private static bool IsImmutable(Type type, HashSet<Type> seen)
    {
        // A type that refers to itself is as immutable as its other parts.
        if (type.IsPrimitive || type.IsEnum || Simple.Contains(type) || !seen.Add(type)) return true;
        if (Nullable.GetUnderlyingType(type) is { } underlying) return IsImmutable(underlying, seen);
        if (IsImmutableCollection(type)) return type.GetGenericArguments().All(item => IsImmutable(item, seen));
        if (type.IsInterface || type.IsArray || type.IsPointer || type == typeof(object)) return false;

        // The codec only accepts the known subtypes.
        var subtypes = DerivedTypes.Of(type);
        if (type.IsAbstract && subtypes.Count == 0) return false;
        if (!subtypes.All(one => IsImmutable(one.Type, seen))) return false;

        // The fields of a struct change only with the variable that contains it.
        return FieldsOf(type).All(field => (field.IsInitOnly || type.IsValueType) && IsImmutable(field.FieldType, seen));
    }

    // Not their builders, which are nested types.
    private static bool IsImmutableCollection(Type type) =>
        type is { IsGenericType: true, IsNested: false }
        && (type.Namespace == typeof(ImmutableArray).Namespace || type.Namespace == typeof(FrozenSet).Namespace);
}
