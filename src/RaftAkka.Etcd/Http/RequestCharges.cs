using Microsoft.AspNetCore.Http;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Charges an HTTP/2 connection for the requests that its client leaves behind: those with an unread answer,
/// those that it has not finished, and those that never became a call. A running call has its own budget.
/// Thread-safe.
/// </summary>
/// <param name="charge">Adds bytes to the connection's memory, or refunds them.</param>
internal sealed class RequestCharges(Action<long> charge)
{
    // One stream, without its head.
    private const int StreamBytes = 6 * 1024;

    // Kestrel reads up to twice the limit before it refuses headers, and keeps them in UTF-16.
    private const int UnmeasuredBytes = 5 * RequestHeads.SentBytesMax;

    // A server accepts late frames of a stream for a while after it has ended that (RFC 9113, 5.1).
    private const int UnfinishedSeconds = 7;

    // After a burst, Kestrel keeps ended streams for the next requests. Bursts on many connections would
    // fill the heap with them, so this many count until new requests replace them, or for some seconds.
    private const int SpareStreamsMax = 100;

    private readonly Lock _gate = new();
    private readonly long[] _unfinishedBySecond = new long[UnfinishedSeconds];
    private int _second;
    private long _withheld;
    private int _spareStreams;

    public ConnectionWindow Window { get; } = new();

    /// <summary>
    /// The client sends headers or trailers. They count with the largest size until the endpoint gets them.
    /// If it never does, as when Kestrel refuses the request, they count until the connection closes.
    /// </summary>
    public void OnHeaders()
    {
        AddSpareStreams(-1);
        charge(UnmeasuredBytes);
    }

    /// <summary>The endpoint gets a request. It can neither measure nor drop the head of a CONNECT.</summary>
    public void OnRequest(HttpContext context)
    {
        if (!HttpMethods.IsConnect(context.Request.Method)) charge(-UnmeasuredBytes);
    }

    /// <summary>The endpoint has written its whole answer, which counts until Kestrel has sent it.</summary>
    public void OnAnswer(HttpContext context, long headBytes)
    {
        if (RequestHeads.DropTrailers(context)) charge(-UnmeasuredBytes);

        var bytes = StreamBytes + RequestHeads.Drop(context, headBytes);
        var isFinished = context.Request.CheckTrailersAvailable();
        if (!isFinished && !context.RequestAborted.IsCancellationRequested)
        {
            charge(bytes);
            Interlocked.Add(ref _unfinishedBySecond[Volatile.Read(ref _second)], bytes);
        }

        AddSpareStreams(1);

        // The memory for a further write is in the answer's last block, which an empty answer gets here.
        charge(bytes);
        ConnectionMemory.RefundOnReturn(context.Response.BodyWriter.GetMemory(), this, bytes);
    }

    /// <summary>
    /// A stream that waits for the connection's window stays in Kestrel's queue even after a reset. So a
    /// client gets no refund while it keeps that window closed.
    /// </summary>
    public void Refund(long bytes)
    {
        Interlocked.Add(ref _withheld, bytes);
        if (!Window.IsClosed) charge(-Interlocked.Exchange(ref _withheld, 0));
    }

    public void OnWindowUpdate(int bytes)
    {
        Window.Open(bytes);
        Refund(0);
    }

    /// <summary>A second has passed.</summary>
    public void OnHeartbeat()
    {
        var next = (_second + 1) % UnfinishedSeconds;
        Refund(Interlocked.Exchange(ref _unfinishedBySecond[next], 0));
        Volatile.Write(ref _second, next);
        if (next == 0) AddSpareStreams(-SpareStreamsMax);
    }

    private void AddSpareStreams(int count)
    {
        int added;
        lock (_gate)
        {
            added = Math.Clamp(_spareStreams + count, 0, SpareStreamsMax) - _spareStreams;
            _spareStreams += added;
        }

        if (added != 0) charge(added * StreamBytes);
    }
}
