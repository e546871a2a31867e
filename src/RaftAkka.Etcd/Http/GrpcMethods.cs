using System.Buffers.Binary;
using Google.Protobuf;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Services;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// The gRPC service of the methods with one request. Its options limit the size of a message.
/// </summary>
internal sealed class SingleRequests;

/// <summary>The gRPC service of the methods with a stream of requests, which are small.</summary>
internal sealed class StreamedRequests
{
    /// <summary>The maximum size of each request: two keys of the maximum size.</summary>
    public const int BytesMax = 128 * 1024;
}

/// <summary>Serves etcd's methods over gRPC.</summary>
internal sealed class GrpcMethods
    : IRouteBinder, IServiceMethodProvider<SingleRequests>, IServiceMethodProvider<StreamedRequests>
{
    private const int PrefixBytes = 5;

    private readonly Dictionary<string, EtcdRoute> _routes = new(StringComparer.Ordinal);
    private Action<ServiceMethodProviderContext<SingleRequests>>? _single;
    private Action<ServiceMethodProviderContext<StreamedRequests>>? _streamed;

    public EtcdRoute? Find(string path) => _routes.GetValueOrDefault(path);

    /// <summary>Reserves the memory for a request before gRPC reads it.</summary>
    public static async ValueTask ReserveAsync(HttpRequest request, EndpointCall call)
    {
        var read = await request.BodyReader.ReadAtLeastAsync(PrefixBytes, call.Aborted);
        var length = LengthOf(read.Buffer);
        request.BodyReader.AdvanceTo(read.Buffer.Start);
        if (length <= call.Backend.Options.MessageBytesMax) call.Reserve(EndpointCall.Copies * length);
    }

    /// <summary>Answers a call that does not reach its method.</summary>
    public static void Refuse(HttpResponse response, Status status)
    {
        response.ContentType = "application/grpc";
        response.Headers.GrpcStatus = $"{(int)status.StatusCode}";
        response.Headers.GrpcMessage = status.Detail;
    }

    public void Unary<TRequest, TResponse>(
        EtcdRoute route, Func<TRequest, EndpointCall, Task<TResponse>> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage
    {
        var method = Add<TRequest, TResponse>(route, MethodType.Unary);
        _single += methods => methods.AddUnaryMethod(
            method, [], (_, request, context) => serve(request, CallOf(context)));
    }

    public void Streaming<TRequest, TResponse>(
        EtcdRoute route, Func<CallStream<TRequest, TResponse>, EndpointCall, Task> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage
    {
        // On the wire, one request is a stream with one message.
        var method = Add<TRequest, TResponse>(route, MethodType.DuplexStreaming);
        _streamed += all => all.AddDuplexStreamingMethod(method, [], (_, requests, responses, context) =>
        {
            var stream = new CallStream<TRequest, TResponse>(
                async stop => await requests.MoveNext(stop) ? requests.Current : null,
                responses.WriteAsync, context.GetHttpContext().Abort);
            return serve(stream, CallOf(context));
        });
    }

    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<SingleRequests> context) =>
        _single!(context);

    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<StreamedRequests> context) =>
        _streamed!(context);

    private static long LengthOf(System.Buffers.ReadOnlySequence<byte> body)
    {
        Span<byte> prefix = stackalloc byte[PrefixBytes];
        return new System.Buffers.SequenceReader<byte>(body).TryCopyTo(prefix)
            ? BinaryPrimitives.ReadUInt32BigEndian(prefix[1..])
            : 0;
    }

    private static EndpointCall CallOf(ServerCallContext context) =>
        context.GetHttpContext().Features.Get<EndpointCall>()!;

    private Method<TRequest, TResponse> Add<TRequest, TResponse>(EtcdRoute route, MethodType type)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage
    {
        _routes.Add($"/{route.Service}/{route.Name}", route);
        return new Method<TRequest, TResponse>(
            type, route.Service, route.Name,
            Marshallers.Create<TRequest>(Write, Read<TRequest>),
            Marshallers.Create<TResponse>(
                Write, _ => throw new NotSupportedException("Servers read no responses.")));
    }

    private static void Write(IMessage message, SerializationContext context)
    {
        context.SetPayloadLength(message.CalculateSize());
        message.WriteTo(context.GetBufferWriter());
        context.Complete();
    }

    private static TRequest Read<TRequest>(DeserializationContext context)
        where TRequest : IMessage, new()
    {
        var request = new TRequest();
        try
        {
            request.MergeFrom(context.PayloadAsReadOnlySequence());
            return request;
        }
        catch (InvalidProtocolBufferException invalid)
        {
            throw EtcdErrors.Invalid(
                $"raftakka: the request is malformed, or nested too deeply: {invalid.Message}");
        }
    }
}
