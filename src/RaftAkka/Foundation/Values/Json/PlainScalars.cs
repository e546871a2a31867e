using System.Collections;
using System.Collections.Concurrent;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Reads the keys of plain JSON, and its most frequent scalars without making their texts.</summary>
internal static class PlainScalars
{
    private static readonly ConcurrentDictionary<(Type Key, Type Value), Func<object, object?, object>>
        Pairs = new();

    /// <returns>Null unless the token is written as its type writes it, and so needs no check.</returns>
    public static object? TryRead(in Utf8JsonReader json, Type type)
    {
        if (json.TokenType == JsonTokenType.Number)
        {
            if (type == typeof(int) && json.TryGetInt32(out var small)) return small;
            if (type == typeof(long) && json.TryGetInt64(out var large)) return large;
        }

        if (json.TokenType != JsonTokenType.String) return null;
        if (type == typeof(string)) return json.GetString();

        // Such as 2026-01-01T12:00:00.1234567Z. System.Text.Json would cut off further digits.
        return type == typeof(DateTime) && json.ValueSpan is { Length: >= 20 and <= 28 } and [.., (byte)'Z']
            && json.TryGetDateTime(out var time) ? time : null;
    }

    public static object ReadKey(string text, Shape key, ReadRules rules)
    {
        if (key.Type == typeof(string) && key.Scalar is not null) return text;
        if (key.Scalar is { IsPlainText: true } scalar) return scalar.Read(text, rules);

        var known = EnumJson.Of(key)?.Keys;
        var value = known?.Find(text) ?? Converted(text, key);
        key.Scalar?.EnumText?.Check(text, value, rules);
        return known?.Add(text, value) ?? value;
    }

    /// <summary>Makes the items of a dictionary with these types.</summary>
    public static Func<object, object?, object> PairOf(Type key, Type value) => Pairs.GetOrAdd(
        (key, value),
        static of => (Func<object, object?, object>)typeof(PlainScalars)
            .GetMethod(nameof(Pair), Types.Statics)!.MakeGenericMethod(of.Key, of.Value).Invoke(null, null)!);

    private static Func<object, object?, object> Pair<TKey, TValue>() =>
        (key, value) => KeyValuePair.Create((TKey)key, value is null ? default! : (TValue)value);

    // System.Text.Json only converts any other key within a dictionary.
    private static object Converted(string text, Shape key)
    {
        var single = typeof(Dictionary<,>).MakeGenericType(key.Type, typeof(int));
        var json = $"{{{JsonSerializer.Serialize(text)}:0}}";
        var read = (IDictionary)JsonSerializer.Deserialize(json, single, key.Catalog.LenientFor(key.Type))!;
        return read.Keys.Cast<object>().Single();
    }
}
