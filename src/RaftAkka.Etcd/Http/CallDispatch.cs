using System.Diagnostics;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Services;

namespace RaftAkka.Etcd.Http;

/// <summary>Admits each HTTP request, and passes it to gRPC, the JSON gateway or a page.</summary>
/// <param name="backend">The endpoint's client.</param>
/// <param name="grpc">The gRPC methods.</param>
/// <param name="gateway">The JSON gateway.</param>
internal sealed class CallDispatch(Backend backend, GrpcMethods grpc, JsonGateway gateway)
{
    // What an HTTP stream and a call take, without their messages.
    private const int CallBytes = 8 * 1024;
    private const int LastingCallBytes = 16 * 1024;

    private const string Bearer = "Bearer ";

    private static readonly Status FromBrowser = new(
        StatusCode.PermissionDenied,
        "raftakka: the request has an Origin header, so it comes from a web page. Nothing was done. "
        + "Call the endpoint from a program.");

    private readonly StatusPages _pages = new(backend);

    public async Task DispatchAsync(HttpContext context, RequestDelegate toGrpc)
    {
        await RouteAsync(context, toGrpc);
        ConnectionBuffers.Count(context);
    }

    // A header is two strings in UTF-16.
    private static long BytesOf(IHeaderDictionary headers) =>
        2L * headers.Sum(header => header.Key.Length + header.Value.Sum(value => 32 + value!.Length));

    private Task RouteAsync(HttpContext context, RequestDelegate toGrpc)
    {
        var (request, path) = (context.Request, context.Request.Path.Value ?? "");
        var isGrpc = request.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) is true;
        if (!isGrpc && StatusPages.Has(path))
        {
            ConnectionBuffers.Count(context);   // No budget may refuse a probe.
            return _pages.AnswerAsync(path, context);
        }

        // A browser sends this header with every POST, even if the page's own host name leads here. Programs
        // send it with the GET of a WebSocket, which is refused below.
        if (request.Headers.Origin.Count > 0 && (isGrpc || !HttpMethods.IsGet(request.Method)))
            return Refuse(context, isGrpc, FromBrowser);
        if (isGrpc && grpc.Find(path) is { } method) return ServeAsync(context, method, toGrpc, null);
        if (isGrpc || gateway.Find(path) is not var (route, serve))
            return Refuse(context, isGrpc, Unserved(path, isGrpc));
        if (HttpMethods.IsPost(request.Method)) return ServeAsync(context, route, toGrpc, serve);

        context.Response.Headers.Allow = HttpMethods.Post;
        var refusal = request.Headers.SecWebSocketKey.Count > 0
            ? "raftakka: WebSocket is not served. Use gRPC, or POST the request and read the answer's lines."
            : "Method Not Allowed";
        JsonGateway.Refuse(
            context.Response, new(StatusCode.Unimplemented, refusal), StatusCodes.Status405MethodNotAllowed);
        return Task.CompletedTask;
    }

    private static Status Unserved(string path, bool isGrpc) =>
        EtcdRoutes.AdviceFor(JsonGateway.BelowVersion(path))?.Status ?? (isGrpc
            ? new Status(StatusCode.Unimplemented, "raftakka: unknown method. Use those of etcd 3.5.")
            : new Status(StatusCode.NotFound, "Not Found"));

    private static Task Refuse(HttpContext context, bool isGrpc, Status status)
    {
        if (isGrpc) GrpcMethods.Refuse(context.Response, status);
        else JsonGateway.Refuse(context.Response, status);
        return Task.CompletedTask;
    }

    private static string? TokenIn(IHeaderDictionary headers) =>
        (headers["token"].FirstOrDefault() ?? headers["Grpc-Metadata-token"].FirstOrDefault()
            ?? headers.Authorization.FirstOrDefault()) is { Length: > 0 } token
            ? token.StartsWith(Bearer, StringComparison.Ordinal) ? token[Bearer.Length..] : token
            : null;

    // gRPC itself refuses a request that is too large.
    private static StatusCode OutcomeOf(HttpContext context, EndpointCall call) => call.Failure
        ?? (Enum.TryParse<StatusCode>(context.Response.Headers.GrpcStatus, out var code) ? code
            : call.Aborted.IsCancellationRequested && !context.Response.HasStarted ? StatusCode.Cancelled
            : StatusCode.OK);

    private MemoryBudget BudgetOf(EtcdRoute route) =>
        route.Renews ? backend.Renewals : route.IsLasting ? backend.OpenStreams : backend.Memory;

    // While other guests crowd their budget, each connection still has room for one login.
    private MemoryBudget GuestBudgetOf(EtcdRoute route, HttpContext context) =>
        route.IsLasting ? backend.GuestStreams
        : backend.Guests.Used > backend.Guests.Max / 2
            && context.Features.Get<MemoryBudget>() is { Used: 0 } own ? own
        : backend.Guests;

    private async Task ServeAsync(
        HttpContext context, EtcdRoute route, RequestDelegate toGrpc,
        Func<HttpContext, EndpointCall, Task>? toJson)
    {
        var (headers, origin) = (context.Request.Headers, context.Features.GetRequiredFeature<CallOrigin>());
        var timeout = GrpcTimeout.Lengthen(backend.Options.Timeout, headers["grpc-timeout"]);
        var needsRole = route.Paths.Length > 0;   // gRPC's health needs none.
        var caller =
            new EndpointCaller(backend, origin, TokenIn(headers), route.IsLasting && needsRole, timeout);
        var leader = context.Request.Headers[toJson is null ? "hasleader" : "Grpc-Metadata-hasleader"];
        using var closing =
            route is { IsLasting: true, Renews: false } ? HalfClose.Aborts(context) : default;
        var memory = caller.IsGuest ? GuestBudgetOf(route, context) : BudgetOf(route);
        using var call = new EndpointCall(backend, caller, memory, context.RequestAborted)
        {
            RequiresLeader = leader == "true",
            Timeout = timeout,
        };
        var (metrics, began) = (backend.CallMetrics[route.Service, route.Name], Stopwatch.GetTimestamp());
        metrics.Started.Add();
        try
        {
            call.Reserve((route.IsLasting ? LastingCallBytes : CallBytes) + BytesOf(headers));
            if (needsRole) await EtcdRoutes.AdmitAsync(route, call);
            if (!caller.IsGuest) call.MoveTo(BudgetOf(route));
            if (!caller.IsGuest) ConnectionBuffers.Trust(context);

            // Before the first read. HTTP/2 measures the rate for all calls of a connection together.
            if (route.IsLasting && context.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } rate)
                rate.MinDataRate = null;
            if (toJson is not null)
            {
                await toJson(context, call);
            }
            else
            {
                if (!route.IsDuplex) await GrpcRequests.ReserveAsync(context.Request, call);
                context.Features.Set(call);
                await toGrpc(context);
            }

            // A large answer counts until the client has read it. An error of gRPC must not be flushed: it is
            // in the headers, and only counts if they end the stream.
            if (call.Held > 2 * LastingCallBytes && !route.IsDuplex
                && context.Response.Headers.GrpcStatus.Count == 0)
                await context.Response.BodyWriter.FlushAsync().AsTask()
                    .WaitAsync(SlowReaders.TimeoutFor(call.Held / EndpointCall.Copies));
        }
        catch (RpcException error) when (!context.Response.HasStarted)
        {
            await Refuse(context, toJson is null, call.Fail(error).Status);
        }
        catch (TimeoutException)
        {
            context.Abort();
        }
        finally
        {
            var duration = Stopwatch.GetElapsedTime(began);
            metrics.OnEnded(OutcomeOf(context, call), route.IsLasting ? null : duration);
        }
    }
}
