using System.Buffers;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using RaftAkka.Etcd.Calls;

namespace RaftAkka.Etcd.Http;

/// <summary>Parses requests in protobuf, and drops unknown fields. Thread-safe.</summary>
internal sealed class RequestParser<TRequest>
    where TRequest : IMessage<TRequest>, new()
{
    // The parser refuses deeper messages.
    private const int DepthMax = 100;

    // The memory of a call covers the few items of so small a request.
    private const int UncountedBytesMax = 64;

    private readonly MessageDescriptor _type = new TRequest().Descriptor;
    private readonly MessageParser<TRequest> _parser =
        new MessageParser<TRequest>(() => new TRequest()).WithDiscardUnknownFields(true);

    /// <param name="message">The bytes.</param>
    /// <param name="memory">Takes the memory for the nested messages, before they are created.</param>
    public TRequest Parse(in ReadOnlySequence<byte> message, RequestMemory memory)
    {
        try
        {
            if (message.Length <= UncountedBytesMax) return _parser.ParseFrom(message);

            var bytes = message.ToArray();
            using var input = new CodedInputStream(bytes);
            memory.Add(EndpointCall.ItemBytes * CountItems(input, _type, bytes.Length, depth: 0));
            return _parser.ParseFrom(bytes.AsSpan());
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
}
