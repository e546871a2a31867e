using System.Diagnostics;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.Primitives;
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
    // The memory that an HTTP stream and its call use, excluding their messages.
    private const int CallBytes = 8 * 1024;
    private const int LastingCallBytes = 16 * 1024;

    private const string Bearer = "Bearer ";

    private static readonly Status FromBrowser = new(
        StatusCode.PermissionDenied,
        "raftakka: the request has an Origin header, so it comes from a web page. Nothing was done. "
        + "Call the endpoint from a program.");

    private static readonly Status TooLate = new(StatusCode.DeadlineExceeded, "context deadline exceeded");

    private readonly StatusPages _pages = new(backend);

    public async Task DispatchAsync(HttpContext context)
    {
        var (charges, headBytes) = (context.Features.Get<StreamCharges>(), RequestHeads.BytesOf(context));
        charges?.OnCallBegun(context);
        try
        {
            await RouteAsync(context, headBytes);
        }
        finally
        {
            charges?.OnCallEnded(context, headBytes);
        }
    }

    private Task RouteAsync(HttpContext context, long headBytes)
    {
        var (request, path) = (context.Request, context.Request.Path.Value ?? "");
        var isGrpc =
            request.ContentType?.StartsWith(GrpcResponses.ContentType, StringComparison.Ordinal) is true;
        if (!isGrpc && StatusPages.Has(path))
        {
            // A status page has no memory budget and may wait for the cluster, so drop its headers now.
            if (HttpProtocol.IsHttp2(request.Protocol)) RequestHeads.Drop(context, headBytes);
            return _pages.AnswerAsync(path, context);
        }

        // Reject calls from web pages. A browser sends Origin with every POST, even if the page's own host
        // name resolves to this server. Programs send it with a WebSocket's GET, which is rejected below.
        if (request.Headers.Origin.Count > 0 && (isGrpc || !HttpMethods.IsGet(request.Method)))
            return Refuse(context, isGrpc, FromBrowser);
        if ((isGrpc ? grpc.Find(path) : gateway.Find(path)) is not { } method)
            return Refuse(context, isGrpc, Unserved(path, isGrpc));
        if (isGrpc && GrpcFaultOf(request) is var (code, fault))
        {
            context.Response.StatusCode = code;
            if (code == StatusCodes.Status405MethodNotAllowed) context.Response.Headers.Allow = "POST";
            return Refuse(context, isGrpc, new(StatusCode.Internal, $"raftakka: {fault}."));
        }

        if (HttpMethods.IsPost(request.Method)) return ServeAsync(context, method, isGrpc, headBytes);

        context.Response.Headers.Allow = HttpMethods.Post;
        var refusal = request.Headers.SecWebSocketKey.Count > 0
            ? "raftakka: WebSocket is not served. Use gRPC, or POST the request and read the answer's lines."
            : "Method Not Allowed";
        JsonGateway.Refuse(
            context.Response, new(StatusCode.Unimplemented, refusal), StatusCodes.Status405MethodNotAllowed);
        return Task.CompletedTask;
    }

    private static (int Status, string Text)? GrpcFaultOf(HttpRequest request) =>
        request.ContentType.AsSpan(GrpcResponses.ContentType.Length) is not ([] or ['+' or ';', ..])
            ? (StatusCodes.Status415UnsupportedMediaType, "only application/grpc is served, not gRPC-Web")
        : !HttpProtocol.IsHttp2(request.Protocol)
            ? (StatusCodes.Status426UpgradeRequired, "gRPC needs HTTP/2. Check any proxy on the way")
        : !HttpMethods.IsPost(request.Method) ? (StatusCodes.Status405MethodNotAllowed, "gRPC needs POST")
        : null;

    private static Status Unserved(string path, bool isGrpc) =>
        EtcdRoutes.AdviceFor(JsonGateway.BelowVersion(path))?.Status ?? (isGrpc
            ? new Status(StatusCode.Unimplemented, "raftakka: unknown method. Use those of etcd 3.5.")
            : new Status(StatusCode.NotFound, "Not Found"));

    private static Task Refuse(HttpContext context, bool isGrpc, Status status)
    {
        if (isGrpc) GrpcResponses.End(context.Response, status);
        else JsonGateway.Refuse(context.Response, status);
        return Task.CompletedTask;
    }

    private static string? TokenIn(IHeaderDictionary headers) =>
        (First(headers["token"]) ?? First(headers["Grpc-Metadata-token"]) ?? First(headers.Authorization))
            is { Length: > 0 } token
            ? token.StartsWith(Bearer, StringComparison.Ordinal) ? token[Bearer.Length..] : token
            : null;

    private static string? First(StringValues values) => values.Count > 0 ? values[0] : null;

    private static StatusCode OutcomeOf(HttpContext context, EndpointCall call) => call.Failure
        ?? (call.Aborted.IsCancellationRequested && !context.Response.HasStarted
            ? StatusCode.Cancelled
            : StatusCode.OK);

    private static void TrustUnlessGuest(HttpContext context, EndpointCaller caller)
    {
        if (!caller.IsGuest) context.Features.GetRequiredFeature<ConnectionMemory>().IsTrusted = true;
    }

    private MemoryBudget BudgetOf(EtcdRoute route) =>
        route.Renews ? backend.Renewals : route.IsLasting ? backend.OpenStreams : backend.Memory;

    // While guests use over half of their shared budget, each connection still has room for one login.
    private MemoryBudget GuestBudgetOf(EtcdRoute route, HttpContext context) =>
        route.IsLasting ? backend.GuestStreams
        : backend.Guests.Used > backend.Guests.Max / 2
            && context.Features.Get<MemoryBudget>() is { Used: 0 } own ? own
        : backend.Guests;

    private async Task ServeAsync(HttpContext context, BoundRoute method, bool isGrpc, long headBytes)
    {
        var (route, headers, began) = (method.Route, context.Request.Headers, Stopwatch.GetTimestamp());
        var (origin, ownLimit) = (context.Features.GetRequiredFeature<CallOrigin>(), headers.GrpcTimeout);
        var timeout = GrpcTimeout.Lengthen(backend.Options.Timeout, ownLimit);
        var needsRole = route.Paths.Length > 0;   // gRPC's health needs none.
        using var caller =
            new EndpointCaller(backend, origin, TokenIn(headers), route.IsLasting && needsRole, timeout);
        using var closing =
            route is { IsLasting: true, Renews: false } ? HalfClose.Aborts(context) : default;
        var reset = context.RequestAborted;
        using var deadline = isGrpc ? GrpcTimeout.Enforce(ownLimit, reset) : null;
        var memory = caller.IsGuest ? GuestBudgetOf(route, context) : BudgetOf(route);
        using var call = new EndpointCall(backend, caller, memory, deadline?.Token ?? reset)
        {
            RequiresLeader = headers[isGrpc ? "hasleader" : "Grpc-Metadata-hasleader"] == "true",
            Timeout = timeout,
        };
        method.Metrics.Started.Add();
        try
        {
            // Trust the connection even if the budget rejects the call. Skip this until the endpoint is open,
            // because it may not know the users yet.
            if (backend.Opened.IsCompletedSuccessfully) TrustUnlessGuest(context, caller);
            call.Reserve((route.IsLasting ? LastingCallBytes : CallBytes) + headBytes);
            if (needsRole) await EtcdRoutes.AdmitAsync(route, call);
            if (!caller.IsGuest) call.MoveTo(BudgetOf(route));
            TrustUnlessGuest(context, caller);

            // Lift the minimum data rate before the first read, because HTTP/2 measures the rate for all
            // calls of a connection together.
            if (route.IsLasting && context.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } rate)
                rate.MinDataRate = null;
            await method.ServeAsync(context, call);
            if (isGrpc) GrpcResponses.End(context.Response, Status.DefaultSuccess);

            // A large response stays charged to the budget until the client has read it. Do not flush a gRPC
            // status that is in the headers: it is only valid if the headers end the stream.
            if (call.Held > 2 * LastingCallBytes && !route.IsDuplex
                && (!isGrpc || context.Response.HasStarted))
                await context.Response.BodyWriter.FlushAsync(call.Aborted).AsTask()
                    .WaitAsync(SlowReaders.TimeoutFor(call.Held / EndpointCall.Copies));
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException
            && deadline is { IsCancellationRequested: true } && !reset.IsCancellationRequested)
        {
            GrpcResponses.End(context.Response, call.Fail(new RpcException(TooLate)).Status);
        }
        catch (RpcException error) when (isGrpc || !context.Response.HasStarted)
        {
            await Refuse(context, isGrpc, call.Fail(error).Status);
        }
        catch (Exception failure) when (failure is TimeoutException or OperationCanceledException)
        {
            call.Fail(EtcdErrors.Canceled);
            context.Abort();
        }
        catch (Exception failure)
        {
            // Only record the failure for the metrics. Kestrel itself rejects a malformed request, and resets
            // a response that has started.
            call.Fail(failure is IOException ? EtcdErrors.Canceled
                : EtcdErrors.From(failure) ?? backend.Unexpected(route.Name, failure));
            throw;
        }
        finally
        {
            var duration = Stopwatch.GetElapsedTime(began);
            method.Metrics.OnEnded(OutcomeOf(context, call), route.IsLasting ? null : duration);
        }
    }
}
