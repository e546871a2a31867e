using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftAkka.KeyValue.Data;

/// <summary>The id of a lease. It is not a secret: every reader of a key sees the key's lease.</summary>
/// <param name="Value">Any number; 0 means no lease.</param>
[JsonConverter(typeof(LeaseIdJsonConverter))]
public readonly record struct LeaseId(long Value)
{
    /// <summary>No lease.</summary>
    public static LeaseId None => default;

    /// <summary>Whether this is <see cref="None"/>.</summary>
    public bool IsNone => Value == 0;

    /// <summary>Reads the output of <see cref="ToString"/>. Leading zeros are optional.</summary>
    /// <returns>Whether the text is a hexadecimal number of up to 64 bits.</returns>
    public static bool TryParse(string? text, out LeaseId lease)
    {
        var isValid = long.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value);
        lease = new LeaseId(value);
        return isValid;
    }

    /// <summary>The id as 16 hexadecimal digits.</summary>
    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);
}

/// <summary>Writes an id as its text, because many readers of JSON round numbers of 64 bits.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LeaseIdJsonConverter : JsonConverter<LeaseId>
{
    /// <inheritdoc/>
    public override LeaseId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        LeaseId.TryParse(reader.GetString(), out var lease)
            ? lease
            : throw new JsonException("Invalid lease id: expected up to 16 hexadecimal digits.");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, LeaseId value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
