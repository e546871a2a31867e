using System.Collections;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Reads a message from JSON. It accepts what etcd 3.4 or 3.6 accepts, unless the input is ambiguous.
/// Protobuf's own parser is not used, because it reads every number as a double, which rounds lease ids.
/// </summary>
internal static partial class JsonMessages
{
    // Floating-point numbers from here up may be rounded: Lua prints 14 digits, other languages a few more.
    private const long ExactDoubleLimit = 100_000_000_000_000;

    /// <summary>Reads the object at the reader's position. As in etcd, unknown names are ignored.</summary>
    /// <param name="json">The reader, which has the whole object.</param>
    /// <param name="type">The message's type.</param>
    /// <param name="onItem">Called before each message or item of a list is created.</param>
    public static IMessage Read(ref Utf8JsonReader json, MessageDescriptor type, Action onItem)
    {
        var message = type.Parser.ParseFrom(ByteString.Empty);
        if (json.TokenType == JsonTokenType.Null && json.CurrentDepth == 0) return message;
        if (json.TokenType != JsonTokenType.StartObject) throw new JsonException("expected an object.");

        var seen = new Dictionary<FieldDescriptor, object?>();
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            var name = json.GetString();
            var field = type.Fields.InFieldNumberOrder()
                .FirstOrDefault(one => one.Name == name || one.JsonName == name);
            json.Read();
            if (field is null)
            {
                json.Skip();
                continue;
            }

            var value = json.TokenType == JsonTokenType.Null ? null
                : field.IsRepeated ? ReadList(ref json, field, onItem)
                : ReadValue(ref json, field, onItem);
            if (seen.TryAdd(field, value)) Set(message, field, value);
            else if (!StructuralComparisons.StructuralEqualityComparer.Equals(seen[field], value))
                throw Mistake(field, "appears twice, with different values");
        }

        return message;
    }

    private static void Set(IMessage message, FieldDescriptor field, object? value)
    {
        if (value is null) return;
        if (field.ContainingOneof?.Accessor.GetCaseFieldDescriptor(message) is { } other)
            throw Mistake(field, $"and {other.Name} exclude each other");

        if (value is not object[] items) field.Accessor.SetValue(message, value);
        else foreach (var item in items) ((IList)field.Accessor.GetValue(message)).Add(item);
    }

    private static object[] ReadList(ref Utf8JsonReader json, FieldDescriptor field, Action onItem)
    {
        if (json.TokenType != JsonTokenType.StartArray) throw Mistake(field, "must be an array");

        var items = new List<object>();
        while (json.Read() && json.TokenType != JsonTokenType.EndArray)
        {
            if (field.FieldType != FieldType.Message) onItem();
            items.Add(ReadValue(ref json, field, onItem));
        }

        return [.. items];
    }

    private static object ReadValue(ref Utf8JsonReader json, FieldDescriptor field, Action onItem)
    {
        switch (field.FieldType, json.TokenType)
        {
            case (FieldType.Message, JsonTokenType.StartObject):
                onItem();
                return Read(ref json, field.MessageType, onItem);
            case (FieldType.Bool, JsonTokenType.True or JsonTokenType.False):
                return json.GetBoolean();
            case (FieldType.String, JsonTokenType.String):
                return json.GetString()!;
            case (FieldType.Bytes, JsonTokenType.String):
                return FromBase64(json.GetString()!) ?? throw Mistake(field, "is not valid base64");
            case (FieldType.Bytes, JsonTokenType.StartArray):
                var bytes = new List<byte>();
                while (json.Read() && json.TokenType != JsonTokenType.EndArray)
                    bytes.Add(json.TokenType == JsonTokenType.Number && json.TryGetByte(out var next)
                        ? next
                        : throw Mistake(field, "must have only numbers from 0 to 255"));
                return ByteString.CopyFrom([.. bytes]);

            // Reject a misspelt enum name. etcd 3.6 ignores it, and so compares or sorts by something else.
            case (FieldType.Enum, JsonTokenType.String):
                return field.EnumType.FindValueByName(json.GetString())?.Number
                    ?? throw Mistake(field, $"is no value of {field.EnumType.Name}");
            case (FieldType.Enum, JsonTokenType.Number):
                return (int)ReadInteger(ref json, field, int.MinValue, int.MaxValue);
            case (FieldType.Int64, JsonTokenType.Number or JsonTokenType.String):
                return (long)ReadInteger(ref json, field, long.MinValue, long.MaxValue);
            case (FieldType.UInt64, JsonTokenType.Number or JsonTokenType.String):
                return (ulong)ReadInteger(ref json, field, 0, ulong.MaxValue);
            default:
                throw Mistake(field, $"has the type {field.FieldType}, but its value is {json.TokenType}");
        }
    }

    private static Int128 ReadInteger(ref Utf8JsonReader json, FieldDescriptor field, Int128 min, Int128 max)
    {
        var text = json.TokenType == JsonTokenType.String
            ? json.GetString()!
            : Encoding.UTF8.GetString(json.ValueSpan);
        if (!NumberForm().IsMatch(text)
            || !Int128.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            || number < min || number > max)
            throw Mistake(field, $"must be a whole number from {min} to {max}");

        return text.AsSpan().ContainsAny(".eE") && Int128.Abs(number) >= ExactDoubleLimit
            ? throw Mistake(field, "is a floating-point number that may be rounded. Send all its digits")
            : number;
    }

    // Accepts the standard or URL-safe alphabet, optional padding, and line breaks. Rejects spaces, because a
    // space may be a plus sign that was URL-decoded.
    private static ByteString? FromBase64(string text)
    {
        if (text.ContainsAny(' ', '\t') || (text.ContainsAny('-', '_') && text.ContainsAny('+', '/')))
            return null;

        text = text.Replace("\r", "").Replace("\n", "").Replace('-', '+').Replace('_', '/');
        if (!text.EndsWith('=')) text = text.PadRight((text.Length + 3) / 4 * 4, '=');
        var bytes = new byte[text.Length / 4 * 3];
        return Convert.TryFromBase64String(WithoutUnusedBits(text), bytes, out var length)
            ? UnsafeByteOperations.UnsafeWrap(bytes.AsMemory(0, length))
            : null;
    }

    // etcd ignores the bits of the last Base64 character that belong to no byte, and .NET requires them to be
    // zero.
    private static string WithoutUnusedBits(string padded)
    {
        const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
        var (pads, unused) = padded.EndsWith("==", StringComparison.Ordinal) ? (2, 0b1111) : (1, 0b11);
        var at = padded.Length - pads - 1;
        return at >= 0 && padded[^1] == '=' && Letters.IndexOf(padded[at]) is > 0 and var value
            && (value & unused) != 0
            ? $"{padded[..at]}{Letters[value & ~unused]}{padded[^pads..]}"
            : padded;
    }

    private static JsonException Mistake(FieldDescriptor field, string what) => new($"{field.Name} {what}.");

    [GeneratedRegex(@"^[ \t\r\n]*-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]{1,3})?[ \t\r\n]*\z")]
    private static partial Regex NumberForm();
}
