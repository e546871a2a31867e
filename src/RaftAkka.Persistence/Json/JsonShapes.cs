using System.Collections.Concurrent;
using System.Text.Json;

namespace RaftAkka.Persistence.Json;

/// <summary>
/// The shapes of the objects and arrays that Akka's JSON has read back. A shape is a hash of the members and
/// classes that lead to an object, of its class, and of its members' names and kinds of values. Scanning for
/// shapes takes a small part of the time of deserializing. All members are thread-safe.
/// </summary>
internal sealed class JsonShapes
{
    // Each combination of absent members is a shape.
    private const int KnownMax = 16_384;

    private readonly ConcurrentDictionary<int, bool> _known = new();
    private int _count;

    /// <summary>Whether all shapes in a serialized value of a type are known.</summary>
    public bool Knows(Type type, ReadOnlySpan<byte> json) => Scan(type, json, learns: false);

    /// <summary>Call it with a value that was read back.</summary>
    public void Learn(Type type, ReadOnlySpan<byte> json)
    {
        if (_count >= KnownMax)
        {
            _known.Clear();
            _count = 0;
        }

        Scan(type, json, learns: true);
    }

    private static int Hash(ReadOnlySpan<byte> text)
    {
        var hash = default(HashCode);
        hash.AddBytes(text);
        return hash.ToHashCode();
    }

    private static int KindOf(JsonTokenType value) =>
        1 << (int)(value == JsonTokenType.False ? JsonTokenType.True : value);

    private static bool IsDictionary(ReadOnlySpan<byte> name) =>
        name.IndexOf((byte)'`') is > 0 and var end && name[..end].EndsWith("Dictionary"u8);

    private bool Scan(Type type, ReadOnlySpan<byte> json, bool learns)
    {
        try
        {
            var reader = new Utf8JsonReader(json);
            var root = HashCode.Combine(type, reader.Read() ? reader.TokenType : default);
            return Has(root, learns) && ScanValue(ref reader, root, learns);
        }
        catch (JsonException)
        {
            return false;   // It is nested too deeply for this reader, so the serializer has to decide.
        }
    }

    private bool ScanValue(ref Utf8JsonReader reader, int path, bool learns) => reader.TokenType switch
    {
        JsonTokenType.StartObject => ScanObject(ref reader, path, learns),
        JsonTokenType.StartArray => ScanArray(ref reader, path, learns),
        _ => true,
    };

    private bool ScanArray(ref Utf8JsonReader reader, int path, bool learns)
    {
        var itemKinds = 0;
        var itemPath = HashCode.Combine(path, JsonTokenType.StartArray);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            itemKinds |= KindOf(reader.TokenType);
            if (!ScanValue(ref reader, itemPath, learns)) return false;
        }

        return Has(HashCode.Combine(itemPath, itemKinds), learns);
    }

    private bool ScanObject(ref Utf8JsonReader reader, int path, bool learns)
    {
        var members = 0;
        var itemKinds = 0;
        var isDictionary = false;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.ValueSpan;
            reader.Read();
            if (name.SequenceEqual("$type"u8))
            {
                path = HashCode.Combine(path, Hash(reader.ValueSpan));
                isDictionary = IsDictionary(reader.ValueSpan);
            }

            // A key is data, unless the serializer can mistake it for one of its own names.
            var isKey = isDictionary && !name.StartsWith("$"u8);
            var member = isKey ? 0 : Hash(name);
            if (isKey) itemKinds |= KindOf(reader.TokenType);
            else members = HashCode.Combine(members, member, KindOf(reader.TokenType));
            if (!ScanValue(ref reader, HashCode.Combine(path, member), learns)) return false;
        }

        return Has(HashCode.Combine(path, members, itemKinds), learns);
    }

    private bool Has(int shape, bool learns)
    {
        if (!learns) return _known.ContainsKey(shape);

        if (_known.TryAdd(shape, true)) Interlocked.Increment(ref _count);
        return true;
    }
}
