using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Writes an <see cref="IEnumerable{T}"/> through <see cref="LazySequences"/>.</summary>
internal sealed class LazySequenceConverter : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => typeToConvert.IsMadeFrom(typeof(IEnumerable<>));

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(
            typeof(Writer<>).MakeGenericType(typeToConvert.GenericTypeArguments))!;

    private sealed class Writer<T> : CollectionWriter<IEnumerable<T>>
    {
        public override void Write(Utf8JsonWriter writer, IEnumerable<T> value, JsonSerializerOptions options)
        {
            writer.WriteStartArray();
            foreach (var item in LazySequences.Once(value)) JsonSerializer.Serialize(writer, item, options);
            writer.WriteEndArray();
        }
    }
}
