using System.Collections;
using System.Collections.Frozen;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftAkka.Typed.Shapes;

/// <summary>A type of .NET whose values have an exact text. The texts are in logs and snapshots.</summary>
internal sealed record Scalar(
    Type Type, Func<object, string> Format, Func<string, object> Parse, Func<object, object, bool> AreSame)
{
    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    private static readonly FrozenDictionary<Type, Scalar> All = new[]
    {
        Parsable<byte>(), Parsable<sbyte>(), Parsable<short>(), Parsable<ushort>(), Parsable<int>(),
        Parsable<uint>(), Parsable<long>(), Parsable<ulong>(), Parsable<Int128>(), Parsable<UInt128>(),
        Parsable<BigInteger>(), Parsable<char>(), Parsable<Guid>(), Parsable<IPAddress>(),
        Parsable<TimeSpan>("c"), Parsable<DateOnly>("O"), Parsable<TimeOnly>("O"),
        Float<Half>(), Float<float>(), Float<double>(),
        Parsable<decimal>(null, (a, b) => a == b && a.Scale == b.Scale),
        Parsable<DateTimeOffset>("O", (a, b) => a.EqualsExact(b)),
        Create(
            time => time.ToString("O", Culture),
            text => DateTime.Parse(text, Culture, DateTimeStyles.RoundtripKind),
            (DateTime a, DateTime b) => a == b && a.Kind == b.Kind),
        Create<string>(text => text, text => text, (a, b) => a == b),
        Create<bool>(flag => flag ? "true" : "false", bool.Parse, (a, b) => a == b),
        Create<Version>(version => version.ToString(), Version.Parse),
        Create<Uri>(uri => uri.OriginalString, text => new Uri(text, UriKind.RelativeOrAbsolute)),
        Create<StringBuilder>(builder => builder.ToString(), text => new StringBuilder(text)),
        Bytes<byte[]>(bytes => bytes, bytes => bytes),
        Bytes<Memory<byte>>(bytes => bytes, bytes => bytes),
        Bytes<ReadOnlyMemory<byte>>(bytes => bytes, bytes => bytes),
        Create<BitArray>(
            bits => string.Concat(bits.Cast<bool>().Select(bit => bit ? '1' : '0')),
            text => new BitArray(text.Select(digit => digit == '1').ToArray())),
        Create<JsonElement>(
            json => json.ValueKind == JsonValueKind.Undefined ? "" : JsonSerializer.Serialize(json),
            text => text.Length == 0 ? default : JsonElement.Parse(text)),
        Create<JsonDocument>(json => JsonSerializer.Serialize(json), text => JsonDocument.Parse(text)),
        Create<JsonNode>(json => json.ToJsonString(), text => JsonNode.Parse(text)!, JsonNode.DeepEquals),
    }.ToFrozenDictionary(scalar => scalar.Type);

    public static Scalar? Of(Type type) => type.IsEnum
        ? new Scalar(type, value => value.ToString()!, text => Enum.Parse(type, text), (a, b) => a.Equals(b))
        : All.GetValueOrDefault(type.IsAssignableTo(typeof(JsonNode)) ? typeof(JsonNode) : type);

    private static Scalar Create<T>(
        Func<T, string> format, Func<string, T> parse, Func<T, T, bool>? areSame = null)
        where T : notnull
    {
        areSame ??= (a, b) => format(a) == format(b);
        return new(typeof(T), value => format((T)value), text => parse(text), (a, b) => areSame((T)a, (T)b));
    }

    private static Scalar Parsable<T>(string? format = null, Func<T, T, bool>? areSame = null)
        where T : IParsable<T>, IFormattable =>
        Create(
            value => value.ToString(format, Culture), text => T.Parse(text, Culture),
            areSame ?? EqualityComparer<T>.Default.Equals);

    private static Scalar Float<T>()
        where T : IFloatingPointIeee754<T> =>
        Parsable<T>(null, (a, b) => T.IsNaN(a) ? T.IsNaN(b) : a == b && T.IsNegative(a) == T.IsNegative(b));

    private static Scalar Bytes<T>(Func<T, ReadOnlyMemory<byte>> read, Func<byte[], T> create)
        where T : notnull =>
        Create<T>(
            value => Convert.ToBase64String(read(value).Span), text => create(Convert.FromBase64String(text)),
            (a, b) => read(a).Span.SequenceEqual(read(b).Span));
}
