using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Shapes;

/// <summary>
/// The kinds of types. They are strings, so that a release can read kinds that a later one adds.
/// </summary>
internal static class TypeKind
{
    /// <summary>A class or struct that is stored by its members.</summary>
    public const string Object = "object";

    /// <summary>
    /// An object that a listed converter now writes. Older values were stored by their members.
    /// </summary>
    public const string Converted = "converted";

    public const string Collection = "collection";

    /// <summary>An F# option.</summary>
    public const string Option = "option";

    /// <summary>An F# union with several cases.</summary>
    public const string Union = "union";

    public const string Enum = "enum";
    public const string Flags = "flags";
    public const string String = "string";
    public const string Bytes = "bytes";

    /// <summary>An abstract type, another scalar, or a type whose converter hides its parts.</summary>
    public const string Other = "other";
}

/// <summary>One type of a <see cref="ClassShape"/>. Its lists are sorted, and null if empty.</summary>
/// <param name="Name">The name in the source code, for messages.</param>
/// <param name="Kind">A <see cref="TypeKind"/>.</param>
[JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
internal sealed record TypeShape(string Name, string Kind)
{
    public IReadOnlyList<MemberShape>? Members { get; init => field = value is [] ? null : value; }

    /// <summary>The type of a dictionary's keys.</summary>
    public int? Key { get; init; }

    /// <summary>The type of a collection's items, a dictionary's values, or an option's value.</summary>
    public int? Item { get; init; }

    /// <summary>The subtypes by their stored names.</summary>
    public OrderedDictionary<string, int>? Subtypes { get; init; }

    /// <summary>The key of the subtype's name in the JSON form, unless it is <c>$type</c>.</summary>
    public string? Discriminator { get; init; }

    /// <summary>The numbers of an enum's values, or the positions of a union's cases.</summary>
    public OrderedDictionary<string, decimal>? Numbers { get; init; }

    /// <summary>The <see cref="ValueOutline"/> of each static instance that is stored by name.</summary>
    public OrderedDictionary<string, JsonElement>? Instances { get; init; }

    public static TypeShape Of(Type type, string kind) => new(NameOf(type), kind);

    public static TypeShape Of(Type type, Scalar? scalar) => scalar switch
    {
        { EnumText: { } text } => Of(type, text.IsFlags ? TypeKind.Flags : TypeKind.Enum) with
        {
            Numbers = Sorted(text.Numbers, number => number),
        },
        { IsBase64: true } => Of(type, TypeKind.Bytes),
        _ => Of(type, type == typeof(string) ? TypeKind.String : TypeKind.Other),
    };

    /// <summary>
    /// Sorts before it converts, so that types get their indexes in the order of the names.
    /// </summary>
    public static OrderedDictionary<string, TValue>? Sorted<T, TValue>(
        IEnumerable<(string Name, T Value)> all, Func<T, TValue> convert)
    {
        var sorted = new OrderedDictionary<string, TValue>();
        foreach (var (name, value) in all.OrderBy(one => one.Name, StringComparer.Ordinal))
            sorted.TryAdd(name, convert(value));
        return sorted.Count > 0 ? sorted : null;
    }

    /// <summary>
    /// The member that reads a stored name. Letter case and leading underscores may differ.
    /// </summary>
    public MemberShape? Find(string name) =>
        Members?.FirstOrDefault(one => one.Name == name || one.JsonName == name)
        ?? Members?.FirstOrDefault(one => one.IsNamed(name));

    /// <summary>This type's version of a member of another release.</summary>
    public MemberShape? Find(MemberShape other) =>
        Find(other.Name) ?? (other.JsonName is { } name ? Find(name) : null);

    /// <summary>Whether this type has a member of another release, or a property that converts it.</summary>
    public bool Covers(MemberShape other) =>
        Members?.Any(one => other.AllNames().Any(one.IsSetBy)) == true;

    private static string NameOf(Type type) => type is { DeclaringType: { } outer, IsGenericParameter: false }
        ? $"{outer.PlainName()}.{type.Display()}"
        : type.Display();
}

/// <summary>A stored field or property.</summary>
/// <param name="Name">Its stored name.</param>
/// <param name="Type">The index of its type.</param>
[JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
internal sealed record MemberShape(string Name, int Type)
{
    /// <summary>Its name in the JSON form, if that differs.</summary>
    public string? JsonName { get; init; }

    /// <summary>The stored names of other properties whose setters fill this member.</summary>
    public IReadOnlyList<string>? Setters { get; init => field = value is [] ? null : value; }

    /// <summary>
    /// The <see cref="ValueOutline"/> of its value when it is missing from the stored data; undefined if
    /// unknown.
    /// </summary>
    public JsonElement Default { get; init; }

    /// <summary>Whether its class declares no default for it.</summary>
    public bool LacksDefault { get; init; }

    /// <summary>
    /// Whether the serializer would use a default that varies. Only today's shape needs it, so it is not
    /// stored.
    /// </summary>
    [JsonIgnore]
    public bool HasVaryingDefault { get; init; }

    /// <summary>The default of its parameter, if the serializer ignores that; otherwise undefined.</summary>
    public JsonElement IgnoredDefault { get; init; }

    /// <summary>Whether this release may write a value without the member.</summary>
    public bool MayBeOmitted { get; init; }

    /// <summary>
    /// Whether this release works correctly without the member, or refuses a value that lacks it.
    /// </summary>
    public bool MayBeRemoved { get; init; }

    /// <summary>If it is a private field of a third-party library, the name of that assembly.</summary>
    public string? Library { get; init; }

    public bool IsNamed(string name) =>
        Construction.AreAlike(Name, name) || Construction.AreAlike(JsonName, name);

    public bool IsSetBy(string name) => AllNames().Any(one => Construction.AreAlike(one, name));

    public IEnumerable<string> AllNames() => [Name, JsonName ?? Name, .. Setters ?? []];
}
