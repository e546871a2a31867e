using System.Buffers;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// Encodes with any codec, and refuses values that do not come back. The JSON codec checks itself; the
/// application's own codec is checked here.
/// </summary>
internal static class CheckedCodec
{
    // The client refuses a larger request, so decoding it would only waste memory.
    private const int BytesMax = Protocol.IStateMachine.ResultBytesMax;

    public static byte[] EncodeCheckedRequest(this IStateMachineCodec codec, object request, Type type)
    {
        if (codec is JsonStateMachineCodec json)
            return json.Encode(request, type, ValueRole.Request, Strictness.Strict, BytesMax).ToArray();

        var bytes = codec.EncodeRequest(request, type);
        if (bytes.Length <= BytesMax)
            Check(request, ValueRole.Request, type, () => codec.DecodeRequest(bytes, type));
        return bytes;
    }

    public static byte[] EncodeCheckedReply(
        this IStateMachineCodec codec, object? reply, Type type, Strictness strictness)
    {
        if (codec is JsonStateMachineCodec json) return json.EncodeReply(reply, type, strictness);

        var bytes = codec.Encode(reply, type);
        try
        {
            Check(reply, ValueRole.Reply, type, () => codec.DecodeReply(bytes, type));
        }
        catch (ReadBackException e) when (e.InnerException is not null)
        {
            // A server's codec need not decode replies. If the client's cannot either, the client says so.
        }

        return bytes;
    }

    public static void WriteCheckedState(
        this IStateMachineCodec codec, Stream destination, object state, Type type)
    {
        if (codec is JsonStateMachineCodec) codec.WriteState(destination, state, type);
        else ChunkBuffer.Copy(DeepStack.Run(() => EncodeState(codec, state, type)), destination);
    }

    private static ReadOnlySequence<byte> EncodeState(IStateMachineCodec codec, object state, Type type)
    {
        // A codec may seek while it writes a mutable state. An immutable one may exceed the size of an array.
        var seekable = ShapeCatalog.Foreign.Of(type).IsImmutable ? null : new MemoryStream();
        var bytes = ChunkBuffer.Collect(to => codec.WriteState(seekable ?? to.AsStream(), state, type));
        if (seekable is not null) bytes = new(seekable.ToArray());

        // Compared as a request, because few formats keep which objects are shared.
        Check(state, ValueRole.Request, type, () => codec.ReadState(ChunkBuffer.Open(bytes), type));
        return bytes;
    }

    private static void Check(object? value, ValueRole role, Type type, Func<object?> decode) =>
        RoundTrip.Require(value, ShapeCatalog.Foreign.Of(type), role, decode);
}
