using Google.Protobuf;
using Microsoft.AspNetCore.Http;

namespace RaftAkka.Etcd.Calls;

/// <summary>
/// The list of a response that does not fit into memory. gRPC sends the size of a message first, so the list
/// is read twice: once to measure it, and once as fast as the client reads.
/// </summary>
/// <param name="Parts">Responses that have only the next items. Each reading must find the same.</param>
/// <param name="Bytes">The size of all parts.</param>
internal sealed record LongList(IAsyncEnumerable<IMessage> Parts, long Bytes)
{
    public static async Task<LongList> MeasureAsync(IAsyncEnumerable<IMessage> parts) =>
        new(parts, await parts.AggregateAsync(0L, (bytes, part) => bytes + part.CalculateSize()));

    /// <summary>Sends the head and the parts. No error can follow half a message, so it aborts.</summary>
    public async Task SendAsync(
        IMessage head, HttpContext context, Action<IMessage> write, CancellationToken aborted)
    {
        var left = head.CalculateSize() + Bytes;
        try
        {
            await foreach (var part in Parts.Prepend(head))
            {
                var bytes = part.CalculateSize();
                if ((left -= bytes) < 0) break;

                write(part);
                await context.Response.BodyWriter.FlushAsync(CancellationToken.None).AsTask()
                    .WaitAsync(SlowReaders.TimeoutFor(bytes), aborted);
            }

            if (left != 0) throw new InvalidOperationException("The list has changed since it was measured.");
        }
        catch
        {
            context.Abort();
            throw;
        }
    }
}
