using System.Buffers;
using System.Text;
using System.Text.Json;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Tests.Typed;

/// <summary>What one version of a type makes of the bytes of another.</summary>
internal sealed record Decoded(object? Value, string? Refusal, List<string> Warnings)
{
    public static Decoded Of(
        ReadOnlySequence<byte> bytes, Type type, ValueRole role, JsonStateMachineCodec? codec = null)
    {
        var warnings = new List<string>();
        try
        {
            var value =
                (codec ?? Trips.Codec).Decode(bytes, type, new(role), (_, text) => warnings.Add(text));
            return new(value, Refusal: null, warnings);
        }
        catch (JsonException e)
        {
            return new(Value: null, e.Message, warnings);
        }
    }

    /// <summary>As a command, a state and a reply.</summary>
    public static Decoded[] Of<T>(string stored) =>
    [
        .. Enum.GetValues<ValueRole>()
            .Select(role => Of(new(Encoding.UTF8.GetBytes(stored)), typeof(T), role)),
    ];

    /// <summary>As a command, a state and an answer, each in both formats.</summary>
    public static Decoded[] Of<TNew>(
        object value, Strictness strictness = Strictness.Strict, JsonStateMachineCodec? codec = null) =>
    [
        .. from role in Enum.GetValues<ValueRole>()
           from byFields in (bool[])[false, true]
           select Of(BytesOf(value, role, byFields, strictness, codec), typeof(TNew), role, codec),
    ];

    public static ReadOnlySequence<byte> BytesOf(
        object value, ValueRole role, bool byFields, Strictness strictness, JsonStateMachineCodec? codec)
    {
        var (type, writer) = (value.GetType(), codec ?? Trips.Codec);
        return byFields
            ? FieldWriter.Write(value, writer.ShapeOf(type), role, strictness)
            : writer.Encode(value, type, role, strictness);
    }
}
