using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RaftAkka.Typed.Shapes;

/// <summary>The shapes of types under one set of JSON options. Thread-safe.</summary>
/// <param name="options">The application's converters and names; null for <see cref="Foreign"/>.</param>
internal sealed class ShapeCatalog(JsonSerializerOptions? options)
{
    private readonly ConcurrentDictionary<Type, Shape> _shapes = new();

    /// <summary>
    /// For values that the application's own codec or converter encodes. It may know that a private field is
    /// a cache, so these shapes have only the members that are surely part of the value.
    /// </summary>
    public static ShapeCatalog Foreign { get; } = new(null);

    public JsonSerializerOptions? Options => options;

    public ListedConverters Listed { get; init; } = ListedConverters.None;

    /// <summary>The options, but for every type, and with every enum by its number or its name.</summary>
    private JsonSerializerOptions Lenient => field ??= Frozen(new(options!)
    {
        Converters = { new JsonStringEnumConverter() },
        TypeInfoResolverChain = { new DefaultJsonTypeInfoResolver() },
    });

    /// <summary>Whether "$id" and "$ref" in plain JSON are references, and no ordinary keys.</summary>
    public bool PreservesReferences =>
        options!.ReferenceHandler is { } own && own != ReferenceHandler.IgnoreCycles;

    public bool IsForeign => options is null;

    public static JsonSerializerOptions Frozen(JsonSerializerOptions changed)
    {
        changed.MakeReadOnly();
        return changed;
    }

    /// <summary>The lenient options, unless they would override the converter that the type names.</summary>
    public JsonSerializerOptions LenientFor(Type type) =>
        type.IsDefined(typeof(JsonConverterAttribute)) ? options! : Lenient;

    public Shape Of(Type type) => _shapes.GetOrAdd(type, static (one, catalog) => catalog.Create(one), this);

    /// <summary>The shape of a member, which may have a converter of its own.</summary>
    public Shape Of(Type type, JsonPropertyInfo? property)
    {
        if (property is not { CustomConverter: { } converter } || property.PropertyType != type)
            return Of(type);

        // System.Text.Json wraps the converter of a nullable struct, so the attribute tells whose it is.
        var named = (property.AttributeProvider as MemberInfo)?.GetCustomAttribute<JsonConverterAttribute>();
        return (named?.ConverterType ?? converter.GetType()).IsOfDotNet() ? Of(type)
            : new Shape(this, type, ContractOf(property, owner: null));
    }

    /// <summary>The contract of a property's value, with its own converter or number format.</summary>
    public JsonTypeInfo ContractOf(JsonPropertyInfo property, JsonTypeInfo? owner)
    {
        var (type, converter) = (property.PropertyType, property.CustomConverter);
        if (converter is JsonConverterFactory factory) converter = factory.CreateConverter(type, options!);
        if (converter is not null)
            return (JsonTypeInfo)typeof(JsonMetadataServices).GetMethod("CreateValueInfo")!
                .MakeGenericMethod(type).Invoke(null, [options, converter])!;

        var numbers = property.NumberHandling ?? owner?.NumberHandling;
        return (numbers is null ? options! : Frozen(new(options!) { NumberHandling = numbers.Value }))
            .GetTypeInfo(type);
    }

    /// <summary>What System.Text.Json knows of a type; null if it rejects the type.</summary>
    public JsonTypeInfo? ContractOf(Type type)
    {
        try
        {
            return options?.GetTypeInfo(type);
        }
        catch (Exception e)
            when (e is NotSupportedException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private Shape Create(Type type)
    {
        if (ContractOf(type) is { } contract && !contract.Converter.GetType().IsOfDotNet())
        {
            var isListed = contract.Converter is not IExactConverter && Listed.Write(type);
            return new Shape(this, type, contract) { HasListedWriter = isListed };
        }

        if (Nullable.GetUnderlyingType(type) is { } underlying) return Of(underlying);

        // A frozen collection is one of many internal subclasses.
        return type is { Namespace: "System.Collections.Frozen", IsPublic: false, IsArray: false }
            ? Of(type.BaseType!)
            : new Shape(this, type, converter: null) { HasListedWriter = Listed.Write(type) };
    }
}
