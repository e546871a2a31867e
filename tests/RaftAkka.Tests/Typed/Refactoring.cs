using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>
/// One version of a type writes a value, and another reads it: at each position in a larger value, as a
/// state, a command and a result, and in both formats.
/// </summary>
internal static class Refactoring<TOld, TNew>
    where TOld : struct
    where TNew : struct
{
    private const string Refused = "refused";

    public static void Keeps(TOld value, TNew expected, JsonStateMachineCodec? codec = null) =>
        AllGive($"{expected}", Reads(value, codec ?? Codec));

    public static void Refuses(TOld value) => AllGive(Refused, Reads(value, Codec));

    /// <summary>Leaves out results, which are not stored.</summary>
    public static void KeepsStored(TOld value, TNew expected, JsonStateMachineCodec? codec = null) =>
        AllGive($"{expected}", Reads(value, codec ?? Codec).Where(one => one.Role != ValueRole.Reply));

    public static void RefusesStored(TOld value, JsonStateMachineCodec? codec = null) =>
        AllGive(Refused, Reads(value, codec ?? Codec).Where(one => one.Role != ValueRole.Reply));

    private static void AllGive(string expected, IEnumerable<Read> reads) =>
        Assert.All(reads, read => Assert.Equal(expected, read.Outcome));

    private static List<Read> Reads(TOld value, JsonStateMachineCodec codec) =>
    [
        .. At(codec, value, (TNew read) => read),
        .. At(codec, new AsRecord<TOld>(value), (AsRecord<TNew> read) => read.Value),
        .. At(codec, new AsRecord<TOld?>(value), (AsRecord<TNew?> read) => read.Value!.Value),
        .. At(codec, new AsStruct<TOld>(value), (AsStruct<TNew> read) => read.Value),
        .. At(codec, WithPrivateSetter<TOld>.Of(value), (WithPrivateSetter<TNew> read) => read.Value),
        .. At(codec, (1, value), ((int, TNew) read) => read.Item2),
        .. At(codec, new TOld?[] { value }, (TNew?[] read) => read[0]!.Value),
        .. At(codec, ImmutableList.Create(value), (ImmutableList<TNew> read) => read[0]),
        .. At(codec, new HashSet<TOld> { value }, (HashSet<TNew> read) => read.Single()),
        .. At(codec, new Memory<TOld>([value]), (Memory<TNew> read) => read.Span[0]),
        .. At(codec, new Dictionary<int, TOld> { [1] = value }, (Dictionary<int, TNew> read) => read[1]),
        .. At(
            codec, new Dictionary<TOld, int> { [value] = 1 },
            (Dictionary<TNew, int> read) => read.Keys.Single()),
    ];

    private static IEnumerable<Read> At<TOuter, TNewOuter>(
        JsonStateMachineCodec codec, TOuter value, Func<TNewOuter, TNew> select)
    {
        var type = typeof(TOuter);
        foreach (var role in Enum.GetValues<ValueRole>())
        {
            var chosen = role == ValueRole.Reply
                ? new(codec.EncodeReply(value, type, Strictness.Strict))
                : role == ValueRole.Message ? codec.EncodeMessage(value, type)
                : codec.Encode(value, type, role, Strictness.Strict);
            var fields = FieldWriter.Write(value, codec.ShapeOf(type), role, Strictness.Strict);
            yield return new(type.Display(), role, "as chosen", OutcomeOf(chosen, role));
            yield return new(type.Display(), role, "by fields", OutcomeOf(fields, role));
        }

        string OutcomeOf(ReadOnlySequence<byte> bytes, ValueRole role)
        {
            try
            {
                return $"{select((TNewOuter)codec.Decode(bytes, typeof(TNewOuter), new(role))!)}";
            }
            catch (JsonException)
            {
                return Refused;
            }
        }
    }

    private sealed record Read(string Position, ValueRole Role, string Format, string Outcome);
}

/// <summary>Codecs with other options than the default ones.</summary>
internal static class Codecs
{
    public static JsonStateMachineCodec SnakeCase { get; } = new(new()
    {
        DictionaryKeyPolicy = JsonNamingPolicy.SnakeCaseLower,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower, false) },
    });

    public static JsonStateMachineCodec OmittingNulls { get; } =
        new(new(OlderServer) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull });

    public static JsonStateMachineCodec OmittingDefaults { get; } =
        new(new(OlderServer) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault });
}
