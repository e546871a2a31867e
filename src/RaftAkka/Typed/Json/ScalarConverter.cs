using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Reads numbers, texts and times of plain JSON as strictly as those of the field format.</summary>
internal sealed class ScalarConverter : JsonConverterFactory
{
    // System.Text.Json has written a BigInteger as an object.
    public override bool CanConvert(Type typeToConvert) => typeToConvert == typeof(string)
        || (typeToConvert is { IsValueType: true, IsEnum: false, Name: not "BigInteger" }
            && Scalar.Of(typeToConvert) is not null && typeToConvert.IsAssignableTo(typeof(IComparable)));

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Reader<>).MakeGenericType(typeToConvert))!;

    private sealed class Reader<T> : JsonConverter<T>
    {
        private readonly Scalar _scalar = Scalar.Of(typeof(T))!;

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => (T)_scalar.Read(FieldReader.TextOf(reader));

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value);
    }
}
