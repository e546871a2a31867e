using Microsoft.AspNetCore.Http;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Charges an HTTP/2 connection fixed amounts for its streams before and after their calls, so that many
/// connections together cannot fill the heap. A running call has its own budget. Thread-safe.
/// </summary>
/// <param name="memory">The connection's memory.</param>
/// <param name="endedBytesMax">The most that the connection pays for ended calls.</param>
internal sealed class StreamCharges(ConnectionMemory memory, long endedBytesMax)
{
    // One stream without its head, as measured.
    private const int StreamBytes = 6 * 1024;

    // Refused headers are longer than their limit, and a letter takes two bytes.
    private const int UnseenHeadBytes = 5 * RequestHeads.SentBytesMax;

    // Trailers, and a request that Kestrel refuses, never begin a call.
    private static readonly TimeSpan BeginTimeout = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private long _endedBytes;
    private int _expectedCalls;
    private TaskCompletionSource? _allBegun;

    /// <summary>Headers or trailers arrive. They count until the endpoint gets them, or for good.</summary>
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
        // The endpoint can neither measure nor drop the head of a CONNECT.
        if (!HttpMethods.IsConnect(context.Request.Method)) memory.Add(-UnseenHeadBytes);
        AddEnded(-StreamBytes);
        lock (_gate)
            if (_expectedCalls > 0 && --_expectedCalls == 0) _allBegun?.TrySetResult();
    }

    /// <summary>
    /// A call counts until a new one replaces it, so a connection pays for the most calls that it has had
    /// open at once. A request that its client has not finished is still open, and so counts once more.
    /// </summary>
    public void OnCallEnded(HttpContext context, long headBytes)
    {
        var isOver =
            context.Request.CheckTrailersAvailable() || context.RequestAborted.IsCancellationRequested;
        AddEnded(isOver ? StreamBytes : 2 * StreamBytes);
        if (RequestHeads.DropTrailers(context)) memory.Add(-UnseenHeadBytes);
        memory.AddUntilSent(context.Response.BodyWriter, StreamBytes + RequestHeads.Drop(context, headBytes));
    }

    /// <summary>Forgets a part of the ended calls. Otherwise old bursts would close idle clients.</summary>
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
