using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Akka.Actor;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>The name of a value's type, and the type as which it is written and read.</summary>
internal sealed record NamedType(string Name, Type Type);

/// <summary>
/// The stored names of types, which have no namespace or assembly: <c>Placed</c>, <c>Order.State</c> for a
/// nested class, <c>Line[]</c>, <c>Dictionary&lt;String,Line&gt;</c>. A name only leads to a type of the
/// application, or to a collection or scalar of .NET. Thread-safe.
/// </summary>
internal sealed class ValueNames
{
    // A sender chooses the names, and .NET never frees a type that it has made.
    private const int NameLengthMax = 500;
    private const int FoundMax = 10_000;

    private static readonly Type[] OfAkka = [typeof(IActorRef), typeof(ActorPath), typeof(Address)];

    // Most applications never store these by name, and need not load their assemblies.
    private static readonly Lazy<Dictionary<string, Type>> Common = new(FindCommon);

    private readonly Dictionary<string, Type> _byName;
    private readonly Dictionary<Type, string> _byType;
    private readonly ConcurrentDictionary<Type, NamedType?> _named = new();
    private readonly ConcurrentDictionary<string, Type> _found = new();

    /// <exception cref="InvalidOperationException">A name is invalid, or two types have the same.</exception>
    public ValueNames(TypedValueOptions options)
    {
        Options = options;
        _byName = ApplicationTypes.ByName(options);
        _byType = _byName.ToDictionary(one => one.Value, one => one.Key);
    }

    public TypedValueOptions Options { get; }

    /// <summary>The application's types that have a name.</summary>
    public IEnumerable<Type> OwnTypes => _byType.Keys;

    /// <summary>Whether a type is the application's, or a collection or tuple of .NET with one.</summary>
    public bool IsOfApplication(Type type)
    {
        type = StoredAs(type);
        if (type.IsArray) return IsOfApplication(type.GetElementType()!);

        return _byType.ContainsKey(type.Definition()) || (type.GenericTypeArguments.Any(IsOfApplication)
            && Common.Value.ContainsValue(type.Definition()));
    }

    /// <summary>Whether a type is a scalar, collection or tuple of .NET that has a name.</summary>
    public bool IsOfDotNet(Type type) => StoredAs(type).IsOfDotNet() && Of(type) is not null;

    /// <returns>Null if the type or one of its arguments has no name.</returns>
    public NamedType? Of(Type type) => _named.GetOrAdd(
        type, static (one, names) => StoredAs(one) is var stored && names.NameOf(stored) is { } name
            && names.Find(name) == stored ? new NamedType(name, stored) : null,
        this);

    /// <summary>The reason and the cure for a type without a name.</summary>
    public string WhyUnnamed(Type type)
    {
        var parts = Types.Walk([StoredAs(type)], PartsOf);
        return parts.LastOrDefault(part => NameOf(part) is null) is { } unnamed
            ? $"{unnamed} has no stored name. Put it into a record of your own, with a member of its type, "
                + "or add its assembly to the typed values."
            : "its name is too long, or one of your types has the name of one of .NET in it. Put it into a "
                + "record of your own.";

        static Type[] PartsOf(Type one) => one.IsArray ? [one.GetElementType()!] : one.GenericTypeArguments;
    }

    /// <returns>Null if no type has the name.</returns>
    public Type? Find(string name)
    {
        if (_byName.TryGetValue(name, out var type) && !type.IsGenericType) return type;
        if (_found.TryGetValue(name, out type)) return type;
        if (name.Length > NameLengthMax || _found.Count >= FoundMax) return null;

        var rest = name.AsSpan();
        return Parse(ref rest) is { } parsed && rest.IsEmpty ? _found[name] = parsed : null;
    }

    /// <summary>The application's type that once had a full name such as <c>Shop.Order+Page`1</c>.</summary>
    /// <returns>Null if there is none, or if it may as well be a namesake with another stored name.</returns>
    public Type? FindRenamed(string fullName)
    {
        var name = WithoutNamespace(fullName);
        return _byName.TryGetValue(name, out var type)
            && _byType.Keys.All(other => other == type || WithoutNamespace(other.FullName!) != name)
                ? type
                : null;

        static string WithoutNamespace(string full) => full.Split('.')[^1].Replace('+', '.');
    }

    // Compilers and LINQ have private classes for sequences, and so have the frozen collections.
    private static Type StoredAs(Type type)
    {
        if (Array.Find(OfAkka, type.IsAssignableTo) is { } ofAkka) return ofAkka;
        if (type.IsArray) return type;
        if (type.Namespace == "System.Collections.Frozen") return type.WithBases().First(one => one.IsPublic);

        var isUnnamed = type.Name.StartsWith('<') || type.Namespace == "System.Linq"
            || (type.IsNested && type.IsOfDotNet());
        return isUnnamed && type.ArgumentsAs(typeof(IEnumerable<>)) is [var item]
            ? typeof(IEnumerable<>).MakeGenericType(item)
            : type;
    }

    private static Dictionary<string, Type> FindCommon()
    {
        Type[] ofEachAssembly =
        [
            typeof(List<>), typeof(LinkedList<>), typeof(ImmutableList<>), typeof(ConcurrentBag<>),
            typeof(System.Collections.ObjectModel.ObservableCollection<>),
        ];
        Type[] others =
        [
            typeof(object), typeof(Nullable<>), typeof(KeyValuePair<,>), typeof(Uri), typeof(BigInteger),
            typeof(IPAddress), typeof(JsonElement), .. OfAkka,
        ];
        return ofEachAssembly.Select(one => one.Assembly).Distinct().SelectMany(one => one.GetExportedTypes())
            .Where(one => !one.IsNested && (one.IsGenericType
                ? one.IsAssignableTo(typeof(IEnumerable)) || one.IsAssignableTo(typeof(ITuple))
                : one.IsEnum ? one == typeof(DayOfWeek) : Scalar.Of(one) is not null))
            .Concat(others).DistinctBy(one => one.Name).ToDictionary(one => one.Name);
    }

    private string? NameOf(Type type)
    {
        if (type.IsArray)
            return type.IsSZArray && NameOf(type.GetElementType()!) is { } item ? item + "[]" : null;

        var definition = type.Definition();
        var name = _byType.GetValueOrDefault(definition)
            ?? (Common.Value.GetValueOrDefault(type.Name) == definition ? type.Name : null);
        if (name is null || !type.IsGenericType) return name;

        var arguments = Array.ConvertAll(type.GenericTypeArguments, NameOf);
        return arguments.Contains(null) ? null : $"{name.Split('`')[0]}<{string.Join(',', arguments)}>";
    }

    private Type? Parse(ref ReadOnlySpan<char> rest)
    {
        var length = rest.IndexOfAny("<>,[") is >= 0 and var end ? end : rest.Length;
        var name = rest[..length].ToString();
        rest = rest[length..];

        List<Type> arguments = [];
        if (Take(ref rest, "<"))
        {
            do
            {
                if (Parse(ref rest) is not { } argument) return null;
                arguments.Add(argument);
            }
            while (Take(ref rest, ","));
            if (!Take(ref rest, ">")) return null;
        }

        var type = Close(name, [.. arguments]) ?? FindCase(name, [.. arguments]);
        while (Take(ref rest, "[]")) type = type?.MakeArrayType();
        return type;
    }

    // Whether a case of an F# union has a class of its own depends on the other cases.
    private Type? FindCase(string name, Type[] arguments) =>
        name.LastIndexOf('.') is > 0 and var dot && Close(name[..dot], arguments) is { } outer
            ? FSharpUnion.Of(outer)?.FindByClass(name[(dot + 1)..])?.Class
            : null;

    private Type? Close(string name, Type[] arguments)
    {
        var key = arguments is [] ? name : $"{name}`{arguments.Length}";
        var type = _byName.GetValueOrDefault(key) ?? Common.Value.GetValueOrDefault(key);
        if (type is null || type.IsByRefLike) return null;
        if (arguments is []) return type.IsGenericType ? null : type;

        try
        {
            return type.MakeGenericType(arguments);
        }
        catch (ArgumentException)
        {
            return null;   // Its constraints exclude these arguments.
        }
    }

    private static bool Take(ref ReadOnlySpan<char> rest, string token)
    {
        if (!rest.StartsWith(token, StringComparison.Ordinal)) return false;

        rest = rest[token.Length..];
        return true;
    }
}
