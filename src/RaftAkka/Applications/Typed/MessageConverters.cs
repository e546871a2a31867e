using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>Stores a type of Akka as the text that Akka has for it.</summary>
internal sealed class TextConverter<T>(Func<T, string> format, Func<string, T> parse)
    : JsonConverter<T>, IExactConverter
{
    public Loss? LossOf(object value) => null;

    // A reference to an actor that has stopped comes back as an unequal one with the same path.
    public bool AreSame(object original, object copy) =>
        original is IActorRef actor ? actor.Path.Equals(((IActorRef)copy).Path) : original.Equals(copy);

    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        parse(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        writer.WriteStringValue(format(value));
}

/// <summary>
/// Stores a member of type <c>object</c>, such as the message in an envelope, as a typed value of its own:
/// <c>{"$type":manifest,"$value":text}</c>. The value is in a string, because it may not be JSON.
/// A number, text or time is <c>{"$type":manifest,"$text":text}</c> instead, which costs a tenth of that.
/// </summary>
internal sealed class ObjectConverter(TypedValueSerializer serializer)
    : JsonConverter<object>, IExactConverter
{
    // Each level tries several formats before it gives up, so a cycle must end early.
    private const int DepthMax = 4;

    private static readonly JsonEncodedText TypeName = JsonEncodedText.Encode(FieldFormat.Type);
    private static readonly JsonEncodedText ValueName = JsonEncodedText.Encode(FieldFormat.Value);
    private static readonly JsonEncodedText TextName = JsonEncodedText.Encode("$text");

    [ThreadStatic]
    private static int _depth;

    private readonly ConcurrentDictionary<Type, HeldType?> _held = new();

    public Loss? LossOf(object value) =>
        _depth == DepthMax
            ? new Loss($"is within {DepthMax} other members of type object. Declare its real type.")
        : serializer.Names.Of(value.GetType()) is null
            ? new Loss($"holds a {value.GetType().Display()}: {serializer.Names.WhyUnnamed(value.GetType())}")
        : null;

    public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        reader.Read();
        var manifest = TextOf(ref reader, TypeName);
        reader.Read();
        var value = IsAt(in reader, TextName)
            ? ReadScalar(ref reader, manifest)
            : serializer.FromBinary(Encoding.UTF8.GetBytes(TextOf(ref reader, ValueName)), manifest);
        reader.Read();
        return value;
    }

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
    {
        if (_depth == DepthMax || HeldTypeOf(value.GetType(), options) is not { } type)
            throw new NotSupportedException(LossOf(value)!.Describe(typeof(object)));

        writer.WriteStartObject();
        writer.WriteString(TypeName, type.Name);
        if (ExactTextOf(value, type.Scalar) is { } text) writer.WriteString(TextName, text);
        else writer.WriteString(ValueName, BytesOf(value));
        writer.WriteEndObject();
    }

    // To look up and escape these for each item of a collection would cost more than to write the item.
    private HeldType? HeldTypeOf(Type type, JsonSerializerOptions options) =>
        _held.TryGetValue(type, out var known) ? known
        : _held[type] = serializer.Names.Of(type) is { } named
            ? new HeldType(JsonEncodedText.Encode(named.Name, options.Encoder), ScalarOf(type))
            : null;

    private byte[] BytesOf(object value)
    {
        _depth++;
        try
        {
            return serializer.ToBinary(value);
        }
        finally
        {
            _depth--;
        }
    }

    private object ReadScalar(ref Utf8JsonReader reader, string manifest)
    {
        if (serializer.Names.Find(manifest) is not { } type || ScalarOf(type) is not { } scalar
            || !reader.Read() || reader.TokenType != JsonTokenType.String)
            throw new JsonException($"The stored value is no {manifest}.");

        return ScalarReader.For(type)?.TryRead(in reader)
            ?? scalar.Read(reader.GetString()!, ReadRules.Present);
    }

    // Only a read shows whether a local time comes back.
    private static string? ExactTextOf(object value, Scalar? scalar) =>
        value is not DateTime { Kind: DateTimeKind.Local }
        && scalar?.Format(value) is { } text && FieldFormat.IsUnicode(text)
            ? text
            : null;

    private static Scalar? ScalarOf(Type type) =>
        !type.IsEnum && Scalar.Of(type) is { IsPlainText: true } scalar ? scalar : null;

    private static bool IsAt(in Utf8JsonReader reader, JsonEncodedText name) =>
        reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals(name.EncodedUtf8Bytes);

    private static string TextOf(ref Utf8JsonReader reader, JsonEncodedText name) =>
        IsAt(in reader, name) && reader.Read() && reader.TokenType == JsonTokenType.String
            ? reader.GetString()!
            : throw new JsonException("The stored value has no type, which a member of type object needs.");

    private sealed record HeldType(JsonEncodedText Name, Scalar? Scalar);
}
