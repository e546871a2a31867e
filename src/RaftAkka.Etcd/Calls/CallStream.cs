using Google.Protobuf;
using Grpc.Core;

namespace RaftAkka.Etcd.Calls;

/// <summary>The messages of a streaming call, over gRPC or the JSON gateway.</summary>
/// <param name="read">Reads the next request; null at the end of the requests.</param>
/// <param name="write">Writes a response, and the rest of its list if there is one.</param>
/// <param name="abort">Resets the stream.</param>
internal sealed class CallStream<TRequest, TResponse>(
    Func<CancellationToken, Task<TRequest?>> read, Func<TResponse, LongList?, Task> write, Action abort)
{
    public Task<TRequest?> ReadAsync(CancellationToken stop) => read(stop);

    /// <summary>Writes a response. Only one write may run at a time.</summary>
    public async Task WriteAsync(TResponse response, LongList? rest = null)
    {
        try
        {
            var writing = write(response, rest);
            var bytes = !writing.IsCompleted && response is IMessage message ? message.CalculateSize() : 0;
            await (rest is null ? writing.WaitAsync(SlowReaders.TimeoutFor(bytes)) : writing);
        }
        catch (TimeoutException)
        {
            abort();   // A status would queue behind the unread response.
            throw EtcdErrors.Of(StatusCode.Unavailable, "raftakka: the client reads too slowly.");
        }
    }
}

/// <summary>The limit for clients that do not read, because their responses stay in memory.</summary>
internal static class SlowReaders
{
    // Half of 1 Mbit/s.
    private const double BytesPerSecondMin = 62_500;

    /// <summary>The time within which a client has to read a response of this size: at least 30 s.</summary>
    public static TimeSpan TimeoutFor(long bytes) =>
        TimeSpan.FromSeconds(Math.Max(30, bytes / BytesPerSecondMin));
}
