using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Marks the properties in plain JSON that are computed or have their default value, with a space before the
/// colon: <c>"Note" :null</c>. A version of the application without such a property may skip it. Leaving it
/// out instead would change old entries whenever a later version changes the default.
/// </summary>
internal static class UnusedProperties
{
    // A JSON writer cannot write the space. So the name gets this suffix, which Finish replaces.
    private const string Suffix = "_7f3a9c";

    private static ReadOnlySpan<byte> Written => "_7f3a9c\":"u8;

    private static ReadOnlySpan<byte> Mark => "\" :"u8;

    /// <summary>Changes a contract that only writes.</summary>
    public static void AddTo(JsonTypeInfo contract, ShapeCatalog shapes)
    {
        if (contract.Kind != JsonTypeInfoKind.Object || contract.Type.IsOfDotNet()) return;
        if (shapes.Of(contract.Type) is not { Kind: ShapeKind.Composite } shape) return;

        for (var at = contract.Properties.Count - 1; at >= 0; at--)
        {
            var property = contract.Properties[at];
            if (property.Get is null || property.IsExtensionData || property.IsRequired) continue;

            var members = Array.FindAll(shape.Members, one => one.Json?.Name == property.Name);
            if (members.Length > 0) contract.Properties.Insert(at, Split(contract, property, shape, members));
            else if (property is { Set: null, AssociatedParameter: null }) property.Name += Suffix;
        }
    }

    /// <summary>Replaces the suffixes with marks, and returns the new length.</summary>
    public static int Finish(Span<byte> json)
    {
        var length = 0;
        var rest = json;
        while (rest.IndexOf(Written) is >= 0 and var at)
        {
            rest[..at].CopyTo(json[length..]);
            Mark.CopyTo(json[(length + at)..]);
            length += at + Mark.Length;
            rest = rest[(at + Written.Length)..];
        }

        rest.CopyTo(json[length..]);
        return length + rest.Length;
    }

    /// <summary>Overwrites the marked properties with spaces, which may leave trailing commas.</summary>
    /// <returns>Whether there were any.</returns>
    public static bool Erase(Span<byte> json, int depthMax)
    {
        if (json.IndexOf(Mark) < 0) return false;

        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = depthMax });
        var found = false;
        while (reader.Read())
        {
            while (reader.TokenType == JsonTokenType.PropertyName
                && json[..(int)reader.BytesConsumed].EndsWith(Mark))
            {
                var start = (int)reader.TokenStartIndex;
                reader.Skip();
                reader.Read();
                json[start..(int)reader.TokenStartIndex].Fill((byte)' ');
                found = true;
            }
        }

        return found;
    }

    // Returns a twin with the suffix. Exactly one of the two writes the value.
    private static JsonPropertyInfo Split(
        JsonTypeInfo contract, JsonPropertyInfo property, Shape shape, Slot[] members)
    {
        var zero = property.PropertyType.Zero();
        var isWritten = property.ShouldSerialize ?? contract.Options.DefaultIgnoreCondition switch
        {
            JsonIgnoreCondition.WhenWritingNull => (_, value) => value is not null,
            JsonIgnoreCondition.WhenWritingDefault => (_, value) => !Equals(value, zero),
            _ => (Func<object, object?, bool>)((_, _) => true),
        };

        var twin = contract.CreateJsonPropertyInfo(property.PropertyType, property.Name + Suffix);
        (twin.Get, twin.Order, twin.IsGetNullable) = (property.Get, property.Order, property.IsGetNullable);
        (twin.CustomConverter, twin.NumberHandling) = (property.CustomConverter, property.NumberHandling);
        twin.ShouldSerialize = (owner, value) => isWritten(owner, value) && IsUnused(owner);
        property.ShouldSerialize = (owner, value) => isWritten(owner, value) && !IsUnused(owner);
        return twin;

        bool IsUnused(object owner)
        {
            foreach (var member in members)
                if (!shape.Construction.IsDefault(member, member.Get(owner))) return false;
            return true;
        }
    }
}
