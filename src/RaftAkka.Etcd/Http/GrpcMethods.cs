using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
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
internal sealed class GrpcMethods(CallMetrics metrics)
    : IRouteBinder, IServiceMethodProvider<SingleRequests>, IServiceMethodProvider<StreamedRequests>
{
    private static readonly WriteOptions WithTrailers = new(WriteFlags.BufferHint);

    // A request stays bytes until its call has reserved the memory for its objects.
    private readonly Marshaller<StrongBox<byte[]>> _requests = Marshallers.Create<StrongBox<byte[]>>(
        (_, _) => throw new NotSupportedException("Servers write no requests."),
        context =>
        {
            metrics.ReceivedBytes.Add(context.PayloadLength);
            return new(context.PayloadAsNewBuffer());
        });

    private readonly Marshaller<IMessage> _responses = Marshallers.Create<IMessage>(
        (message, context) => metrics.SentBytes.Add(Write(message, context)),
        _ => throw new NotSupportedException("Servers read no responses."));

    private readonly Dictionary<string, EtcdRoute> _routes = new(StringComparer.Ordinal);
    private Action<ServiceMethodProviderContext<SingleRequests>>? _single;
    private Action<ServiceMethodProviderContext<StreamedRequests>>? _streamed;

    public EtcdRoute? Find(string path) => _routes.GetValueOrDefault(path);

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
        // On the wire, one response is a stream with one message.
        var method = Add(route, MethodType.ServerStreaming);
        _single += all => all.AddServerStreamingMethod(method, [], async (_, payload, responses, context) =>
        {
            var call = CallOf(context);
            var response = await serve(GrpcRequests.Parse<TRequest>(payload, call.Reserve), call);
            responses.WriteOptions = WithTrailers;
            await WriteAsync(response, call.Rest, responses, context);
        });
    }

    public void Streaming<TRequest, TResponse>(
        EtcdRoute route, Func<CallStream<TRequest, TResponse>, EndpointCall, Task> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage
    {
        var method = Add(route, MethodType.DuplexStreaming);
        _streamed += all => all.AddDuplexStreamingMethod(method, [], (_, requests, responses, context) =>
        {
            var memory = new RequestMemory(CallOf(context));
            var stream = new CallStream<TRequest, TResponse>(
                ReadAsync, (response, rest) => WriteAsync(response, rest, responses, context),
                context.GetHttpContext().Abort);
            return serve(stream, CallOf(context));

            async Task<TRequest?> ReadAsync(CancellationToken stop)
            {
                memory.Release();
                if (await GrpcRequests.IsResetAsync(context.GetHttpContext(), stop)) return null;
                if (!await requests.MoveNext(stop)) return null;

                memory.Add(EndpointCall.Copies * requests.Current.Value!.Length);
                return GrpcRequests.Parse<TRequest>(requests.Current, memory.Add);
            }
        });
    }

    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<SingleRequests> context) =>
        _single!(context);

    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<StreamedRequests> context) =>
        _streamed!(context);

    private static EndpointCall CallOf(ServerCallContext context) =>
        context.GetHttpContext().Features.Get<EndpointCall>()!;

    private Method<StrongBox<byte[]>, IMessage> Add(EtcdRoute route, MethodType type)
    {
        _routes.Add($"/{route.Service}/{route.Name}", route);
        var kind = type == MethodType.ServerStreaming ? "unary" : "server_stream";
        metrics.Add(route.Service, route.Name, route.IsDuplex ? "bidi_stream" : kind);
        return new(type, route.Service, route.Name, _requests, _responses);
    }

    private static int Write(IMessage message, SerializationContext context)
    {
        var bytes = message.CalculateSize();
        context.SetPayloadLength(bytes);
        message.WriteTo(context.GetBufferWriter());
        context.Complete();
        return bytes;
    }

    // Messages that follow each other without a prefix are read as one, with their lists joined.
    private Task WriteAsync(
        IMessage response, LongList? rest, IServerStreamWriter<IMessage> responses, ServerCallContext context)
    {
        if (rest is null) return responses.WriteAsync(response);

        var (bytes, http) = (response.CalculateSize() + rest.Bytes, context.GetHttpContext());
        if (bytes > int.MaxValue)
            throw EtcdErrors.Of(StatusCode.ResourceExhausted, "raftakka: gRPC ends at 2 GiB. Use a limit.");

        metrics.SentBytes.Add(bytes);
        Span<byte> prefix = stackalloc byte[GrpcRequests.PrefixBytes];
        BinaryPrimitives.WriteInt32BigEndian(prefix[1..], (int)bytes);
        http.Response.BodyWriter.Write(prefix);
        return rest.SendAsync(response, http, part =>
        {
            http.Response.BodyWriter.GetSpan();   // Protobuf advances by 0 first, which Kestrel would refuse.
            part.WriteTo(http.Response.BodyWriter);
        });
    }
}
