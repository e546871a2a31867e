using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Writes the dictionaries and sets of a state in the order of their JSON texts. Their own order depends on
/// hash codes, which differ between processes, but equal states have equal snapshots. In a message, it writes
/// an <see cref="IEnumerable{T}"/> through <see cref="LazySequences"/>. Other options read.
/// </summary>
internal sealed class CollectionWriter(bool isForState) : JsonConverterFactory
{
    private const int SetDepthMax = 32;

    // Each item of a set gets a writer of its own, which does not know the depth, so a cycle would never end.
    [ThreadStatic]
    private static int _setDepth;

    private delegate void WriteItems(Utf8JsonWriter json, object collection, JsonSerializerOptions options);

    public override bool CanConvert(Type typeToConvert) => WriterOf(typeToConvert) is not null;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(
            typeof(Writer<>).MakeGenericType(typeToConvert), WriterOf(typeToConvert))!;

    private WriteItems? WriterOf(Type type) => isForState
        ? Find(nameof(WriteMap), type, typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>))
            ?? Find(nameof(WriteSet), type, typeof(ISet<>), typeof(IReadOnlySet<>))
        : type.IsMadeFrom(typeof(IEnumerable<>)) ? Find(nameof(WriteAll), type, typeof(IEnumerable<>)) : null;

    private static WriteItems? Find(string name, Type type, params Type[] contracts) =>
        type.ArgumentsAs(contracts) is not { } items ? null : typeof(CollectionWriter)
            .GetMethod(name, Types.Statics)!.MakeGenericMethod(items).CreateDelegate<WriteItems>();

    private static void WriteAll<T>(Utf8JsonWriter json, object sequence, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(json, LazySequences.Once((IEnumerable<T>)sequence).ToList(), options);

    private static void WriteMap<TKey, TValue>(Utf8JsonWriter json, object map, JsonSerializerOptions options)
        where TKey : notnull
    {
        json.WriteStartObject();
        foreach (var (name, item) in ((IEnumerable<KeyValuePair<TKey, TValue>>)map)
            .Select(one => (NameOf(one.Key), one.Value)).OrderBy(one => one.Item1, StringComparer.Ordinal))
        {
            json.WritePropertyName(name);
            JsonSerializer.Serialize(json, item, options);
        }

        json.WriteEndObject();

        string NameOf(TKey key)
        {
            if (key is string text) return text;

            var buffer = new ArrayBufferWriter<byte>();
            var converter = (JsonConverter<TKey>)options.GetConverter(typeof(TKey));
            using (var own = new Utf8JsonWriter(buffer, new() { SkipValidation = true }))
                converter.WriteAsPropertyName(own, key, options);
            return JsonSerializer.Deserialize<string>(buffer.WrittenSpan[..^1])!;   // Without the colon.
        }
    }

    private static void WriteSet<T>(Utf8JsonWriter json, object set, JsonSerializerOptions options)
    {
        try
        {
            if (++_setDepth > SetDepthMax) throw new JsonException("Sets are nested too deeply.");

            var items = ((IEnumerable<T>)set).Select(at => JsonSerializer.SerializeToUtf8Bytes(at, options));
            json.WriteStartArray();
            foreach (var item in items.Order(Comparer<byte[]>.Create((a, b) => a.SequenceCompareTo(b))))
                json.WriteRawValue(item, skipInputValidation: true);
            json.WriteEndArray();
        }
        finally
        {
            _setDepth--;
        }
    }

    private sealed class Writer<T>(WriteItems write) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            write(writer, value!, options);
    }
}
