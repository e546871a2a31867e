using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Services;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Serves etcd's methods over gRPC, which is HTTP/2 with a prefix before each message and a status at the
/// end. ASP.NET Core's server for it can neither reserve memory before it reads a message, nor send one in
/// parts.
/// </summary>
internal sealed class GrpcMethods(CallMetrics metrics) : IRouteBinder
{
    private readonly Dictionary<string, BoundRoute> _routes = new(StringComparer.Ordinal);

    public BoundRoute? Find(string path) => _routes.GetValueOrDefault(path);

    public void Unary<TRequest, TResponse>(
        EtcdRoute route, Func<TRequest, EndpointCall, Task<TResponse>> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage
    {
        var parser = new RequestParser<TRequest>();
        Add(route, "unary", async (context, call) =>
        {
            var request = await new GrpcRequests(context, call).ReadOnlyAsync(parser);
            var response = await serve(request, call);
            if (call.Rest is { } rest)
                await GrpcResponses.SendAsync(context, response, rest, metrics, call.Aborted);
            else await GrpcResponses.WriteAsync(context.Response, response, metrics);
        });
    }

    public void Streaming<TRequest, TResponse>(
        EtcdRoute route, Func<CallStream<TRequest, TResponse>, EndpointCall, Task> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage
    {
        var parser = new RequestParser<TRequest>();
        Add(route, route.IsDuplex ? "bidi_stream" : "server_stream", (context, call) =>
        {
            var requests = new GrpcRequests(context, call);
            return serve(new(stop => requests.ReadNextAsync(parser, stop), SendAsync, context.Abort), call);

            async Task SendAsync(TResponse response, LongList? rest)
            {
                if (rest is not null)
                    await GrpcResponses.SendAsync(context, response, rest, metrics, call.Aborted);
                else
                {
                    await GrpcResponses.WriteAsync(context.Response, response, metrics);
                    await context.Response.BodyWriter.FlushAsync(call.Aborted);
                }

                call.Aborted.ThrowIfCancellationRequested();   // Kestrel drops the bytes without an error.
            }
        });
    }

    private void Add(EtcdRoute route, string type, Func<HttpContext, EndpointCall, Task> serve) =>
        _routes.Add(
            $"/{route.Service}/{route.Name}",
            new(route, serve, metrics.Add(route.Service, route.Name, type)));
}
