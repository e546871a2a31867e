using System.Reflection.Metadata;
using System.Text.Json;
using System.Text.RegularExpressions;
using Newtonsoft.Json.Serialization;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Mending;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Calls;

/// <summary>What the bytes of an event say about its type, before anything is deserialized.</summary>
/// <param name="Serializer">The id of its serializer.</param>
/// <param name="Name">The manifest, or the class in Akka's JSON; empty if there is none.</param>
internal readonly record struct StoredType(int Serializer, string Name)
{
    /// <summary>The id of Akka's default serializer, which writes no manifest.</summary>
    public const int Json = KnownSerializers.AkkaJson;

    /// <summary>Akka's JSON names each assembly without its version, culture and key.</summary>
    public static StoredType InJson(Type type) => new(
        Json, Regex.Replace(type.AssemblyQualifiedName!, @", (Version|Culture|PublicKeyToken)=[^,\]]*", ""));

    /// <summary>
    /// Returns an empty name for corrupt bytes, so that deserialization reports the error later.
    /// </summary>
    public static StoredType Of(ReadOnlySpan<byte> record)
    {
        try
        {
            var fields = new Unpacker(EventContent.Of(EventFields.OfRecord(record, out _).Content).Value);
            return Of((int)fields.SignedNumber(), fields.Text(), fields.Rest);
        }
        catch (InvalidDataException)
        {
            return new(0, "");
        }
    }

    public static StoredType Of(int serializer, string manifest, ReadOnlySpan<byte> payload)
    {
        try
        {
            return new(serializer, serializer == Json ? ClassIn(payload) : manifest);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return new(serializer, "");
        }
    }

    /// <returns>Null if this process has no class with the name.</returns>
    public Type? FindClass(Payloads payloads) =>
        Serializer == TypedValueSerializer.Id && payloads.TypedValues is { } typed
            ? typed.Names.Find(Name)
            : FindClass() ?? FindRenamedClass(payloads.JsonBinder);

    private Type? FindClass()
    {
        try
        {
            return Type.GetType(Name, throwOnError: false);
        }
        catch (Exception e) when (e is IOException or ArgumentException or BadImageFormatException)
        {
            return null;
        }
    }

    /// <summary>
    /// The class that Akka's JSON deserializes this type as, if the binder knows its new name.
    /// </summary>
    private Type? FindRenamedClass(ISerializationBinder? binder)
    {
        if (Serializer != Json || binder is null || !TypeName.TryParse(Name, out var parsed)) return null;

        try
        {
            return binder.BindToType(parsed.AssemblyName?.Name, parsed.FullName);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    // An object begins with {"$id":"1","$type":"Shop.Paid, Shop", where "$id" is optional.
    private static string ClassIn(ReadOnlySpan<byte> payload)
    {
        var json = new Utf8JsonReader(payload);
        if (!json.Read() || json.TokenType != JsonTokenType.StartObject) return "";

        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            if (json.ValueTextEquals("$type"u8)) return json.Read() ? json.GetString() ?? "" : "";
            if (!json.ValueTextEquals("$id"u8)) break;

            json.Skip();
        }

        return "";
    }
}
