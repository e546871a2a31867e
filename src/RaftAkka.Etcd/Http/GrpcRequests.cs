using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using RaftAkka.Etcd.Calls;

namespace RaftAkka.Etcd.Http;

/// <summary>Reads the requests of a call over gRPC. It reserves their memory before it parses them.</summary>
internal sealed class GrpcRequests(HttpContext context, EndpointCall call)
{
    /// <summary>Before each message: whether it is compressed, and its size as a big-endian u32.</summary>
    public const int PrefixBytes = 5;

    /// <summary>The maximum size of each request of a stream: two keys of the maximum size.</summary>
    public const int StreamedBytesMax = 128 * 1024;

    private readonly PipeReader _body = context.Request.BodyReader;
    private readonly RequestMemory _memory = new(call);

    // The size of the next message with its prefix; 0 until the prefix has arrived.
    private long _frameBytes;
    private bool _isReserved;

    private static RpcException Incomplete => Broken("the call ends before its request does");

    /// <summary>Reads the request of a method that takes exactly one.</summary>
    public async ValueTask<TRequest> ReadOnlyAsync<TRequest>(RequestParser<TRequest> parser)
        where TRequest : IMessage<TRequest>, new()
    {
        while (true)
        {
            var read = await _body.ReadAsync(call.Aborted);
            var (bytes, consumed) = (read.Buffer, read.Buffer.Start);
            try
            {
                var isWhole = HasMessage(bytes, call.MessageBytesMax);
                if (_frameBytes > 0) Reserve();   // Before the rest of a large request fills the buffers.
                if (isWhole && bytes.Length > _frameBytes) throw Broken("this method takes one request");
                if (!read.IsCompleted) continue;

                consumed = bytes.End;
                return isWhole ? Parse(parser, bytes) : throw Incomplete;
            }
            finally
            {
                _body.AdvanceTo(consumed, bytes.End);
            }
        }
    }

    /// <summary>Reads the next request of a stream; null if the client has ended or reset it.</summary>
    public async Task<TRequest?> ReadNextAsync<TRequest>(
        RequestParser<TRequest> parser, CancellationToken stop)
        where TRequest : class, IMessage<TRequest>, new()
    {
        _memory.Release();
        (_frameBytes, _isReserved) = (0, false);
        while (true)
        {
            // Most streams end with a reset, and its exception would cost more than a whole renewal.
            var reading = await new Settled(_body.ReadAsync(stop));
            if (!reading.IsCompletedSuccessfully && context.RequestAborted.IsCancellationRequested)
                return null;

            var read = await reading;
            var (bytes, consumed, examined) = (read.Buffer, read.Buffer.Start, read.Buffer.End);
            try
            {
                if (HasMessage(bytes, call.IsGuest ? call.MessageBytesMax : StreamedBytesMax))
                {
                    consumed = examined = bytes.GetPosition(_frameBytes);
                    Reserve();   // Only now, because a stream may stall after a prefix for any time.
                    return Parse(parser, bytes);
                }

                if (read.IsCompleted) return bytes.IsEmpty ? null : throw Incomplete;
            }
            finally
            {
                _body.AdvanceTo(consumed, examined);
            }
        }
    }

    private static RpcException Broken(string fault) =>
        EtcdErrors.Of(StatusCode.Internal, $"raftakka: {fault}.");

    private void Reserve()
    {
        if (!_isReserved) _memory.Add(EndpointCall.Copies * (_frameBytes - PrefixBytes));
        _isReserved = true;
    }

    private TRequest Parse<TRequest>(RequestParser<TRequest> parser, in ReadOnlySequence<byte> bytes)
        where TRequest : IMessage<TRequest>, new()
    {
        var message = bytes.Slice(PrefixBytes, _frameBytes - PrefixBytes);
        call.Backend.CallMetrics.ReceivedBytes.Add(message.Length);
        return parser.Parse(message, _memory);
    }

    private bool HasMessage(in ReadOnlySequence<byte> bytes, int bytesMax)
    {
        if (_frameBytes > 0) return bytes.Length >= _frameBytes;
        if (bytes.Length < PrefixBytes) return false;

        Span<byte> prefix = stackalloc byte[PrefixBytes];
        bytes.Slice(0, PrefixBytes).CopyTo(prefix);
        if (prefix[0] > 1) throw Broken($"a request begins with the byte {prefix[0]}, so it is not gRPC");

        // As in etcd, there is no compression. The memory is reserved by the size of a request on the wire.
        if (prefix[0] == 1)
            throw EtcdErrors.Of(
                StatusCode.Unimplemented, "raftakka: the request is compressed. Turn compression off.");

        long length = BinaryPrimitives.ReadUInt32BigEndian(prefix[1..]);
        if (length > bytesMax)
            throw call.IsGuest ? EtcdErrors.RequestTooLarge : EtcdErrors.Of(
                StatusCode.ResourceExhausted,
                $"grpc: received message larger than max ({length} vs. {bytesMax})");

        return bytes.Length >= (_frameBytes = PrefixBytes + length);
    }

    // Waits for the end of a read without throwing its exception, which .NET only offers for a Task.
    private readonly struct Settled(ValueTask<ReadResult> read) : ICriticalNotifyCompletion
    {
        public bool IsCompleted => read.IsCompleted;

        public Settled GetAwaiter() => this;

        public ValueTask<ReadResult> GetResult() => read;

        public void OnCompleted(Action continuation) => read.GetAwaiter().OnCompleted(continuation);

        public void UnsafeOnCompleted(Action continuation) =>
            read.GetAwaiter().UnsafeOnCompleted(continuation);
    }
}
