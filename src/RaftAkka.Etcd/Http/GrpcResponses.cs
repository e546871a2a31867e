using System.Buffers.Binary;
using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using RaftAkka.Etcd.Calls;

namespace RaftAkka.Etcd.Http;

/// <summary>Writes the messages and the status of a call over gRPC.</summary>
internal static class GrpcResponses
{
    public const string ContentType = "application/grpc";

    private const int PrefixBytes = GrpcRequests.PrefixBytes;

    /// <summary>Writes a message, which leaves with the next flush or with the status.</summary>
    public static async ValueTask WriteAsync(HttpResponse response, IMessage message, CallMetrics metrics)
    {
        if (!response.HasStarted) await StartAsync(response);

        var (body, bytes) = (response.BodyWriter, message.CalculateSize());
        metrics.SentBytes.Add(bytes);
        WritePrefix(body, bytes);
        Write(body, message);
    }

    /// <summary>
    /// Sends a message and the rest of its list. Messages that follow each other without a prefix are read as
    /// one, with their lists joined.
    /// </summary>
    public static async Task SendAsync(
        HttpContext context, IMessage head, LongList rest, CallMetrics metrics, CancellationToken aborted)
    {
        var (response, bytes) = (context.Response, head.CalculateSize() + rest.Bytes);
        if (bytes > int.MaxValue)
            throw EtcdErrors.Of(StatusCode.ResourceExhausted, "raftakka: gRPC ends at 2 GiB. Use a limit.");

        if (!response.HasStarted) await StartAsync(response);
        metrics.SentBytes.Add(bytes);
        WritePrefix(response.BodyWriter, (int)bytes);
        await rest.SendAsync(head, context, part => Write(response.BodyWriter, part), aborted);
    }

    /// <summary>Ends a call. Without a message before it, the status is in the headers.</summary>
    public static void End(HttpResponse response, Status status)
    {
        if (!response.HasStarted) response.ContentType = ContentType;
        var fields = response.HasStarted
            ? response.HttpContext.Features.GetRequiredFeature<IHttpResponseTrailersFeature>().Trailers
            : response.Headers;
        fields.GrpcStatus = ((int)status.StatusCode).ToString(CultureInfo.InvariantCulture);
        if (status.Detail.Length > 0) fields.GrpcMessage = Escape(status.Detail);
    }

    /// <summary>Percent-encodes all but printable ASCII, as gRPC demands for the text of a status.</summary>
    public static string Escape(string text) => string.Concat(Encoding.UTF8.GetBytes(text).Select(
        one => one is >= 0x20 and < 0x7F and not (byte)'%' ? $"{(char)one}" : $"%{one:X2}"));

    private static Task StartAsync(HttpResponse response)
    {
        response.ContentType = ContentType;
        return response.StartAsync();
    }

    private static void WritePrefix(PipeWriter body, int bytes)
    {
        var prefix = body.GetSpan(PrefixBytes);
        prefix[0] = 0;
        BinaryPrimitives.WriteInt32BigEndian(prefix[1..], bytes);
        body.Advance(PrefixBytes);
    }

    private static void Write(PipeWriter body, IMessage message)
    {
        body.GetSpan();   // Protobuf advances by 0 first, which Kestrel would refuse.
        message.WriteTo(body);
    }
}
