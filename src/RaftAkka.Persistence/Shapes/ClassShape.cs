using System.Globalization;
using System.Reflection;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Serialization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Shapes;

/// <summary>
/// Describes how an event or message class is read by its serializer. The catalog stores this record as JSON,
/// so any change to the meaning of that JSON needs a new <see cref="Version"/>. A shape contains no data from
/// stored values.
/// </summary>
/// <param name="Version">The version of the format. A comparison skips shapes of other versions.</param>
/// <param name="Types">The class, and all types that it reaches. They refer to each other by index.</param>
internal sealed record ClassShape(int Version, IReadOnlyList<TypeShape> Types)
{
    public const int CurrentVersion = 1;

    // A Nest<T> may have a member of type Nest<List<T>>, and so on for ever.
    private const int NestingMax = 6;

    /// <summary>Equal for equal shapes, in every process.</summary>
    [JsonIgnore]
    public string Hash => field ??=
        Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(this)), 0, 16);

    /// <summary>The assemblies outside .NET that declare the types. The JSON does not keep them.</summary>
    [JsonIgnore]
    public IReadOnlyList<Assembly> Assemblies { get; private init; } = [];

    /// <summary>Describes a class. It runs the constructors of its types, to learn their defaults.</summary>
    /// <returns>Null unless the serializer is that of typed values, or Akka's JSON.</returns>
    public static ClassShape? Of(Type type, int serializer, Payloads payloads)
    {
        if (serializer == TypedValueSerializer.Id && payloads.TypedValues is { } typed)
        {
            var shapes = new TypedValueShapes(typed.Names.Options.Assemblies);
            return Of(type, () => typed.ShapeOfType(type), shape => shape.Type, shapes.Describe);
        }

        return payloads.Json is NewtonSoftJsonSerializer json && serializer == json.Identifier
            ? Of(type, () => type, one => one, new AkkaJsonShapes(json.Settings).Describe)
            : null;
    }

    public bool Equals(ClassShape? other) => Hash == other?.Hash;

    public override int GetHashCode() => Hash.GetHashCode(StringComparison.Ordinal);

    private static ClassShape Of<T>(
        Type root, Func<T> first, Func<T, Type> typeOf, Func<T, Func<T, int>, TypeShape> describe)
        where T : notnull
    {
        var reached = new OrderedDictionary<T, Type>();
        var types = new List<TypeShape>();
        var culture = CultureInfo.CurrentCulture;
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;   // An initializer may format a number.
        try
        {
            types.Add(DescribeOrSkip(root, () => describe(reached.GetAt(IndexOf(first())).Key, IndexOf)));
            while (types.Count < reached.Count && reached.GetAt(types.Count) is var (next, type))
                types.Add(DescribeOrSkip(type, () => describe(next, IndexOf)));
        }
        finally
        {
            CultureInfo.CurrentCulture = culture;
        }

        var assemblies = Typed.Shapes.Types.Walk(reached.Values.Prepend(root), DeclaringTypesOf)
            .Where(one => !one.IsOfDotNet()).Select(one => one.Assembly).Distinct();
        return new(CurrentVersion, types) { Assemblies = [.. assemblies] };

        int IndexOf(T part)
        {
            reached.TryAdd(part, typeOf(part), out var index);
            return index;
        }
    }

    // The serializer cannot store a type that reflection fails on, so its shape does not matter.
    private static TypeShape DescribeOrSkip(Type type, Func<TypeShape> describe)
    {
        try
        {
            return type.Nesting() > NestingMax ? TypeShape.Of(type, TypeKind.Other) : describe();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return TypeShape.Of(type, TypeKind.Other);
        }
    }

    private static IEnumerable<Type> DeclaringTypesOf(Type type) =>
        type.WithBases().Concat(type.GenericTypeArguments);
}
