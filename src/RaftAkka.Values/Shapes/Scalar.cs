using System.Collections;
using System.Collections.Frozen;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace RaftAkka.Typed.Shapes;

/// <summary>A type of .NET whose values have an exact text. The texts are in logs and snapshots.</summary>
internal sealed record Scalar(
    Type Type, Func<object, string> Format, Func<string, object> Parse, Func<object, object, bool> AreSame)
{
    private const char Local = 'L';

    private const string Time = "yyyy-MM-ddTHH:mm:ss.FFFFFFF";

    // The eighth digit tells it from a local DateTime, which would keep the instant but not the offset.
    private const string OffsetTime = "yyyy-MM-ddTHH:mm:ss.fffffff'0'zzz";

    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    private static readonly JsonSerializerOptions EnumNames =
        new() { Converters = { new JsonStringEnumConverter() } };

    private static readonly FrozenDictionary<Type, Scalar> All = new[]
    {
        Number<byte>(), Number<sbyte>(), Number<short>(), Number<ushort>(), Number<int>(),
        Number<uint>(), Number<long>(), Number<ulong>(), Number<Int128>(), Number<UInt128>(),
        Parsable<BigInteger>(), Parsable<char>(), Parsable<Guid>(), Parsable<IPAddress>(),
        Parsable<TimeSpan>("c"), Parsable<DateOnly>("O"), Parsable<TimeOnly>("O"),
        Float<Half>(), Float<float>(), Float<double>(),
        Number<decimal>((a, b) => a == b && a.Scale == b.Scale),
        Create(time => time.ToString(OffsetTime, Culture), ParseOffset, (a, b) => a.EqualsExact(b)),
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

    /// <summary>Whether plain JSON has the text too. It has its own names for enums.</summary>
    public bool IsPlainText { get; } = Type == typeof(string) || (Type.IsAssignableTo(typeof(IComparable))
        && Type is { IsValueType: true, IsEnum: false } && Type != typeof(BigInteger));

    public bool IsBase64 { get; private init; }

    /// <summary>How an enum is stored. Its <see cref="Format"/> only serves hashes and orders.</summary>
    public EnumText? EnumText { get; } = Type.IsEnum ? new(Type) : null;

    public static Scalar? Of(Type type) => type.IsEnum
        ? new Scalar(type, EnumText.Usual, text => ParseEnum(type, text), (a, b) => a.Equals(b))
        : All.GetValueOrDefault(type.IsAssignableTo(typeof(JsonNode)) ? typeof(JsonNode) : type);

    /// <summary>Parses a text that another type may have stored, and refuses to round it.</summary>
    public object Read(string text, ReadRules rules)
    {
        object? value = null;
        var isRead = Construction.Try(() => value = Parse(text))
            && (rules == ReadRules.Release030 || !WouldLoseCharacters(text))
            && (value is string or Enum or DateTime or DateTimeOffset
                || (Format(value!) is var exact && exact == text)
                || Digits(exact).Equals(Digits(text), StringComparison.OrdinalIgnoreCase));
        if (!isRead) throw new JsonException($"The stored value is no {Type.Display()}.");

        EnumText?.Check(text, value!, rules);
        return value!;

        static string Digits(string number) => number.Split('E', 'e')[0].Replace(".", "").Trim('0', '-');
    }

    // No number is written with a leading zero, as the postal code 01067 is, and no Base64 with a space.
    private bool WouldLoseCharacters(string text) => IsBase64
        ? text.Contains(' ')
        : text.AsSpan().TrimStart('-') is ['0', >= '0' and <= '9', ..]
            && Type.ArgumentsAs(typeof(INumberBase<>)) is not null;

    private static object ParseEnum(Type type, string text) => Enum.TryParse(type, text, out var value)
        ? value
        : JsonSerializer.Deserialize(JsonSerializer.Serialize(text), type, EnumNames)!;

    // A local time in the hour that daylight saving skips has no offset that brings it back.
    private static string FormatTime(DateTime time) =>
        time.Kind == DateTimeKind.Local && time.ToUniversalTime().ToLocalTime() != time
            ? DateTime.SpecifyKind(time, DateTimeKind.Unspecified).ToString("O", Culture) + Local
            : time.ToString("O", Culture);

    private static DateTime ParseTime(string text) => text is [.. var time, Local]
        ? DateTime.SpecifyKind(DateTime.Parse(time, Culture), DateTimeKind.Local)
        : DateTime.ParseExact(text, [Time + "K", "yyyy-MM-dd"], Culture, DateTimeStyles.RoundtripKind);

    // A time without an offset would get the one of this server.
    private static DateTimeOffset ParseOffset(string text) => DateTimeOffset.ParseExact(
        text, [OffsetTime, Time + "zzz", Time + "'Z'"], Culture, DateTimeStyles.AssumeUniversal);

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

    private static Scalar Parsable<T>(string? format = null)
        where T : IParsable<T>, IFormattable => Create(
            value => value.ToString(format, Culture), text => T.Parse(text, Culture), (a, b) => a.Equals(b));

    private static Scalar Number<T>(Func<T, T, bool>? areSame = null)
        where T : INumberBase<T> => Create(
            value => value.ToString(null, Culture), text => T.Parse(text, NumberStyles.Float, Culture),
            areSame ?? ((a, b) => a == b));

    private static Scalar Float<T>()
        where T : IFloatingPointIeee754<T> =>
        Number<T>((a, b) => T.IsNaN(a) ? T.IsNaN(b) : a == b && T.IsNegative(a) == T.IsNegative(b));

    private static Scalar Bytes<T>(Func<T, ReadOnlyMemory<byte>> read, Func<byte[], T> create)
        where T : notnull =>
        Create<T>(
            value => Convert.ToBase64String(read(value).Span), text => create(Convert.FromBase64String(text)),
            (a, b) => read(a).Span.SequenceEqual(read(b).Span)) with
        { IsBase64 = true };
}
