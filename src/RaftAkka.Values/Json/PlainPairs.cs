using System.Collections;
using System.Collections.Concurrent;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Makes the keys and pairs of a dictionary in plain JSON.</summary>
internal static class PlainPairs
{
    private static readonly ConcurrentDictionary<(Type Key, Type Value), Func<object, object?, object>>
        Pairs = new();

    /// <summary>Reads a key that System.Text.Json has a text for, such as an enum.</summary>
    public static object ReadKey(string text, Shape key, ReadRules rules)
    {
        var known = EnumJson.Of(key)?.Keys;
        var value = known?.Find(text) ?? Converted(text, key);
        key.Scalar?.EnumText?.Check(text, value, rules);
        return known?.Add(text, value) ?? value;
    }

    /// <summary>Makes the items of a dictionary with these types.</summary>
    public static Func<object, object?, object> PairOf(Type key, Type value) => Pairs.GetOrAdd(
        (key, value),
        static of => (Func<object, object?, object>)typeof(PlainPairs)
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
