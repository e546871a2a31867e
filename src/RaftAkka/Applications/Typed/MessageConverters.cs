using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>Stores a type of Akka as the text that Akka has for it.</summary>
internal sealed class TextConverter<T>(Func<T, string> format, Func<string, T> parse)
    : JsonConverter<T>, IExactConverter
{
    public Loss? LossOf(object value) => null;

    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        parse(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        writer.WriteStringValue(format(value));
}

/// <summary>
/// Stores a member of type <c>object</c>, such as the message in an envelope, as a typed value of its own:
/// <c>{"$type":manifest,"$value":text}</c>. The value is in a string, because it may not be JSON.
/// </summary>
internal sealed class ObjectConverter(TypedValueSerializer serializer)
    : JsonConverter<object>, IExactConverter
{
    // Each level tries several formats before it gives up, so a cycle must end early.
    private const int DepthMax = 4;

    [ThreadStatic]
    private static int _depth;

    public Loss? LossOf(object value) =>
        _depth == DepthMax
            ? new Loss($"is within {DepthMax} other members of type object. Declare its real type.")
        : serializer.Names.Of(value.GetType()) is null
            ? new Loss($"holds a {value.GetType().Display()}: {serializer.Names.WhyUnnamed(value.GetType())}")
        : null;

    public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var (manifest, text) = (TextOf(ref reader, FieldFormat.Type), TextOf(ref reader, FieldFormat.Value));
        reader.Read();
        return serializer.FromBinary(Encoding.UTF8.GetBytes(text), manifest);
    }

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
    {
        if (LossOf(value) is { } loss) throw new NotSupportedException(loss.Describe(typeof(object)));

        _depth++;
        try
        {
            writer.WriteStartObject();
            writer.WriteString(FieldFormat.Type, serializer.Manifest(value));
            writer.WriteString(FieldFormat.Value, serializer.ToBinary(value));
            writer.WriteEndObject();
        }
        finally
        {
            _depth--;
        }
    }

    private static string TextOf(ref Utf8JsonReader reader, string name) =>
        reader.Read() && reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals(name)
        && reader.Read() && reader.TokenType == JsonTokenType.String
            ? reader.GetString()!
            : throw new JsonException("The stored value has no type, which a member of type object needs.");
}
