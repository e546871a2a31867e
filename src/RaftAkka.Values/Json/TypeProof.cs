using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>The formats from which a value surely comes back.</summary>
[Flags]
internal enum ExactFormats
{
    None = 0,
    Plain = 1,
    Fields = 2,
    Both = Plain | Fields,
}

/// <summary>
/// The part of an <see cref="ExactnessProof"/> that only depends on a type: the formats in which no code of
/// the application can change or reject a member on its way to its field. Thread-safe.
/// </summary>
internal sealed class TypeProof
{
    private static readonly ConditionalWeakTable<Shape, TypeProof> All = [];

    private static readonly Type[] Sequences =
        [typeof(List<>), typeof(Queue<>), typeof(ImmutableList<>), typeof(ImmutableArray<>)];

    private static readonly Type[] Lookups =
    [
        typeof(HashSet<>), typeof(SortedSet<>), typeof(ImmutableHashSet<>), typeof(ImmutableSortedSet<>),
        typeof(Dictionary<,>), typeof(SortedDictionary<,>), typeof(ImmutableDictionary<,>),
        typeof(ImmutableSortedDictionary<,>),
    ];

    private int _confirmed;

    private TypeProof(Shape shape)
    {
        if (shape.Container is not null && shape.Contract?.KeyType is not null) Key = KeyOf(shape);
        Formats = shape switch
        {
            { Scalar.EnumText: { } names } => names.HasDistinctNames ? ExactFormats.Both : ExactFormats.None,
            { Kind: ShapeKind.Scalar or ShapeKind.Converted } => ExactFormats.Both,
            { Kind: ShapeKind.Opaque } or { ByFields: not null } or { Some: not null } => ExactFormats.None,
            { Container: not null } => OfCollection(shape),
            _ => OfObject(shape),
        };
    }

    public ExactFormats Formats { get; }

    /// <summary>The key in the pairs of a dictionary; null for other types.</summary>
    public Slot? Key { get; }

    /// <summary>
    /// The formats from which one value of the type has really come back. That finds what fails for all its
    /// values, such as a constructor without parameters that throws.
    /// </summary>
    public ExactFormats Confirmed => (ExactFormats)Volatile.Read(ref _confirmed);

    public static TypeProof Of(Shape shape) => All.GetValue(shape, static one => new TypeProof(one));

    public void Confirm(ExactFormats format) => Interlocked.Or(ref _confirmed, (int)format);

    private static Slot? KeyOf(Shape dictionary) =>
        Array.Find(dictionary.Item.Members, half => Construction.AreAlike(half.Name, "Key"));

    private ExactFormats OfCollection(Shape shape)
    {
        var isKnown = shape.Type.IsSZArray || shape.Type.IsMadeFrom(Sequences)
            || (shape.IsCollectionInterface && shape.Type.IsOfDotNet());

        // A set or dictionary finds a key again only if the key cannot have changed.
        if (!isKnown && !(shape.Type.IsMadeFrom(Lookups) && (Key?.Shape ?? shape.Item).IsImmutable))
            return ExactFormats.None;

        var hasPlainKeys = Key is null || Key.Shape.Scalar is { IsPlainText: true } or { EnumText: not null };
        return hasPlainKeys && !shape.IsLeftToJson ? ExactFormats.Both : ExactFormats.Fields;
    }

    private static ExactFormats OfObject(Shape shape)
    {
        var hasCallbacks = shape.Type.GetInterfaces().Any(one => one == typeof(IJsonOnSerializing)
            || one == typeof(IJsonOnSerialized) || one == typeof(IJsonOnDeserializing)
            || one == typeof(IJsonOnDeserialized));
        if (hasCallbacks || shape.Members.Any(member => member.IsSurrogate)) return ExactFormats.None;

        // The field format runs a constructor only to set ignored fields.
        return (shape.HasIgnoredFields ? ExactFormats.None : ExactFormats.Fields)
            | (IsPlain(shape) ? ExactFormats.Plain : ExactFormats.None);
    }

    private static bool IsPlain(Shape shape)
    {
        if (shape.Contract is not { Kind: JsonTypeInfoKind.Object, NumberHandling: null } contract)
            return false;

        var names = shape.Construction.PlainNames;
        return (shape.Construction.PlainOnlyStores || HasHarmlessConstructor(shape))
            && shape.Members.All(member => member.Json is { } json && IsAutomatic(json, member))
            && contract.Properties.All(json =>
                json.Get is null || shape.Members.Any(member => member.Json == json) || IsComputed(json));

        bool IsAutomatic(JsonPropertyInfo json, Slot member) =>
            json is { ShouldSerialize: null, NumberHandling: null, ObjectCreationHandling: null }
            && !json.IsExtensionData
            && (json.CustomConverter is null
                || member.Shape is { Converter: not null } or { Type.IsEnum: true })
            && names.GetValueOrDefault(json.Name) is { IsAutomatic: true } property
            && property.Behind == member;

        bool IsComputed(JsonPropertyInfo json) =>
            json is { Set: null, AssociatedParameter: null, IsRequired: false, IsExtensionData: false }
            && names.TryGetValue(json.Name, out var property) && property is null or { IsComputed: true };
    }

    // Whatever the constructor stores, the reader corrects. It only refuses one that changes an argument.
    private static bool HasHarmlessConstructor(Shape shape) => !shape.HasIgnoredFields
        && shape.Members.All(member =>
            member.Json?.AssociatedParameter is null || member.Shape.IsImmutable
            || member.Shape is { HasOnlyItems: true, Item.IsImmutable: true });
}
