using System.Reflection;
using System.Text.Json.Serialization;

namespace RaftAkka.Typed.Shapes;

/// <summary>An attribute that gives a type another stored name than the one in the source code.</summary>
internal interface IGivesName
{
    string Name { get; }
}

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
        var found = Found(type).Except(declared.Select(one => one.Type)).GroupBy(one => NameOf(one))
            .Where(same => same.Count() == 1 && !declared.Exists(one => one.Name == same.Key));
        return [.. declared, .. found.Select(same => (same.Single(), same.Key))];
    }

    public static List<(Type Type, string Name)> Declared(Type type) =>
    [
        .. type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false)
            .Select(one => (one.DerivedType, NameOf(one.DerivedType, one.TypeDiscriminator))),
    ];

    /// <summary>The name of a subtype. That of a nested class does not include the class around it.</summary>
    public static string NameOf(Type subtype, object? declared = null) =>
        declared is not null ? $"{declared}"
        : GivenName(subtype) is { } given ? given.Split('.')[^1] + subtype.Name[subtype.PlainName().Length..]
        : subtype.Name;

    /// <summary>The name that an attribute gives a type; null if it has none.</summary>
    public static string? GivenName(Type type) =>
        type.GetCustomAttributes(typeof(IGivesName), inherit: false) is [IGivesName given]
            ? given.Name
            : null;

    /// <summary>A name that two subtypes share; null if there is none, or if attributes decide.</summary>
    public static string? AmbiguousName(Type type) => Declared(type).Count > 0
        ? null
        : Found(type).GroupBy(one => NameOf(one)).FirstOrDefault(same => same.Count() > 1)?.Key;

    /// <summary>The subtypes that share a name, be it declared or their own.</summary>
    public static IEnumerable<IGrouping<string, Type>> Twins(Type type)
    {
        var declared = Declared(type);
        var others = Found(type).Except(declared.Select(one => one.Type));
        return declared.Union(others.Select(one => (Type: one, Name: NameOf(one))))
            .GroupBy(one => one.Name, one => one.Type).Where(same => same.Count() > 1);
    }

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
