using System.Reflection;
using System.Text.Json.Serialization;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// The subtypes of a type, and the names that they have in JSON: those of its <see
/// cref="JsonDerivedTypeAttribute"/>, and all others in its assembly, by the names of the types.
/// </summary>
internal static class DerivedTypes
{
    /// <summary>The subtypes that a name identifies. A declared name wins over a type's own name.</summary>
    public static IReadOnlyList<(Type Type, string Name)> Of(Type type)
    {
        if (type.IsSealed || type.IsOfDotNet()) return [];

        var declared = Declared(type);
        var found = Found(type).Except(declared.Select(one => one.Type)).GroupBy(one => one.Name)
            .Where(same => same.Count() == 1 && !declared.Exists(one => one.Name == same.Key));
        return [.. declared, .. found.Select(same => (same.Single(), same.Key))];
    }

    public static List<(Type Type, string Name)> Declared(Type type) =>
    [
        .. type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false)
            .Select(one => (one.DerivedType, $"{one.TypeDiscriminator ?? one.DerivedType.Name}")),
    ];

    /// <summary>A name that two subtypes share; null if there is none, or if attributes decide.</summary>
    public static string? AmbiguousName(Type type) => Declared(type).Count > 0
        ? null
        : Found(type).GroupBy(one => one.Name).FirstOrDefault(same => same.Count() > 1)?.Key;

    private static IEnumerable<Type> Found(Type type) => TypesOf(type.Assembly)
        .Where(one => !one.IsAbstract)
        .Select(one => one.IsGenericTypeDefinition ? Close(one, type) : one)
        .OfType<Type>()
        .Where(one => one != type && type.IsAssignableFrom(one));

    public static IEnumerable<Type> TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException e)
        {
            return e.Types.OfType<Type>();
        }
    }

    /// <summary>Success&lt;T&gt; as a subtype of Result&lt;T&gt;; null if it is none.</summary>
    public static Type? Close(Type definition, Type type)
    {
        if (definition.GetGenericArguments().Length != type.GenericTypeArguments.Length) return null;
        if (!definition.WithBases().Concat(definition.GetInterfaces()).Any(type.HasSameMetadataDefinitionAs))
            return null;

        try
        {
            return definition.MakeGenericType(type.GenericTypeArguments);
        }
        catch (ArgumentException)
        {
            return null;   // Its constraints exclude these arguments.
        }
    }
}
