using System.Buffers;
using System.Buffers.Text;
using System.Collections.Frozen;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Reads a frequent scalar without making its text, if the token is written as its type writes it. It must
/// accept no token that <see cref="Scalar.Read"/> refuses, or reads as another value.
/// </summary>
internal abstract class ScalarReader(Type type)
{
    private static readonly FrozenDictionary<Type, ScalarReader> All = new ScalarReader[]
    {
        Integers<byte>(), Integers<sbyte>(), Integers<short>(), Integers<ushort>(), Integers<int>(),
        Integers<uint>(), Integers<long>(), Integers<ulong>(), new Of<double>(TryDouble),
        new Of<bool>(TryBoolean), new Of<string>(TryString), new Of<char>(TryChar), new Of<Guid>(TryGuid),
        new Of<DateTime>(TryTime), new Of<DateTimeOffset>(TryOffsetTime), new Of<TimeSpan>(TryDuration),
    }.ToFrozenDictionary(reader => reader._type);

    private readonly Type _type = type;

    private delegate bool Parser<T>(in Utf8JsonReader json, out T value);

    /// <returns>Null if the type has no such reader.</returns>
    public static ScalarReader? For(Type type) => All.GetValueOrDefault(type);

    /// <returns>Null if the token needs the whole check.</returns>
    public abstract object? TryRead(in Utf8JsonReader json);

    /// <summary>Reads a JSON array as an array, a hash set, a list or its interface, without boxes.</summary>
    /// <returns>Null for another type, or if an item needs the whole check. The reader then stays.</returns>
    public abstract object? TryReadAll(ref Utf8JsonReader json, Type collection);

    // Keys and the field format have numbers in strings. A token in two chunks gives no text.
    private static ReadOnlySpan<byte> TextOf(in Utf8JsonReader json) =>
        json.TokenType is JsonTokenType.Number or JsonTokenType.String or JsonTokenType.PropertyName
        && !json.HasValueSequence
            ? json.ValueSpan
            : default;

    private static Of<T> Integers<T>()
        where T : struct, IBinaryInteger<T> => new((in json, out value) =>
        {
            var text = TextOf(in json);
            return T.TryParse(text, NumberStyles.AllowLeadingSign, NumberFormatInfo.InvariantInfo, out value)
                && (text.TrimStart((byte)'-') is [>= (byte)'1' and <= (byte)'9', ..] || text is [(byte)'0'])
                && char.IsAsciiDigit((char)text[^1]);
        });

    // A long or a decimal may have stored digits that the double would not give back.
    private static bool TryDouble(in Utf8JsonReader json, out double value)
    {
        var text = TextOf(in json);
        Span<byte> exact = stackalloc byte["-1.2345678901234567E-300".Length];
        return double.TryParse(text, NumberStyles.Float, NumberFormatInfo.InvariantInfo, out value)
            && value.TryFormat(exact, out var length, default, NumberFormatInfo.InvariantInfo)
            && text.SequenceEqual(exact[..length]);
    }

    private static bool TryBoolean(in Utf8JsonReader json, out bool value)
    {
        value = json.TokenType == JsonTokenType.True || TextOf(in json).SequenceEqual("true"u8);
        return value || json.TokenType == JsonTokenType.False || TextOf(in json).SequenceEqual("false"u8);
    }

    private static bool TryString(in Utf8JsonReader json, out string value)
    {
        var isText = json.TokenType is JsonTokenType.String or JsonTokenType.PropertyName;
        value = isText ? json.GetString()! : "";
        return isText;
    }

    private static bool TryChar(in Utf8JsonReader json, out char value)
    {
        value = TextOf(in json) is [var ascii] ? (char)ascii : char.MaxValue;
        return char.IsAscii(value);
    }

    private static bool TryGuid(in Utf8JsonReader json, out Guid value) =>
        Utf8Parser.TryParse(TextOf(in json), out value, out var length, 'D')
        && length == TextOf(in json).Length;

    // Such as 2026-01-01T12:00:00.1234567Z. System.Text.Json would cut off further digits.
    private static bool TryTime(in Utf8JsonReader json, out DateTime value)
    {
        value = default;
        var text = TextOf(in json);
        var clock = text switch
        {
            [.. var utc, (byte)'Z'] => utc,
            [.. var local, (byte)'+' or (byte)'-', _, _, (byte)':', _, _] => local,
            _ => text,
        };
        return json.TokenType == JsonTokenType.String && IsClock(clock) && json.TryGetDateTime(out value)
            && (value.Kind != DateTimeKind.Local || value.Year is > 1 and < 9999);
    }

    // Its eighth digit is always zero: see Scalar.
    private static bool TryOffsetTime(in Utf8JsonReader json, out DateTimeOffset value)
    {
        value = default;
        return TextOf(in json) is [.. var clock, (byte)'0', (byte)'+' or (byte)'-', _, _, (byte)':', _, _]
            && clock.Length == "2026-01-01T12:00:00.1234567".Length && IsClock(clock)
            && json.TokenType == JsonTokenType.String && json.TryGetDateTimeOffset(out value);
    }

    // Whether a time ends with its seconds, or with up to seven digits of their fraction.
    private static bool IsClock(ReadOnlySpan<byte> text) => text.Length >= "2026-01-01T12:00:00".Length
        && text["2026-01-01T12:00".Length..] is [(byte)':', _, _, .. var rest]
        && (rest is [] || (rest is [(byte)'.', .. { Length: >= 1 and <= 7 } fraction]
            && !fraction.ContainsAnyExceptInRange((byte)'0', (byte)'9')));

    private static bool TryDuration(in Utf8JsonReader json, out TimeSpan value)
    {
        var text = TextOf(in json);
        Span<byte> exact = stackalloc byte["-10675199.02:48:05.4775808".Length];
        return Utf8Parser.TryParse(text, out value, out _, 'c')
            && Utf8Formatter.TryFormat(value, exact, out var length, new StandardFormat('c'))
            && text.SequenceEqual(exact[..length]);
    }

    private sealed class Of<T>(Parser<T> parse) : ScalarReader(typeof(T))
    {
        public override object? TryRead(in Utf8JsonReader json) =>
            parse(in json, out var value) ? value : null;

        public override object? TryReadAll(ref Utf8JsonReader json, Type collection)
        {
            var isSet = collection == typeof(HashSet<T>);
            if (!isSet && collection != typeof(T[]) && !collection.IsAssignableFrom(typeof(List<T>)))
                return null;

            var items = new List<T>();
            var ahead = json;
            while (ahead.Read() && parse(in ahead, out var item)) items.Add(item);
            if (ahead.TokenType != JsonTokenType.EndArray) return null;

            IReadOnlyCollection<T> all =
                isSet ? items.ToHashSet() : collection.IsArray ? items.ToArray() : items;
            if (all.Count < items.Count) return null;

            json = ahead;
            json.Read();
            return all;
        }
    }
}
