using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Protocol;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// Encodes typed commands, results, queries, answers and states as JSON. A value either round-trips exactly,
/// or is rejected with a <see cref="NotSupportedException"/> that names the member.
/// </summary>
/// <remarks>
/// <para>
/// The codec decodes what it has encoded, and compares the fields of the two values. If the JSON of
/// System.Text.Json loses anything, it writes the fields themselves, including private ones. Members with
/// <see cref="JsonIgnoreAttribute"/> are not part of the value.
/// </para>
/// <para>
/// A value may be any subtype from its declared type's assembly, and is stored with the subtype's name. Use
/// <see cref="JsonDerivedTypeAttribute"/> to keep the stored name when you rename a subtype.
/// </para>
/// <para>
/// When a new version of the application changes a type, each stored value is either read into its field, or
/// the read fails. In commands, queries and states, unknown types are errors, and so are unknown members
/// unless they
/// have their default value. In results and answers, unknown members are ignored, unless all are unknown.
/// If a read skips a stored member and the type has a new member with another default, the type has to
/// declare whether the member was renamed. Until it does, the read fails. A command's result, or data of
/// release 0.4.0 or older, is read with a warning instead.
/// </para>
/// </remarks>
public sealed class JsonStateMachineCodec : IStateMachineCodec
{
    private const int ResultBytesMax = IStateMachine.ResultBytesMax - Envelope.HeaderBytes;

    private readonly PlainJson _plain;

    /// <summary>Creates a codec.</summary>
    /// <param name="options">
    /// Converters and other settings; a copy is used. By default, enums are written by their
    /// names, and public fields are included.
    /// </param>
    public JsonStateMachineCodec(JsonSerializerOptions? options = null) => _plain = new PlainJson(
        options ?? new() { IncludeFields = true, Converters = { new JsonStringEnumConverter() } },
        ListedConverters.None);

    /// <summary>Creates a codec for messages.</summary>
    internal JsonStateMachineCodec(JsonSerializerOptions options, ListedConverters listed) =>
        _plain = new PlainJson(options, listed);

    /// <summary>The codec with the default options.</summary>
    public static JsonStateMachineCodec Default { get; } = new();

    /// <inheritdoc/>
    public byte[] EncodeRequest(object request, Type type) =>
        Encode(request, type, ValueRole.Request, Strictness.Strict).ToArray();

    /// <inheritdoc/>
    public byte[] Encode(object? value, Type type) =>
        Encode(value, type, ValueRole.Reply, Strictness.Lenient).ToArray();

    /// <inheritdoc/>
    public object? DecodeRequest(ReadOnlySpan<byte> request, Type type) =>
        Decode(new(request.ToArray()), type, new(ValueRole.Request, Validates: true));

    /// <inheritdoc/>
    public object? DecodeReply(ReadOnlySpan<byte> reply, Type type) =>
        Decode(new(reply.ToArray()), type, new(ValueRole.Reply));

    /// <inheritdoc/>
    public void CheckState(Type type)
    {
        if (new StateCheck().Find(ShapeOf(type), first: null) is { } loss)
            throw new NotSupportedException($"A snapshot cannot hold the state: {loss.Describe(type)}");
    }

    /// <inheritdoc/>
    public void WriteState(Stream destination, object state, Type type)
    {
        ArgumentNullException.ThrowIfNull(destination);
        var bytes = DeepStack.Run(() => Encode(state, type, ValueRole.State, Strictness.Strict));
        ChunkBuffer.Copy(bytes, destination);
    }

    /// <inheritdoc/>
    public object ReadState(Stream snapshot, Type type)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var bytes = ChunkBuffer.ReadAll(snapshot);
        var warnings = TypeWarnings.Current;   // A deep state is read on another thread.
        return DeepStack.Run(() => Decode(bytes, type, new(ValueRole.State), warnings.Warn))
            ?? throw new JsonException("The state is null.");
    }

    internal Shape ShapeOf(Type type) => _plain.Shapes.Of(type);

    /// <summary>Encodes the answer to a query, which is strict, or the result of a command.</summary>
    /// <remarks>
    /// The bytes of a result must never change. The session table refuses commands and evicts sessions by the
    /// size of its results, so another size could replay a log to another state.
    /// </remarks>
    internal byte[] EncodeReply(object? value, Type type, Strictness strictness) => Encode(
        value, type, ValueRole.Reply, strictness,
        bothMax: strictness == Strictness.Lenient ? ResultBytesMax : 0).ToArray();

    /// <summary>Encodes a value for Akka, and decodes it as a check unless it provably round-trips.</summary>
    internal ReadOnlySequence<byte> EncodeMessage(object? value, Type type)
    {
        using var sequences = new LazySequences();
        return ProvenWriter.TryWrite(value, type, _plain)
            ?? Encode(value, type, ValueRole.Message, Strictness.Strict);
    }

    internal object? Decode(ReadOnlySequence<byte> bytes, Type type, ReadGoal reading) =>
        Decode(bytes, type, reading, static (subject, text) => TypeWarnings.Current.Warn(subject, text));

    internal object? Decode(ReadOnlySequence<byte> bytes, Type type, ReadGoal reading, WarnOfType warn) =>
        StoredValue.Of(bytes, reading.Role).Read(ShapeOf(type), type, reading, warn);

    /// <summary>
    /// Writes plain JSON if that is exact, and otherwise the fields, or both if they fit into <paramref
    /// name="bothMax"/> bytes. Does not check more than <paramref name="checkedMax"/> bytes.
    /// </summary>
    internal ReadOnlySequence<byte> Encode(
        object? value, Type type, ValueRole role, Strictness strictness, long checkedMax = long.MaxValue,
        long bothMax = 0)
    {
        using var sequences = role == ValueRole.State ? null : new LazySequences();
        var shape = ShapeOf(type);
        var (plain, isExact) = TryPlain(value, shape, type, role, strictness, checkedMax);
        if (isExact) return plain;

        var bytes = FieldWriter.Write(value, shape, role, strictness);
        if (plain.Length > 0 && plain.Length < bothMax && Preamble.Join(bytes, plain) is var both)
            bytes = both.Length <= bothMax ? both : bytes;
        if (bytes.Length <= checkedMax)
            RoundTrip.Require(value, shape, role, () => StoredValue.Of(bytes, role).ReadBack(shape, type, role));
        return bytes;
    }

    // The JSON is empty if it cannot be written or read.
    private (ReadOnlySequence<byte> Json, bool IsExact) TryPlain(
        object? value, Shape shape, Type type, ValueRole role, Strictness strictness, long checkedMax)
    {
        try
        {
            if (role == ValueRole.State && _plain.FillsStaticCollections(shape)) return default;

            var json = _plain.Write(value, type, role, strictness);
            if (json.Length > checkedMax) return (json, true);

            var isResult = role == ValueRole.Reply && strictness == Strictness.Lenient;
            return (json, (!isResult || IsSame(_plain.Deserialize(json, type))) && IsSame(ReadBack(json)));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return default;   // Plain JSON cannot hold the value. If its fields cannot, that error says why.
        }

        object? ReadBack(ReadOnlySequence<byte> json) =>
            StoredValue.Of(json, role).ReadBack(shape, type, role);

        bool IsSame(object? read) => new ValueDiff(role, isPlain: true).Find(value, read, shape) is null;
    }
}
