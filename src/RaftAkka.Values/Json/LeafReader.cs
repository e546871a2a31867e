using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Reads the parts that need no recursion: scalars, and values that a converter reads.</summary>
internal static class LeafReader
{
    public static object? ReadJson(this ref ValueReader reader, Shape shape)
    {
        if (reader.HasPresentRules && shape.Scalar is { IsBase64: true } bytes && reader.Json.HasSpace())
            return reader.ReadScalar(bytes);

        if (reader.Json.TokenType == JsonTokenType.StartObject
            && shape.ExactConverter is JsonConverter<object> own)
        {
            var held = own.Read(ref reader.Json, shape.Type, reader.Root.Catalog.Options!);
            reader.Json.Expect(JsonTokenType.EndObject);
            return held;
        }

        var names = reader.Json.TokenType == JsonTokenType.String ? EnumJson.Of(shape)?.Values : null;
        var text = names is null ? null : reader.Json.GetString()!;
        var known = names?.Find(text!);
        var value = known ?? JsonSerializer.Deserialize(ref reader.Json, shape.LenientContract);
        if (text is not null)
            shape.Scalar!.EnumText!.Check(text, known ?? names!.Add(text, value!), reader.Goal.Rules);
        reader.Json.Read();
        return value;
    }

    public static object? ReadConverted(this ref ValueReader reader, Shape shape)
    {
        var contract = shape.ListedConverter ?? throw new JsonException(
            $"A converter has written this {shape.Type.Display()}, and this instance lists none for it. Add "
            + "that converter to TypedValueOptions.Converters or ReadOnlyConverters.");
        var value = JsonSerializer.Deserialize(ref reader.Json, contract);
        reader.Json.Read();
        return value;
    }

    public static object ReadScalar(this ref ValueReader reader, Scalar scalar)
    {
        if (ScalarReader.For(scalar.Type)?.TryRead(in reader.Json) is not { } usual)
            return scalar.Read(reader.ReadText(), reader.Goal.Rules);

        reader.Json.Read();
        return usual;
    }

    public static object? TryReadScalars(this ref ValueReader reader, Shape list) =>
        list is { Container: not null, Item.Scalar.Type: var item } && list.Container.Item == item
            && list.Contract is { OnDeserializing: null, OnDeserialized: null }
            ? ScalarReader.For(item)?.TryReadAll(ref reader.Json, list.Type)
            : null;

    public static string ReadText(this ref ValueReader reader)
    {
        if (!reader.IsPlain && reader.Json.TokenType == JsonTokenType.StartArray)
            return string.Concat(reader.ReadNumbers<ushort>().Select(unit => (char)unit));

        var text = reader.Json.TokenType switch
        {
            JsonTokenType.String or JsonTokenType.PropertyName => reader.Json.GetString()!,
            JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False => Encoding.UTF8.GetString(
                reader.Json.HasValueSequence ? reader.Json.ValueSequence.ToArray() : reader.Json.ValueSpan),
            _ => throw new JsonException(
                $"The stored value is no number or text, but {reader.Json.TokenType}."),
        };
        reader.Json.Read();
        return text;
    }

    public static string? TakeText(this ref ValueReader reader, string name) =>
        reader.Json.Take(name) ? reader.ReadText() : null;

    // Only a message may end with the list. A server of release 0.4.0 could not read such a command.
    public static T[] ReadNumbers<T>(this ref ValueReader reader) =>
        JsonSerializer.Deserialize<T[]>(ref reader.Json) is { } numbers
        && (reader.Json.Read() || reader.Goal.Role == ValueRole.Message)
            ? numbers
            : throw new JsonException("The bytes lack a list of numbers.");
}
