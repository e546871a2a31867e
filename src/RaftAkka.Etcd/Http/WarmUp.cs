using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net;
using System.Text;
using System.Threading.Channels;
using Google.Protobuf;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Makes an endpoint's first calls, which only read, over connections in memory. .NET compiles the
/// generic code of Kestrel and gRPC even in a precompiled program, and that would delay a client's first
/// call by a quarter of a second.
/// </summary>
internal sealed class WarmUp
    : IConnectionListenerFactory, IConnectionListenerFactorySelector, IConnectionListener, IMemoryPoolFeature
{
    private const int FrameHeaderBytes = 9;
    private const byte EndStream = 1;
    private const byte EndHeaders = 4;

    private readonly Channel<ConnectionContext> _connections = Channel.CreateUnbounded<ConnectionContext>();

    private enum Frame : byte
    {
        Data = 0,
        Headers = 1,
        Settings = 4,
    }

    public EndPoint EndPoint { get; } = new InMemory();

    public MemoryPool<byte> MemoryPool => MemoryPool<byte>.Shared;

    /// <summary>Ends when the store has answered. A refusal, as for a missing login, is an answer.</summary>
    public async Task RunAsync(Backend backend)
    {
        // This one needs no leader, so most of the work overlaps with the election.
        await CallAsync("/grpc.health.v1.Health/Check", new HealthCheckRequest(), backend.Stopping);
        await backend.Opened;

        var key = ByteString.CopyFrom(0);
        var range = new RangeRequest { Key = key, KeysOnly = true };
        var onlyReads = new TxnRequest
        {
            Compare = { new Compare { Key = key, Version = 0 } },
            Success = { new RequestOp { RequestRange = range } },
        };
        await CallAsync("/etcdserverpb.KV/Range", range, backend.Stopping);
        await CallAsync("/etcdserverpb.KV/Txn", onlyReads, backend.Stopping);

        var watch = new WatchCreateRequest { Key = key, StartRevision = backend.Member.Revision };
        await CallAsync(
            "/etcdserverpb.Watch/Watch", new WatchRequest { CreateRequest = watch }, backend.Stopping);
    }

    public bool CanBind(EndPoint endpoint) => endpoint == EndPoint;

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken) =>
        new(this);

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken) =>
        await _connections.Reader.WaitToReadAsync(cancellationToken)
            ? await _connections.Reader.ReadAsync(cancellationToken)
            : null;

    public ValueTask UnbindAsync(CancellationToken cancellationToken)
    {
        _connections.Writer.TryComplete();
        return default;
    }

    public ValueTask DisposeAsync() => UnbindAsync(default);

    // The fixed bytes of a client with one call. HttpClient would take as long to compile as the endpoint.
    private static byte[] Encode(string path, IMessage request)
    {
        var body = new byte[GrpcRequests.PrefixBytes + request.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(body.AsSpan(1), request.CalculateSize());
        request.WriteTo(body.AsSpan(GrpcRequests.PrefixBytes));
        string[] headers =
        [
            ":method", "POST", ":scheme", "http", ":path", path, ":authority", "localhost",
            "content-type", "application/grpc", "te", "trailers", "grpc-timeout", "1M",
        ];

        // RFC 7541, 6.2.2: a zero, and then the name and the value, each after its length.
        var block = string.Concat(
            headers.Chunk(2).Select(one => $"\0{(char)one[0].Length}{one[0]}{(char)one[1].Length}{one[1]}"));
        return
        [
            .. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8,
            .. Encode(Frame.Settings, flags: 0, stream: 0, []),
            .. Encode(Frame.Headers, EndHeaders, stream: 1, Encoding.ASCII.GetBytes(block)),
            .. Encode(Frame.Data, EndStream, stream: 1, body),
        ];
    }

    private static byte[] Encode(Frame type, byte flags, byte stream, byte[] payload) =>
        [0, 0, checked((byte)payload.Length), (byte)type, flags, 0, 0, 0, stream, .. payload];

    private async Task CallAsync(string path, IMessage request, CancellationToken stop)
    {
        var (requests, responses) = (new Pipe(), new Pipe());
        var connection = new Connection
        {
            Transport = new HalfClose.Pipes(requests.Reader, responses.Writer),
            RemoteEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
        };
        connection.Features.Set<IMemoryPoolFeature>(this);
        await requests.Writer.WriteAsync(Encode(path, request), stop);
        await _connections.Writer.WriteAsync(connection, stop);
        try
        {
            // The answer begins with the first frame that belongs to the call, and not to the connection.
            var (answer, header) = (responses.Reader.AsStream(), new byte[FrameHeaderBytes]);
            while (true)
            {
                await answer.ReadExactlyAsync(header, stop);
                if (header[^1] != 0) return;

                await answer.ReadExactlyAsync(new byte[(header[1] << 8) | header[2]], stop);
            }
        }
        finally
        {
            await requests.Writer.CompleteAsync();
        }
    }

    private sealed class InMemory : EndPoint;

    // The base class aborts on the pool, with a token source that its DisposeAsync may have disposed.
    private sealed class Connection : DefaultConnectionContext
    {
#pragma warning disable CA2215 // That source has no timer, so it needs no disposal.
        public override ValueTask DisposeAsync() => default;
#pragma warning restore CA2215
    }
}
