using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftAkka.Tests.Typed;

/// <summary>Its JSON looks like the usual one, so it would silently change an older value.</summary>
internal sealed class NegatingConverter : JsonConverter<long>
{
    public override long Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        -reader.GetInt64();

    public override void Write(Utf8JsonWriter writer, long value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(-value);
}
