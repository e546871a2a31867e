using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Microsoft.AspNetCore.Http;
using RaftAkka.Etcd.Calls;

namespace RaftAkka.Etcd.Http;

/// <summary>Reserves the memory for requests over gRPC, and only then reads and parses them.</summary>
internal static class GrpcRequests
{
    public const int PrefixBytes = 5;

    // The parser refuses deeper messages.
    private const int DepthMax = 100;

    /// <summary>Reserves the memory for a call's only request before gRPC reads it.</summary>
    public static async ValueTask ReserveAsync(HttpRequest request, EndpointCall call)
    {
        var read = await request.BodyReader.ReadAtLeastAsync(PrefixBytes, call.Aborted);
        var length = read.Buffer.Length < PrefixBytes
            ? 0
            : BinaryPrimitives.ReadUInt32BigEndian(read.Buffer.Slice(1, sizeof(uint)).ToArray());
        request.BodyReader.AdvanceTo(read.Buffer.Start);
        if (length <= call.MessageBytesMax) call.Reserve(EndpointCall.Copies * length);
        else if (call.IsGuest) throw EtcdErrors.RequestTooLarge;
    }

    /// <summary>
    /// Waits until a stream has more to read, or its client has reset it. Most streams end so, and passing
    /// that exception through gRPC and all callers would cost more than a whole renewal.
    /// </summary>
    public static async ValueTask<bool> IsResetAsync(HttpContext http, CancellationToken stop)
    {
        var read = http.Request.BodyReader.ReadAsync(stop).AsTask();
        await ((Task)read).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (read.Exception?.InnerException is IOException) return true;
        if (read.IsCanceled && http.RequestAborted.IsCancellationRequested) return true;

        http.Request.BodyReader.AdvanceTo((await read).Buffer.Start);
        return false;
    }

    /// <summary>Parses a request, and empties its box. Unknown fields are dropped.</summary>
    /// <param name="payload">The bytes.</param>
    /// <param name="reserve">Takes the memory for the nested messages, before they are created.</param>
    public static TRequest Parse<TRequest>(StrongBox<byte[]> payload, Action<long> reserve)
        where TRequest : IMessage<TRequest>, new()
    {
        var (bytes, type) = (Interlocked.Exchange(ref payload.Value, [])!, Of<TRequest>.Type);
        try
        {
            using var input = new CodedInputStream(bytes);
            reserve(EndpointCall.ItemBytes * CountItems(input, type, bytes.Length, depth: 0));
            return Of<TRequest>.Parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException invalid)
        {
            throw EtcdErrors.Invalid(
                $"raftakka: the request is malformed, or nested too deeply: {invalid.Message}");
        }
    }

    private static long CountItems(CodedInputStream input, MessageDescriptor type, long end, int depth)
    {
        var items = 0L;
        while (input.Position < end && input.ReadTag() is not 0 and var tag)
        {
            var field = type.FindFieldByNumber(WireFormat.GetTagFieldNumber(tag));
            if (field is { FieldType: FieldType.Message } or { IsRepeated: true }) items++;
            if (field?.FieldType == FieldType.Message && depth < DepthMax
                && WireFormat.GetTagWireType(tag) == WireFormat.WireType.LengthDelimited)
                items += CountItems(input, field.MessageType, input.ReadLength() + input.Position, depth + 1);
            else input.SkipLastField();
        }

        return items;
    }

    private static class Of<TRequest>
        where TRequest : IMessage<TRequest>, new()
    {
        public static readonly MessageDescriptor Type = new TRequest().Descriptor;

        public static readonly MessageParser<TRequest> Parser =
            new MessageParser<TRequest>(() => new TRequest()).WithDiscardUnknownFields(true);
    }
}
