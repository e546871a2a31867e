using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Writes dictionaries and sets in the order of their JSON texts. Their own order depends on hash codes, which
/// differ between processes, but equal states have equal snapshots.
/// </summary>
internal sealed class SortedCollectionConverter : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => Converter(typeToConvert) is not null;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(Converter(typeToConvert)!)!;

    private static Type? Converter(Type type)
    {
        if ((Find(type, typeof(IDictionary<,>)) ?? Find(type, typeof(IReadOnlyDictionary<,>))) is { } dictionary)
            return typeof(SortedDictionaryConverter<,,>).MakeGenericType([type, .. dictionary.GetGenericArguments()]);
        if ((Find(type, typeof(ISet<>)) ?? Find(type, typeof(IReadOnlySet<>))) is { } set)
            return typeof(SortedSetConverter<,>).MakeGenericType([type, .. set.GetGenericArguments()]);
        return null;
    }

    private static Type? Find(Type type, Type definition) => type.GetInterfaces().Prepend(type)
        .FirstOrDefault(one => one.IsGenericType && one.GetGenericTypeDefinition() == definition);
}

/// <summary>Writes a collection, and cannot read it.</summary>
internal abstract class CollectionWriter<T> : JsonConverter<T>
{
    // Other options read.
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException();
}

internal sealed class SortedDictionaryConverter<TDictionary, TKey, TValue> : CollectionWriter<TDictionary>
    where TDictionary : IEnumerable<KeyValuePair<TKey, TValue>>
    where TKey : notnull
{
    public override void Write(Utf8JsonWriter writer, TDictionary value, JsonSerializerOptions options)
    {
        var entries = value.Select(entry => (Name: NameOf(entry.Key, options), entry.Value)).ToArray();
        Array.Sort(entries, (left, right) => string.CompareOrdinal(left.Name, right.Name));

        writer.WriteStartObject();
        foreach (var (name, item) in entries)
        {
            writer.WritePropertyName(name);
            JsonSerializer.Serialize(writer, item, options);
        }

        writer.WriteEndObject();
    }

    private static string NameOf(TKey key, JsonSerializerOptions options)
    {
        if (key is string text) return text;

        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer);
        writer.WriteStartObject();
        ((JsonConverter<TKey>)options.GetConverter(typeof(TKey))).WriteAsPropertyName(writer, key, options);
        writer.WriteNullValue();
        writer.WriteEndObject();
        writer.Flush();

        var json = new Utf8JsonReader(buffer.WrittenSpan);
        json.Read();
        json.Read();
        return json.GetString()!;
    }
}

internal sealed class SortedSetConverter<TSet, TItem> : CollectionWriter<TSet>
    where TSet : IEnumerable<TItem>
{
    public override void Write(Utf8JsonWriter writer, TSet value, JsonSerializerOptions options)
    {
        // Each item gets a writer of its own, which does not know the depth, so a cycle would never end.
        using var nesting = SetNesting.Enter();
        var items = value.Select(item => JsonSerializer.SerializeToUtf8Bytes(item, options)).ToArray();
        Array.Sort(items, (left, right) => left.AsSpan().SequenceCompareTo(right));

        writer.WriteStartArray();
        foreach (var item in items) writer.WriteRawValue(item, skipInputValidation: true);
        writer.WriteEndArray();
    }
}

/// <summary>Counts the sets within sets that this thread is writing.</summary>
internal readonly struct SetNesting : IDisposable
{
    private const int DepthMax = 32;

    [ThreadStatic]
    private static int _depth;

    public static SetNesting Enter()
    {
        if (_depth == DepthMax) throw new JsonException($"Sets are nested deeper than {DepthMax} levels.");

        _depth++;
        return default;
    }

    public void Dispose() => _depth--;
}
