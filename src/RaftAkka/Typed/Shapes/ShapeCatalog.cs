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

    public bool IsForeign => options is null;

    public Shape Of(Type type) => _shapes.GetOrAdd(type, static (one, catalog) => catalog.Create(one), this);

    /// <summary>The shape of a member, which may have a converter of its own.</summary>
    public Shape Of(Type type, JsonPropertyInfo? property)
    {
        if (property is not { CustomConverter: { } converter } || property.PropertyType != type)
            return Of(type);

        // System.Text.Json wraps the converter of a nullable struct, so the attribute tells whose it is.
        var named = (property.AttributeProvider as MemberInfo)?.GetCustomAttribute<JsonConverterAttribute>();
        if ((named?.ConverterType ?? converter.GetType()).IsOfDotNet()) return Of(type);

        var own = new JsonSerializerOptions(options!);
        own.Converters.Insert(0, converter);
        return new Shape(this, type, own);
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
        if (ContractOf(type)?.Converter.GetType().IsOfDotNet() == false)
            return new Shape(this, type, options);
        if (Nullable.GetUnderlyingType(type) is { } underlying) return Of(underlying);

        // A frozen collection is one of many internal subclasses.
        return type is { Namespace: "System.Collections.Frozen", IsPublic: false, IsArray: false }
            ? Of(type.BaseType!)
            : new Shape(this, type, converter: null);
    }
}
