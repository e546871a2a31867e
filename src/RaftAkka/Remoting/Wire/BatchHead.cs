using System.Runtime.InteropServices;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using static RaftAkka.Wire.ProtoWriter;

namespace RaftAkka.Wire;

/// <summary>
/// The fields of a request with commands or queries, except for the payload, which is the last field. A
/// client encodes the payload directly behind them, so the serializer finds the whole message in one array.
/// </summary>
/// <param name="Batch">The number of the request.</param>
/// <param name="Consistency">The consistency level of queries; 0 for commands.</param>
/// <param name="TraceParent">The trace of commands; empty for none.</param>
/// <param name="Flag">Whether commands are urgent, or whether a query is a long poll.</param>
/// <param name="AnswerPartBytes">The size of the messages that answer queries; 0 for one message.</param>
/// <param name="HasWitnesses">Whether the client has asked followers to confirm the queries.</param>
internal readonly record struct BatchHead(
    long Batch, long Consistency, string TraceParent, bool Flag, long AnswerPartBytes = 0,
    bool HasWitnesses = false)
{
    public const int BatchField = 1;
    public const int ConsistencyField = 2;
    public const int TraceParentField = 3;
    public const int FlagField = 4;
    public const int AnswerPartBytesField = 5;
    public const int HasWitnessesField = 6;
    public const int PayloadField = 15;

    // Enough for all numbers and a W3C traceparent.
    private const int ComparedBytesMax = 128;

    public static BatchHead OfCommands(long batch, string traceParent, bool isUrgent) =>
        new(batch, Consistency: 0, traceParent, isUrgent);

    public static BatchHead OfQueries(
        long batch, ReadConsistency consistency, int answerPartBytes, bool isLongPoll = false,
        bool hasWitnesses = false) =>
        new(batch, (long)consistency, TraceParent: "", isLongPoll, answerPartBytes, hasWitnesses);

    public static BatchHead Of(SendCommands message) =>
        OfCommands(message.Batch, message.TraceParent, message.IsUrgent);

    public static BatchHead Of(SendQueries message) => OfQueries(
        message.Batch, message.Consistency, message.AnswerPartBytes, message.IsLongPoll,
        message.HasWitnesses);

    /// <summary>The size of the message with this head and a payload.</summary>
    public long SizeWith(int payloadBytes) => (long)BytesBefore(payloadBytes) + payloadBytes;

    /// <summary>Writes the message with this head and a payload.</summary>
    public void Write(ref ProtoWriter writer, ReadOnlySpan<byte> payload)
    {
        WriteFields(ref writer, payload.Length);
        writer.Raw(payload);
    }

    /// <summary>Allocates a message that starts with this head.</summary>
    /// <returns>The message's payload. It is not zeroed, so the caller must fill it completely.</returns>
    public Memory<byte> AllocatePayload(int length)
    {
        var start = BytesBefore(length);
        var message = GC.AllocateUninitializedArray<byte>(start + length);
        Write(message.AsSpan(0, start), length);
        return message.AsMemory(start);
    }

    /// <summary>
    /// Returns the message with this head and a payload. If the payload's array already holds exactly this
    /// message, nothing is copied. A retry has a different batch number in its head, so it needs a copy.
    /// </summary>
    /// <exception cref="WireFormatException">The message is too large for a frame.</exception>
    public byte[] Encode(string manifest, ReadOnlyMemory<byte> payload)
    {
        var start = BytesBefore(payload.Length);
        if (FindMessage(payload, start) is { Length: <= WireLimits.MessageBytesMax } found) return found;

        var message = Allocate(manifest, (long)start + payload.Length);
        Write(message.AsSpan(0, start), payload.Length);
        payload.Span.CopyTo(message.AsSpan(start));
        return message;
    }

    private byte[]? FindMessage(ReadOnlyMemory<byte> payload, int start)
    {
        if (start > ComparedBytesMax || !MemoryMarshal.TryGetArray(payload, out var segment)
            || segment.Offset != start || segment.Array!.Length != start + payload.Length) return null;

        Span<byte> head = stackalloc byte[start];
        Write(head, payload.Length);
        return segment.Array.AsSpan().StartsWith(head) ? segment.Array : null;
    }

    private int BytesBefore(int payloadBytes) =>
        NumberFieldBytes(Batch) + NumberFieldBytes(Consistency) + TextFieldBytes(TraceParent)
        + NumberFieldBytes(Flag ? 1 : 0) + NumberFieldBytes(AnswerPartBytes)
        + NumberFieldBytes(HasWitnesses ? 1 : 0)
        + BytesFieldBytes(payloadBytes) - payloadBytes;

    private void Write(Span<byte> head, int payloadBytes)
    {
        var writer = new ProtoWriter(head);
        WriteFields(ref writer, payloadBytes);
        writer.Finish();
    }

    private void WriteFields(ref ProtoWriter writer, int payloadBytes)
    {
        writer.NumberField(BatchField, Batch);
        writer.NumberField(ConsistencyField, Consistency);
        writer.TextField(TraceParentField, TraceParent);
        writer.NumberField(FlagField, Flag ? 1 : 0);
        writer.NumberField(AnswerPartBytesField, AnswerPartBytes);
        writer.NumberField(HasWitnessesField, HasWitnesses ? 1 : 0);
        if (payloadBytes > 0) writer.StartBytes(PayloadField, payloadBytes);
    }
}
