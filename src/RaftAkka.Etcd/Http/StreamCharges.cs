using Microsoft.AspNetCore.Http;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Charges an HTTP/2 connection fixed amounts for its streams before and after their calls, so that many
/// connections together cannot fill the heap. A running call has its own budget. Thread-safe.
/// </summary>
/// <param name="memory">The connection's memory.</param>
/// <param name="endedBytesMax">The most bytes that the connection is charged for ended calls.</param>
internal sealed class StreamCharges(ConnectionMemory memory, long endedBytesMax)
{
    // The measured size of one stream, excluding its request line and headers.
    private const int StreamBytes = 6 * 1024;

    // The charge for headers that the endpoint has not seen. Rejected headers exceed the size limit, and each
    // character takes two bytes in memory.
    private const int UnseenHeadBytes = 5 * RequestHeads.SentBytesMax;

    // Bounds the wait for a call to begin: trailers, and requests that Kestrel rejects, never begin one.
    private static readonly TimeSpan BeginTimeout = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private long _endedBytes;
    private int _expectedCalls;
    private TaskCompletionSource? _allBegun;

    /// <summary>Charges for arriving headers or trailers until the endpoint gets them, if ever.</summary>
    public void OnHeaders()
    {
        lock (_gate) _expectedCalls++;
        memory.Add(UnseenHeadBytes);
    }

    /// <summary>Waits until the headers that have arrived have begun their calls.</summary>
    public async Task AwaitCallsAsync()
    {
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_expectedCalls == 0) return;
            _allBegun = begun;
        }

        await begun.Task.WaitAsync(BeginTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate) _expectedCalls = 0;
    }

    public void OnCallBegun(HttpContext context)
    {
        // A CONNECT request stays charged, because the endpoint can neither measure nor drop its headers.
        if (!HttpMethods.IsConnect(context.Request.Method)) memory.Add(-UnseenHeadBytes);
        AddEnded(-StreamBytes);
        lock (_gate)
            if (_expectedCalls > 0 && --_expectedCalls == 0) _allBegun?.TrySetResult();
    }

    /// <summary>
    /// An ended call stays charged until a new call replaces it, so a connection is charged for its peak
    /// number of open calls. A request that its client has not finished is still open, and so is charged
    /// twice.
    /// </summary>
    public void OnCallEnded(HttpContext context, long headBytes)
    {
        var isOver =
            context.Request.CheckTrailersAvailable() || context.RequestAborted.IsCancellationRequested;
        AddEnded(isOver ? StreamBytes : 2 * StreamBytes);
        if (RequestHeads.DropTrailers(context)) memory.Add(-UnseenHeadBytes);
        memory.AddUntilSent(context.Response.BodyWriter, StreamBytes + RequestHeads.Drop(context, headBytes));
    }

    /// <summary>Decays the charge for ended calls, or old bursts would get idle clients closed.</summary>
    public void Fade() => AddEnded(-Interlocked.Read(ref _endedBytes) / 16);

    private void AddEnded(long bytes)
    {
        lock (_gate)
        {
            bytes = Math.Clamp(_endedBytes + bytes, 0, endedBytesMax) - _endedBytes;
            _endedBytes += bytes;
        }

        if (bytes != 0) memory.Add(bytes);
    }
}
