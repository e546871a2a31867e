using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace RaftAkka.Typed.Shapes;

/// <summary>Names the comparers of collections: those of .NET, and classes without fields.</summary>
internal static class Comparers
{
    private static readonly ConcurrentDictionary<Type, object> Defaults = new();

    private static readonly (string Name, object Comparer)[] Known =
    [
        ("Ordinal", StringComparer.Ordinal), ("OrdinalIgnoreCase", StringComparer.OrdinalIgnoreCase),
        ("InvariantCulture", StringComparer.InvariantCulture),
        ("InvariantCultureIgnoreCase", StringComparer.InvariantCultureIgnoreCase),
        ("Reference", ReferenceEqualityComparer.Instance),
    ];

    public static bool IsDefault(object comparer, Type contract) =>
        comparer == Defaults.GetOrAdd(contract, DefaultOf)
        || (contract == typeof(IEqualityComparer<string>) && StringComparer.Ordinal.Equals(comparer));

    public static bool AreSame(object? a, object? b) =>
        Equals(a, b) || (a?.GetType() == b?.GetType() && HasNoFields(a!.GetType()));

    public static string NameOf(object comparer) =>
        Array.Find(Known, one => one.Comparer.Equals(comparer)).Name
        ?? comparer.GetType().FullName!.Split('[')[0];

    /// <summary>
    /// Looks only in the assemblies of the value's types, because a client chooses the name.
    /// </summary>
    public static object? Find(string name, Type? contract, Shape root)
    {
        if (Array.Find(Known, one => one.Name == name).Comparer is { } known) return known;
        if (name.Contains('[', StringComparison.Ordinal)) return null;

        var type = root.Parts.Append(root).Where(part => !part.Type.IsOfDotNet())
            .Select(part => part.Type.Assembly.GetType(name)).FirstOrDefault(one => one is not null);
        if (type is { IsGenericTypeDefinition: true } && contract is not null)
            type = DerivedTypes.Close(type, contract);
        return type is not null && type.IsAssignableTo(contract) && HasNoFields(type)
            ? RuntimeHelpers.GetUninitializedObject(type)
            : null;
    }

    private static bool HasNoFields(Type type) => !Immutability.FieldsOf(type).Any();

    private static object DefaultOf(Type contract) =>
        (contract.IsMadeFrom(typeof(IComparer<>)) ? typeof(Comparer<>) : typeof(EqualityComparer<>))
        .MakeGenericType(contract.GenericTypeArguments).GetProperty("Default")!.GetValue(null)!;
}
