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
    private const char Local = 'L';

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
        Create<DateTime>(FormatTime, ParseTime, (a, b) => a == b && a.Kind == b.Kind),
        Create<IPEndPoint>(endpoint => endpoint.ToString(), IPEndPoint.Parse),
        Create<string>(text => text, text => text, (a, b) => a == b),
        Create<bool>(flag => flag ? "true" : "false", bool.Parse, (a, b) => a == b),
        Create<Version>(version => version.ToString(), Version.Parse),
        Create<Uri>(FormatUri, text => new Uri(text, UriKind.RelativeOrAbsolute)),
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
        ? new Scalar(type, FormatEnum, text => Enum.Parse(type, text), (a, b) => a.Equals(b))
        : All.GetValueOrDefault(type.IsAssignableTo(typeof(JsonNode)) ? typeof(JsonNode) : type);

    // A negative number without a name would get the minus sign of the current culture.
    private static string FormatEnum(object value) =>
        value.ToString() is [.., >= '0' and <= '9'] && !Enum.IsDefined(value.GetType(), value)
            ? Convert.ToDecimal(value, Culture).ToString(Culture)
            : value.ToString()!;

    // A local time in the hour that daylight saving skips has no offset that brings it back.
    private static string FormatTime(DateTime time) =>
        time.Kind == DateTimeKind.Local && time.ToUniversalTime().ToLocalTime() != time
            ? DateTime.SpecifyKind(time, DateTimeKind.Unspecified).ToString("O", Culture) + Local
            : time.ToString("O", Culture);

    private static DateTime ParseTime(string text) => text is [.. var time, Local]
        ? DateTime.SpecifyKind(DateTime.Parse(time, Culture), DateTimeKind.Local)
        : DateTime.Parse(text, Culture, DateTimeStyles.RoundtripKind);

    // The text of a file's path would come back as a relative URI.
    private static string FormatUri(Uri uri) =>
        uri is { IsAbsoluteUri: true, OriginalString: ['/', ..] } ? uri.AbsoluteUri : uri.OriginalString;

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
