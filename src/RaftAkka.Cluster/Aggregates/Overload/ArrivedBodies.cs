using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Overload;

/// <summary>
/// Limits the bytes that other instances leave in this one's buffers. While a shard waits for its lease, Akka
/// keeps each attempt of each call, and limits only their number. So an attempt loses its body once many
/// bytes have arrived after it. Its shard then ignores it, and an open call sends it again. Thread-safe.
/// </summary>
internal sealed class ArrivedBodies
{
    /// <summary>All calls that two other instances can have open fit.</summary>
    public const int BytesMax = 2 * RequestBudget.BytesMax;

    /// <summary>Akka's limit on the number of attempts is enough for bodies up to this size.</summary>
    public const int SmallBytesMax = 2 * 1024;

    // Weak, because nearly all requests reach their shard at once.
    private readonly Queue<(WeakReference<AggregateRequest> Request, int Bytes)> _latest = new();
    private int _bytes;

    public AggregateRequest Add(AggregateRequest request)
    {
        if (request.Body is not { Bytes.Length: > SmallBytesMax and var bytes }) return request;

        lock (_latest)
        {
            _latest.Enqueue((new(request), bytes));
            for (_bytes += bytes; _bytes > BytesMax;) DropOldest();
        }

        return request;
    }

    private void DropOldest()
    {
        var (oldest, bytes) = _latest.Dequeue();
        _bytes -= bytes;
        if (oldest.TryGetTarget(out var request)) request.Body = null;
    }
}
