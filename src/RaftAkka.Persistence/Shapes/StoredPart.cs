using System.Text.Json;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Shapes;

/// <summary>A stored value, or a value within it, with the type that reads it today.</summary>
/// <param name="Type">The type. If the JSON names a subtype, it is that subtype.</param>
/// <param name="Json">The stored JSON.</param>
/// <param name="HasFields">Whether the JSON is in the field form of typed values.</param>
internal readonly record struct StoredPart(TypeHistory Type, JsonElement Json, bool HasFields)
{
    // An object with one of these keys is a placeholder, which does not contain the value's members.
    private static readonly string[] Substitutes =
        [FieldFormat.Reference, FieldFormat.Constant, FieldFormat.Json, FieldFormat.Converted];

    /// <summary>All parts of a value in either form of typed values, or in Akka's JSON.</summary>
    /// <param name="payload">The stored bytes.</param>
    /// <param name="root">The history of their class.</param>
    /// <param name="subtypeOf">Turns the value of <c>$type</c> into the name of a subtype.</param>
    public static IEnumerable<StoredPart> AllOf(
        byte[] payload, TypeHistory root, Func<string, string> subtypeOf)
    {
        var hasFields = payload.AsSpan().StartsWith(FieldFormat.Mark);
        using var document = JsonDocument.Parse(
            payload.AsMemory(hasFields ? FieldFormat.Mark.Length : 0),
            new() { MaxDepth = UntypedReader.DepthMax });
        var open = new Stack<(TypeHistory? Type, JsonElement Json)>([(root, document.RootElement)]);
        while (open.TryPop(out var next))
        {
            if (next.Type is null || next.Json.ValueKind == JsonValueKind.Null) continue;

            var part = new StoredPart(next.Type, next.Json, hasFields).AsSubtype(subtypeOf);
            yield return part;
            foreach (var child in part.Children()) open.Push(child);
        }
    }

    /// <summary>The value of an object's key as a text; null if the part has no such key.</summary>
    public string? this[string key] =>
        Json.ValueKind == JsonValueKind.Object && Json.TryGetProperty(key, out var value)
            ? value.ToString()
            : null;

    public bool Has(MemberShape member) => Entries().Any(one => member.IsSetBy(one.Name));

    public bool Lacks(MemberShape member) => Json.ValueKind == JsonValueKind.Object && !Has(member)
        && !Entries().Any(one => Substitutes.Contains(one.Name));

    private StoredPart AsSubtype(Func<string, string> subtypeOf) =>
        Type.Subtypes.Count > 0
        && this[(HasFields ? null : Type.Today.Discriminator) ?? FieldFormat.Type] is { } name
        && Type.Subtypes.TryGetValue(subtypeOf(name), out var subtype)
            ? this with { Type = subtype }
            : this;

    private IEnumerable<(string Name, JsonElement Value)> Entries() => Json.ValueKind == JsonValueKind.Object
        ? Json.EnumerateObject().Select(one => (one.Name.TrimEnd(FieldFormat.Unused), one.Value))
        : [];

    private IEnumerable<(TypeHistory?, JsonElement)> Children()
    {
        var type = Type;
        if (type.Today.Kind == TypeKind.Option)
        {
            return HasFields
                ? Entries().Where(one => one.Name is "value" or "item").Select(one => (type.Item, one.Value))
                : [(type.Item, Json)];
        }

        return Json.ValueKind == JsonValueKind.Array
            ? Json.EnumerateArray().SelectMany(ChildrenOfItem)
            : Entries().SelectMany(ChildrenOfEntry);
    }

    private IEnumerable<(TypeHistory?, JsonElement)> ChildrenOfItem(JsonElement item)
    {
        var type = Type;
        return type.Key is null ? [(type.Item, item)] : (this with { Json = item }).Entries()
            .Select(one => (Construction.AreAlike(one.Name, "key") ? type.Key : type.Item, one.Value));
    }

    private IEnumerable<(TypeHistory?, JsonElement)> ChildrenOfEntry(
        (string Name, JsonElement Value) entry) =>
        entry.Name switch
        {
            FieldFormat.Items or FieldFormat.Values when entry.Value.ValueKind == JsonValueKind.Array =>
                entry.Value.EnumerateArray().SelectMany(ChildrenOfItem),
            FieldFormat.Type or FieldFormat.Id or FieldFormat.Reference => [],
            var key when Type.Key is not null && !HasFields =>
                [(Type.Key, JsonSerializer.SerializeToElement(key)), (Type.Item, entry.Value)],
            var name when Type.Today.Find(name) is { } member => [(Type.Members[member.Name], entry.Value)],

            // A read-only wrapper around a collection.
            "Items" when Type.Item is not null => [(Type, entry.Value)],
            _ => [],
        };
}
