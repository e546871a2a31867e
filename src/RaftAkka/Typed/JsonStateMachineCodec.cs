using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Protocol;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// Encodes typed commands, results, queries, answers and states as JSON. A value comes back exactly, or is
/// refused with a <see cref="NotSupportedException"/> that names the member.
/// </summary>
/// <remarks>
/// <para>
/// The codec decodes what it has encoded, and compares the fields of the two values. If the JSON of
/// System.Text.Json loses anything, it writes the fields themselves, including private ones. Members with
/// <see cref="JsonIgnoreAttribute"/> are not part of the value.
/// </para>
/// <para>
/// A type stands for the subtypes in its assembly, by their names. <see cref="JsonDerivedTypeAttribute"/>
/// keeps the name of a subtype when it is renamed.
/// </para>
/// <para>
/// When a new version of the application changes a type, a stored value reaches its field, or the read is
/// refused. In commands, queries and states, unknown types are errors, and so are unknown members unless they
/// have their default value. In results and answers, unknown members are ignored.
/// </para>
/// </remarks>
public sealed class JsonStateMachineCodec : IStateMachineCodec
{
    private readonly PlainJson _plain;

    /// <summary>Creates a codec.</summary>
    /// <param name="options">
    /// Converters and other settings; a copy is used. By default, enums are written by their
    /// names, and public fields are included.
    /// </param>
    public JsonStateMachineCodec(JsonSerializerOptions? options = null) => _plain = new PlainJson(
        options ?? new() { IncludeFields = true, Converters = { new JsonStringEnumConverter() } });

    /// <summary>The codec with the default options.</summary>
    public static JsonStateMachineCodec Default { get; } = new();

    /// <inheritdoc/>
    public byte[] EncodeRequest(object request, Type type) => Encode(request, type, ValueRole.Request, out _);

    /// <inheritdoc/>
    public byte[] Encode(object? value, Type type) => Encode(value, type, ValueRole.Reply, out _);

    /// <inheritdoc/>
    public object? DecodeRequest(ReadOnlySpan<byte> request, Type type) =>
        Decode(new(request.ToArray()), type, new(ValueRole.Request, Validates: true));

    /// <inheritdoc/>
    public object? DecodeReply(ReadOnlySpan<byte> reply, Type type) =>
        Decode(new(reply.ToArray()), type, new(ValueRole.Reply));

    /// <inheritdoc/>
    public void CheckState(Type type)
    {
        if (new StateTypeCheck().Find(ShapeOf(type)) is { } loss)
            throw new NotSupportedException($"A snapshot cannot hold the state: {loss.Describe(type)}");
    }

    /// <inheritdoc/>
    public void WriteState(Stream destination, object state, Type type)
    {
        ArgumentNullException.ThrowIfNull(destination);
        ChunkBuffer.Copy(DeepStack.Run(() => EncodeState(state, ShapeOf(type))), destination);
    }

    /// <inheritdoc/>
    public object ReadState(Stream snapshot, Type type)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var bytes = ChunkBuffer.ReadAll(snapshot);
        return DeepStack.Run(() => Decode(bytes, type, new(ValueRole.State)))
            ?? throw new JsonException("The state is null.");
    }

    internal Shape ShapeOf(Type type) => _plain.Shapes.Of(type);

    /// <summary>Encodes a reply so that clients that only know plain JSON still get what that has.</summary>
    internal byte[] EncodeReply(object? value, Type type)
    {
        var exact = Encode(value, type, ValueRole.Reply, out var lossy);
        if (lossy is null) return exact;

        var both = Preamble.Join(new(exact), new(lossy));
        return both.Length + Envelope.HeaderBytes <= IStateMachine.ResultBytesMax ? both.ToArray() : exact;
    }

    internal object? Decode(ReadOnlySequence<byte> bytes, Type type, ReadGoal reading)
    {
        if (reading.Role != ValueRole.Request && Preamble.Starts(bytes.FirstSpan))
            bytes = Preamble.FieldsOf(bytes);
        return bytes.FirstSpan.StartsWith(FieldFormat.Mark)
            ? new FieldReader(bytes, ShapeOf(type), reading).Read(type)
            : StateCopy.WithStatics(_plain.Read(bytes, type, reading), ShapeOf(type));
    }

    /// <summary>Does not check more than <paramref name="bytesMax"/> bytes.</summary>
    internal byte[] Encode(
        object? value, Type type, ValueRole role, out byte[]? lossy, int bytesMax = int.MaxValue)
    {
        var shape = ShapeOf(type);
        lossy = null;
        LazySequences.Begin();
        try
        {
            try
            {
                var plain = _plain.WriteMessage(value, type, role);
                if (plain.Length > bytesMax || IsExact(value, new(plain), shape, role, out _)) return plain;

                lossy = plain;
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // Plain JSON cannot hold the value. If its fields cannot either, that error says why.
            }

            var fields = FieldWriter.Write(value, shape, role);
            if (fields.Length <= bytesMax)
                RoundTrip.Require(value, shape, role, () => Decode(fields, type, new(role)));
            return fields.ToArray();
        }
        finally
        {
            LazySequences.End();
        }
    }

    private bool IsExact(
        object? value, ReadOnlySequence<byte> json, Shape shape, ValueRole role, out object? copy)
    {
        copy = _plain.ReadAsReleased(json, shape.Type, role);
        return IsSame(copy) && IsSame(_plain.Read(json, shape.Type, new(role)));

        bool IsSame(object? read) => new ValueDiff(role, isPlain: true).Find(value, read, shape) is null;
    }

    private ReadOnlySequence<byte> EncodeState(object state, Shape shape)
    {
        var (plain, isExact) = TryPlainState(state, shape);
        if (isExact) return plain;

        var bytes = FieldWriter.Write(state, shape, ValueRole.State);
        if (!plain.IsEmpty) bytes = Preamble.Join(bytes, plain);
        RoundTrip.Require(
            state, shape, ValueRole.State, () => Decode(bytes, shape.Type, new(ValueRole.State)));
        return bytes;
    }

    // The JSON is empty if it loses values. It is inexact if it only loses which objects are
    // shared, for example.
    private (ReadOnlySequence<byte> Json, bool IsExact) TryPlainState(object state, Shape shape)
    {
        try
        {
            if (_plain.FillsStaticCollections(shape)) return default;

            var json = _plain.WriteState(state, shape.Type);
            var isExact = IsExact(state, json, shape, ValueRole.State, out var copy);
            return isExact || ValueDiff.AreSame(state, copy, shape) ? (json, isExact) : default;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return default;
        }
    }
}
