using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Answers a client that closes its sending side after its request, as probes with netcat do. Kestrel would
/// take that for the end of the connection.
/// </summary>
/// <param name="Closed">Canceled when the client has closed its side, or has gone.</param>
internal sealed record HalfClose(CancellationToken Closed)
{
    // Longer than a health check can take.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    public static async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        using var later = new CancellationTokenSource();
        using var closing = connection.ConnectionClosed.Register(() => later.CancelAfter(Grace));
        connection.Features.Set(new HalfClose(connection.ConnectionClosed));
        connection.ConnectionClosed = later.Token;
        await next(connection);
    }

    /// <summary>
    /// Kestrel refuses a whole body if the end of the input comes with it. A stream, as with TLS, reports the
    /// end only after the data.
    /// </summary>
    public static async Task ServePlainAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var (transport, input) = (connection.Transport, connection.Transport.Input.AsStream(leaveOpen: true));
        var reader = PipeReader.Create(input, new(useZeroByteReads: true));
        connection.Transport = new Pipes(reader, transport.Output);
        await next(connection);
        await reader.CompleteAsync();
        connection.Transport = transport;
    }

    /// <summary>Ends a call without the grace. A client that has gone must not get a lock.</summary>
    public static CancellationTokenRegistration Aborts(HttpContext context) =>
        context.Features.GetRequiredFeature<HalfClose>().Closed.Register(context.Abort);

    internal sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
