using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Services;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Serves etcd's methods as JSON below <c>/v3</c>. ASP.NET Core's own transcoding has no streams of requests,
/// which watches and renewals need.
/// </summary>
internal sealed class JsonGateway(CallMetrics metrics) : IRouteBinder
{
    private static readonly string[] Versions = ["/v3/", "/v3beta/", "/v3alpha/"];
    private static readonly JsonWriterOptions Plain =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Dictionary<string, BoundRoute> _routes = new(StringComparer.Ordinal);

    /// <summary>A path without the version of the API.</summary>
    public static string BelowVersion(string path) =>
        Array.Find(Versions, version => path.StartsWith(version, StringComparison.Ordinal)) is { } found
            ? path[(found.Length - 1)..]
            : path;

    public BoundRoute? Find(string path) => _routes.GetValueOrDefault(path);

    /// <summary>Writes one object as the whole body.</summary>
    public static void Answer(HttpResponse response, int status, Action<Utf8JsonWriter> write)
    {
        (response.StatusCode, response.ContentType) = (status, "application/json");
        using var json = new Utf8JsonWriter(response.BodyWriter, Plain);
        write(json);
    }

    /// <summary>Answers with an error.</summary>
    /// <param name="response">The response, which has not begun.</param>
    /// <param name="error">The error.</param>
    /// <param name="status">The HTTP status; null for that of the error's code.</param>
    public static void Refuse(HttpResponse response, Status error, int? status = null) =>
        Answer(response, status ?? HttpStatusOf(error.StatusCode), json =>
        {
            json.WriteStartObject();
            json.WriteString("error", error.Detail);
            json.WriteString("message", error.Detail);
            json.WriteNumber("code", (int)error.StatusCode);
            json.WriteEndObject();
        });

    public void Unary<TRequest, TResponse>(
        EtcdRoute route, Func<TRequest, EndpointCall, Task<TResponse>> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage =>
        Add(route, async (context, call) =>
        {
            var requests = RequestsOf(context, call, call.MessageBytesMax);
            var response =
                await serve(await requests.ReadAsync<TRequest>(call.Aborted) ?? new TRequest(), call);
            context.Response.ContentType = "application/json";
            using var json = new Utf8JsonWriter(context.Response.BodyWriter, Plain);
            if (call.Rest is { } rest) await JsonResponses.SendAsync(json, response, rest, context);
            else JsonResponses.Write(json, response);
        });

    public void Streaming<TRequest, TResponse>(
        EtcdRoute route, Func<CallStream<TRequest, TResponse>, EndpointCall, Task> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage =>
        Add(route, async (context, call) =>
        {
            context.Response.ContentType = "application/json";
            var requests = RequestsOf(context, call, GrpcRequests.StreamedBytesMax);
            var stream = new CallStream<TRequest, TResponse>(
                requests.ReadAsync<TRequest>,
                (response, rest) => rest is null
                    ? WriteLineAsync(context.Response, "result", json => JsonResponses.Write(json, response))
                    : SendLongLineAsync(context, response, rest),
                context.Abort);
            try
            {
                await serve(stream, call);
            }
            catch (RpcException error) when (!call.Aborted.IsCancellationRequested)
            {
                if (!context.Response.HasStarted)
                    context.Response.StatusCode = HttpStatusOf(error.StatusCode);
                await WriteLineAsync(context.Response, "error", json => WriteStreamError(json, error.Status));
            }
        });

    // Base64 takes a third more, and some serializers escape some of its letters.
    private static JsonRequests RequestsOf(HttpContext context, EndpointCall call, int messageBytesMax) =>
        new(context.Request.BodyReader, 2 * messageBytesMax, call);

    private static async Task SendLongLineAsync(HttpContext context, IMessage head, LongList rest)
    {
        context.Response.BodyWriter.Write("""{"result":"""u8);
        using (var json = new Utf8JsonWriter(context.Response.BodyWriter, Plain))
            await JsonResponses.SendAsync(json, head, rest, context);
        await context.Response.WriteAsync("}\n").WaitAsync(SlowReaders.TimeoutFor(0));
    }

    // With one write, because some clients expect each object in an HTTP chunk of its own.
    private static async Task WriteLineAsync(HttpResponse response, string name, Action<Utf8JsonWriter> write)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line, Plain))
        {
            json.WriteStartObject();
            json.WritePropertyName(name);
            write(json);
            json.WriteEndObject();
        }

        line.Write("\n"u8);
        await response.Body.WriteAsync(line.WrittenMemory);
    }

    private static void WriteStreamError(Utf8JsonWriter json, Status error)
    {
        var status = HttpStatusOf(error.StatusCode);
        json.WriteStartObject();
        json.WriteNumber("grpc_code", (int)error.StatusCode);
        json.WriteNumber("http_code", status);
        json.WriteString("message", error.Detail);
        json.WriteString("http_status", ReasonPhrases.GetReasonPhrase(status));
        json.WriteEndObject();
    }

    private static int HttpStatusOf(StatusCode code) => code switch
    {
        StatusCode.InvalidArgument or StatusCode.OutOfRange => StatusCodes.Status400BadRequest,
        StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
        StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
        StatusCode.NotFound => StatusCodes.Status404NotFound,
        StatusCode.Cancelled => StatusCodes.Status408RequestTimeout,
        StatusCode.FailedPrecondition => StatusCodes.Status412PreconditionFailed,
        StatusCode.ResourceExhausted => StatusCodes.Status429TooManyRequests,
        StatusCode.Unimplemented => StatusCodes.Status501NotImplemented,
        StatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status500InternalServerError,
    };

    private void Add(EtcdRoute route, Func<HttpContext, EndpointCall, Task> serve)
    {
        var bound = new BoundRoute(route, serve, metrics[route.Service, route.Name]);
        foreach (var path in route.Paths)
            foreach (var version in Versions) _routes.Add(version + path, bound);
    }
}
