using System.Collections;
using System.Globalization;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Microsoft.AspNetCore.Http;
using RaftAkka.Etcd.Calls;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Writes messages as etcd's gateway does: without spaces and defaults, with the fields' own names, and with
/// numbers of 64 bits as text. Protobuf's formatter adds spaces, and needs a large range as one string.
/// </summary>
internal static class JsonResponses
{
    public static void Write(Utf8JsonWriter json, IMessage message)
    {
        json.WriteStartObject();
        WriteFields(json, message, except: null);
        json.WriteEndObject();
    }

    /// <summary>Sends a message whose only list continues in other messages.</summary>
    public static async Task SendAsync(Utf8JsonWriter json, IMessage head, LongList rest, HttpContext context)
    {
        var list = head.Descriptor.Fields.InFieldNumberOrder().Single(field => field.IsRepeated);
        json.WriteStartObject();
        WriteFields(json, head, except: list);
        json.WriteStartArray(list.Name);
        await rest.SendAsync(head, context, WriteItems, context.RequestAborted);
        json.WriteEndArray();
        json.WriteEndObject();

        void WriteItems(IMessage part)
        {
            foreach (var item in (IList)list.Accessor.GetValue(part)) Write(json, list, item);
            json.Flush();
        }
    }

    private static void WriteFields(Utf8JsonWriter json, IMessage message, FieldDescriptor? except)
    {
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            var value = field.Accessor.GetValue(message);
            if (field == except || IsDefault(value)) continue;

            json.WritePropertyName(field.Name);
            Write(json, field, value);
        }
    }

    private static bool IsDefault(object? value) =>
        value is null or false or 0L or 0UL or 0U or "" or ByteString { IsEmpty: true } or IList { Count: 0 }
        || (value is Enum && Number(value) == 0);

    private static int Number(object value) => Convert.ToInt32(value, CultureInfo.InvariantCulture);

    private static void Write(Utf8JsonWriter json, FieldDescriptor field, object value)
    {
        switch (value)
        {
            case IMessage message: Write(json, message); break;
            case ByteString bytes: json.WriteBase64StringValue(bytes.Span); break;
            case bool flag: json.WriteBooleanValue(flag); break;
            case uint number: json.WriteNumberValue(number); break;
            case Enum: json.WriteStringValue(field.EnumType.FindValueByNumber(Number(value)).Name); break;
            case IList items:
                json.WriteStartArray();
                foreach (var item in items) Write(json, field, item);
                json.WriteEndArray();
                break;
            default: json.WriteStringValue(Convert.ToString(value, CultureInfo.InvariantCulture)); break;
        }
    }
}
